package dev.rondo.server.simulation;

import static dev.rondo.cluster.Level.Named.ONE;
import static dev.rondo.cluster.Level.Named.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.LeaseMessages;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.SimNetwork;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * The rules of {@code cluster/WRITES.md} whose absence shows only in an order of messages that
 * client scripts rarely have. A holds the lease of the key K, and B is the next replica.
 */
final class RuleSimulationTest {
  private static final class Scene {
    final Simulation simulation;
    final FaultInjector injector;
    final SimNetwork network;
    final String name;
    final Key key;
    final SimMember a;
    final SimMember b;
    final SimMember c;

    Scene(Simulation simulation, FaultInjector.Shape shape) {
      this.simulation = simulation;
      this.injector = new FaultInjector(simulation, shape);
      this.network = injector.cluster.network;
      this.name = injector.tags(1).getFirst();
      this.key = new Key(0, SimCommand.bytes(name));
      this.a = injector.node('A');
      this.b = injector.node('B');
      this.c = injector.node('C');
      awaitLease(a);
    }

    void pass(long millis) {
      simulation.runFor(Duration.ofMillis(millis));
    }

    void awaitLease(SimMember member) {
      simulation.runUntil(
          "it has the lease",
          Duration.ofSeconds(20),
          () -> member.node().leases().held(key.slot()) != null);
    }

    void cutOff(SimMember member) {
      network.isolate(List.of(member.machine));
    }

    /** Sends commands; the result waits for the last reply. */
    Supplier<String> send(SimConnection connection, String... lines) {
      List<Answer> answers = new ArrayList<>();
      connection.send(
          List.of(String.join("\n", lines).replace(" K", " " + name).split("\n")), answers::add);
      return () -> {
        simulation.runUntil("it ends", Duration.ofSeconds(5), () -> !answers.isEmpty());
        return answers.getFirst().text();
      };
    }

    Supplier<String> send(SimMember at, Level level, String line) {
      return send(at.connect(Witness.NONE, level), line);
    }

    String reply(SimMember at, String line) {
      return send(at, QUORUM, line).get();
    }

    void failOnA(String line) {
      cutOff(a);
      assertThat(reply(a, line)).startsWith("TIMEOUT");
    }

    Entry row(SimMember member) {
      return Objects.requireNonNull(member.applied(key));
    }

    /** Delivers rows as hints do. */
    void deliver(SimMember to, Entry... rows) {
      for (Entry row : rows) {
        deliver(to, EntryCodec.encode(StoredRow.of(row)));
      }
    }

    void deliver(SimMember to, byte[] row) {
      to.receive(
          c.id(), new WriteMessages.Write(1, to.node().state().epoch(), key, row, null), _ -> {});
      pass(200);
    }

    void assertThatReplicasBecomeEqual() {
      injector.cluster.heal();
      for (int pass = 0; pass < 2; pass++) {
        injector.cluster.running().forEach(member -> member.node().repair().begin());
        pass(3000);
      }
      assertThat(injector.cluster.copies(key)).allMatch(copy -> SimCluster.same(copy, row(a)));
    }
  }

  private static void play(int replicas, Consumer<Scene> events) {
    play(FaultInjector.Shape.of(replicas, replicas, QUORUM), events);
  }

  private static void play(FaultInjector.Shape shape, Consumer<Scene> events) {
    Seeds.run(Seeds.count(2), simulation -> events.accept(new Scene(simulation, shape)));
  }

  /** A reaches C again while its write is open, and never learns of B. */
  private static void takeLockTwice(Scene s, Runnable meanwhile) {
    assertThat(s.reply(s.a, "DEL K")).isEqualTo("0");
    s.pass(1000);
    s.cutOff(s.a);
    Supplier<String> late = s.send(s.a, QUORUM, "SET K a NX");
    s.awaitLease(s.b);
    assertThat(s.reply(s.b, "SET K b NX")).isEqualTo("OK");
    s.b.pause();
    meanwhile.run();
    s.network.heal();
    s.network.drop((_, _, message) -> message instanceof LeaseMessages.ForLeases);
    s.network.breakConnections(s.a.machine, s.c.machine);

    assertThat(late.get()).startsWith("TIMEOUT");
  }

  @Test
  void replicaConfirmsNoWriteOfAnEarlierTerm() {
    play(3, s -> takeLockTwice(s, () -> {}));
  }

  @Test
  void restartedReplicaConfirmsNoWriteOfAnEarlierTerm() {
    play(
        3,
        s ->
            takeLockTwice(
                s,
                () -> {
                  s.c.crash();
                  s.c.start();
                }));
  }

  /** D has A's write, and grants B's lease. E answers B, and then confirms A's write. */
  @Test
  void newLeaseholderReadsOnlyReplicasThatGrantedItsTerm() {
    play(
        5,
        s -> {
          SimMember d = s.injector.node('D');
          SimMember e = s.injector.node('E');
          s.pass(1000);
          s.network.drop((from, to, _) -> from == s.a.machine && to != d.machine);
          Supplier<String> first = s.send(s.a, QUORUM, "SET K a NX");
          s.pass(50);
          s.cutOff(s.a);
          SimNetwork.Filter choosesReplicas =
              (from, to, message) ->
                  from == s.b.machine
                      && (to == e.machine
                          ? message instanceof LeaseMessages.ForLeases
                          : to == d.machine
                              && (message instanceof ReadMessages.ReadChanges
                                  || message instanceof RepairMessages.Hashes));
          s.network.drop(choosesReplicas);
          s.awaitLease(s.b);
          Supplier<String> second = s.send(s.b, QUORUM, "SET K b NX");
          s.pass(500);
          s.network.heal();
          s.network.drop(choosesReplicas);
          List.of(s.b, s.c, d).forEach(other -> s.network.cut(s.a.machine, other.machine));
          s.network.breakConnections(s.a.machine, e.machine);

          assertThat(List.of(first.get(), second.get())).isNotEqualTo(List.of("OK", "OK"));
        });
  }

  @Test
  void errorIsNotBasedOnAWriteWithoutAMajority() {
    play(
        3,
        s -> {
          s.pass(1000);
          s.cutOff(s.a);
          Supplier<String> failed = s.send(s.a, QUORUM, "SET K v");
          s.pass(50);

          assertThat(s.reply(s.a, "LPUSH K x")).startsWith("CLUSTERDOWN");
          assertThat(failed.get()).startsWith("TIMEOUT");
        });
  }

  @Test
  void writeBackAbortsNoWatchedTransaction() {
    play(
        3,
        s -> {
          s.reply(s.a, "SET K 1");
          SimConnection client = s.c.connect(Witness.NONE, QUORUM);
          assertThat(s.send(client, "WATCH K").get()).isEqualTo("OK");
          Entry watched = s.row(s.a);
          s.a.vanish();
          s.awaitLease(s.b);
          assertThat(s.reply(s.b, "GET K")).isEqualTo("1");
          assertThat(s.row(s.b).version()).isNotEqualTo(watched.version());

          assertThat(s.send(client, "MULTI", "INCR K", "EXEC").get()).isEqualTo("2");
        });
  }

  @Test
  void deltaDoesNotKeepAFailedWriteOnItsAuthor() {
    play(
        3,
        s -> {
          s.reply(s.a, "HSET K a 1 b 1 c 1 d 1");
          s.pass(100);
          s.failOnA("HSET K failed 1");
          Entry before = s.row(s.b);
          assertThat(s.reply(s.b, "HSET K e 1")).isEqualTo("1");
          Entry after = s.row(s.b);
          SortedMap<byte[], SingleElement> changed = new TreeMap<>(Arrays::compareUnsigned);
          changed.put(SimCommand.bytes("e"), ((MapElements) after.elements()).element(4));
          s.deliver(
              s.a,
              EntryDeltaCodec.encode(
                  new EntryDelta(
                      DataType.HASH,
                      before.version(),
                      after.version(),
                      Entry.NO_EXPIRY,
                      0,
                      changed)));

          s.assertThatReplicasBecomeEqual();
          assertThat(s.reply(s.a, "HEXISTS K failed")).isEqualTo("0");
        });
  }

  /**
   * As a weak write, B's would merge with A's, which would then seem to have run before it. Only
   * {@code sloppy-quorum yes} allows a weak write at QUORUM at all.
   */
  @Test
  void writeWithAMajorityWaitsForTheLease() {
    play(
        FaultInjector.Shape.of(3, 3, QUORUM).sloppy(),
        s -> {
          s.reply(s.a, "RPUSH K first");
          s.pass(100);
          s.network.drop((from, _, message) ->
              from == s.b.machine && message instanceof LeaseMessages.ForLeases);
          s.failOnA("RPUSH K a");
          s.pass(1500);

          String length = s.reply(s.b, "RPUSH K b");

          s.assertThatReplicasBecomeEqual();
          assertThat(s.reply(s.c, "LRANGE K 0 -1"))
              .isIn(length.equals("2") ? List.of("first, b") : List.of("first", "first, a"));
        });
  }

  /** The failed write removes a field on A, where the weak one comes first, and not on B. */
  @Test
  void replicasBecomeEqualInAnyOrderOfAFailedAndAWeakWrite() {
    play(
        5,
        s -> {
          SimMember e = s.injector.node('E');
          s.reply(s.a, "HSET K x 1 y 1");
          s.pass(100);
          s.cutOff(e);
          s.failOnA("HDEL K x");
          assertThat(s.send(e, ONE, "HSET K weak 1").get()).isEqualTo("1");
          assertThat(s.reply(s.b, "HLEN K")).isEqualTo("2");
          Entry failed = s.row(s.a);
          Entry weak = s.row(e);
          s.deliver(s.a, weak, s.row(s.b));
          s.cutOff(s.b);
          s.deliver(s.b, failed, weak);

          s.assertThatReplicasBecomeEqual();
          assertThat(s.reply(s.a, "HMGET K y weak")).isEqualTo("1, 1");
        });
  }

  @Test
  void valueSurvivesAFailedWriteBeneathAWeakOne() {
    play(
        3,
        s -> {
          s.reply(s.a, "SET K shown");
          s.pass(100);
          s.failOnA("SET K failed");
          assertThat(s.send(s.a, ONE, "EXPIRE K 1000").get()).isEqualTo("1");
          assertThat(s.reply(s.b, "GET K")).isEqualTo("shown");

          s.assertThatReplicasBecomeEqual();
          assertThat(s.reply(s.c, "GET K")).isEqualTo("shown");
        });
  }
}
