package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * A failed write of a former leaseholder turns up late. A, B and C are the replicas of a key with
 * the value 1. A holds the lease, and has not seen that B wrote 2 when it held it. All readers must
 * see that write, or none.
 */
final class FailedWriteSimulationTest {
  private static final Key ONE = new Key(0, SimCommand.bytes("{k}1"));

  private static final class Scene {
    final Simulation simulation;
    final SimCluster cluster;
    final SimMember a;
    final SimMember b;
    final SimMember c;
    final Entry failed;

    Scene(Simulation simulation) {
      this.simulation = simulation;
      this.cluster = SimCluster.of(simulation, 3).seeds(3).fixedShares().formed();
      List<SimMember> replicas =
          cluster.member(0).node().state().replicas(ONE.slot()).stream()
              .map(id -> cluster.member((int) id.actor() - 1))
              .toList();
      this.a = replicas.get(0);
      this.b = replicas.get(1);
      this.c = replicas.get(2);
      awaitLease();
      assertThat(reply(a, "SET {k}1 1")).isEqualTo("OK");
      pass(100);
      this.failed = writtenByB(ONE);
      turnUpAt(b); // a writer commits before it sends, which keeps the slot from becoming clean
      a.crash();
      a.start(); // so that its lease is younger than this write
      awaitLease();
      pass(12_000); // the nodes learn how long answers usually take
    }

    private void awaitLease() {
      simulation.runUntil(
          "A answers alone",
          Duration.ofSeconds(20),
          () -> a.node().leases().isUpToDate(ONE.slot()));
    }

    private Entry writtenByB(Key key) {
      RowVersion seen = Entry.versionOf(b.applied(key));
      Dot dot = new Dot(b.node().state().leasedActor(), seen.latest() + 1, seen.latest() + 1);
      return new Entry(
          DataType.STRING,
          seen.advance(dot.actor(), dot.counter()),
          Entry.NO_EXPIRY,
          0,
          SingleElement.of(dot, SimCommand.bytes("2")));
    }

    void pass(long millis) {
      simulation.runFor(Duration.ofMillis(millis));
    }

    void turnUpAt(SimMember member) {
      member.alter(ONE, failed);
    }

    /** A has the value 2 without expiry; for B and C the key has expired long ago. */
    void renewOnLeaseholderAlone() {
      assertThat(reply(a, "PEXPIRE {k}1 100")).isEqualTo("1");
      Entry expiring = a.applied(ONE);
      assertThat(reply(a, "SET {k}1 2")).isEqualTo("OK");
      pass(2000);
      b.alter(ONE, expiring);
      c.alter(ONE, expiring);
    }

    /** Sends a command; the result waits for its reply. */
    Supplier<String> send(SimMember at, String line) {
      List<Answer> answers = new ArrayList<>();
      at.connect(Witness.NONE, Level.Named.QUORUM).send(List.of(line), answers::add);
      return () -> {
        simulation.runUntil("it ends", Duration.ofSeconds(3), () -> !answers.isEmpty());
        return answers.getFirst().text();
      };
    }

    String reply(SimMember at, String line) {
      return send(at, line).get();
    }

    /** C reads from the replicas, because A is slow; A's next reply has to agree. */
    void assertThatLeaseholderAgreesWithReader() {
      a.pause();
      Supplier<String> read = send(c, "GET {k}1");
      pass(300);
      a.resume();
      String first = read.get();
      assertThat(first + ", " + reply(a, "GET {k}1")).isIn("1, 1", "1, 2", "2, 2");
    }
  }

  private static void play(Consumer<Scene> events) {
    Seeds.run(Seeds.count(3), simulation -> events.accept(new Scene(simulation)));
  }

  @Test
  void writeOnAMajorityIsNotReadBeforeTheLeaseholderHasIt() {
    play(s -> {
      s.turnUpAt(s.b);
      s.turnUpAt(s.c);
      s.assertThatLeaseholderAgreesWithReader();
    });
  }

  @Test
  void failedDeletionRemovesNothingOfAHashThatTheNextLeaseholderHasChanged() {
    play(s -> {
      assertThat(s.reply(s.a, "HSET {k}h user ada")).isEqualTo("1");
      s.cluster.network.isolate(List.of(s.a.machine));
      assertThat(s.reply(s.a, "DEL {k}h")).startsWith("TIMEOUT");
      assertThat(s.reply(s.b, "HSET {k}h seen 1")).isEqualTo("1");
      s.cluster.network.heal();
      s.awaitLease();
      assertThat(s.reply(s.a, "HMGET {k}h user seen")).isEqualTo("ada, 1");
    });
  }

  /** The leaseholder has made the latest event, but not the value. */
  @Test
  void writeBesideTheLeaseholdersTouchIsNotReadBeforeTheLeaseholderHasIt() {
    play(s -> {
      assertThat(s.reply(s.a, "EXPIRE {k}1 1000")).isEqualTo("1");
      s.pass(100);
      s.turnUpAt(s.b);
      s.assertThatLeaseholderAgreesWithReader();
    });
  }

  /** With more than three replicas, its source and the leaseholder would be no majority. */
  @Test
  void writeThatAntiEntropyBringsToTheLeaseholderIsNotReadFromItAlone() {
    play(s -> {
      byte[] row = EntryCodec.encode(StoredRow.of(s.failed));
      s.a.receive(
          s.b.id(),
          new RepairMessages.RepairRow(1, s.a.node().state().epoch(), 0, ONE, row),
          _ -> {});
      s.pass(10);

      assertThat(s.reply(s.a, "GET {k}1")).isEqualTo("2");

      s.a.vanish();
      assertThat(s.reply(s.b, "GET {k}1")).isEqualTo("2");
    });
  }

  @Test
  void writeThatAReadRepairsIsNotReadBeforeTheLeaseholderHasIt() {
    play(s -> {
      s.turnUpAt(s.b);
      s.assertThatLeaseholderAgreesWithReader();
    });
  }

  /** A has lost the record of its write in a crash, and keeps no hint. */
  @Test
  void memberOfALargeSetIsNotReportedAsPresentWithoutAMajority() {
    play(s -> {
      Key set = new Key(0, SimCommand.bytes("{k}s"));
      assertThat(s.reply(s.a, "SADD {k}s " + "x".repeat(20_000))).isEqualTo("1");
      s.pass(100);
      Entry before = s.b.applied(set);
      assertThat(s.reply(s.a, "SADD {k}s new")).isEqualTo("1");
      s.pass(100);
      s.b.alter(set, before);
      s.c.alter(set, before);
      s.a.node().leases().endTerms();

      assertThat(s.reply(s.a, "SADD {k}s new")).isEqualTo("0");

      s.a.vanish();
      assertThat(s.reply(s.b, "SISMEMBER {k}s new")).isEqualTo("1");
    });
  }

  @Test
  void keyIsNotReadAsExpiredWhileTheLeaseholderHasRenewedIt() {
    play(s -> {
      s.renewOnLeaseholderAlone();
      s.assertThatLeaseholderAgreesWithReader();
    });
  }

  /** The other key is renewed in time, and its old expiry passes while the read waits. */
  @Test
  void readOfSeveralKeysMissesNoRenewal() {
    play(s -> {
      s.renewOnLeaseholderAlone();
      String other = s.cluster.keyOf(s.b, "other");
      assertThat(s.reply(s.b, "SET " + other + " 3 PX 200")).isEqualTo("OK");
      s.a.pause();
      Supplier<String> read = s.send(s.c, "MGET {k}1 " + other);
      s.pass(120);
      assertThat(s.reply(s.b, "PERSIST " + other)).isEqualTo("1");
      s.pass(180);
      s.a.resume();
      assertThat(read.get()).isEqualTo("2, 3");
    });
  }

  @Test
  void readWaitsUntilTheLeaseOfALostLeaseholderHasEnded() {
    play(s -> {
      s.turnUpAt(s.b);
      s.a.vanish();
      long lostNanos = s.simulation.nowNanos();
      assertThat(s.reply(s.c, "GET {k}1")).isEqualTo("2");
      assertThat(s.simulation.nowNanos() - lostNanos).isBetween(400_000_000L, 800_000_000L);
    });
  }
}
