package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After {@code TIMEOUT}, the read of {@code docs/using/ERRORS.md} is final. A holds the keys. */
final class TimeoutSimulationTest {
  private static final String FINAL_READ = PayingClients.finalRead() + " %s";

  private static String lines(PayingClients.Way way, String account, String id) {
    return String.join(Model.THEN, way.lines(account, id));
  }

  /** Sends a payment in each way; returns their keys. */
  private static List<String> beginPayments(
      CommitScene s, SimMember at, List<CompletableFuture<Answer>> answers) {
    List<String> accounts = new ArrayList<>();
    for (PayingClients.Way way : PayingClients.Way.values()) {
      String account = s.keyOf(s.a);
      accounts.add(account);
      answers.add(s.begin(at, lines(way, account, s.keyOf(s.c))));
    }
    return accounts;
  }

  private static boolean carriesWrites(Message message) {
    return message instanceof RegionMessages.InRegion regional
        ? carriesWrites(regional.request())
        : message instanceof WriteMessages.Batch
            || message instanceof WriteMessages.Write
            || message instanceof RelayMessages.Relay;
  }

  private static void assertTimeout(CommitScene s, CompletableFuture<Answer> answer) {
    assertThat(s.await(answer).text()).startsWith("TIMEOUT");
  }

  private static void assertStayAbsent(CommitScene s, List<String> keys) {
    s.endFaults();
    s.pass(3000);
    s.cluster.repair();
    keys.forEach(key -> assertThat(s.reply(s.a, "GET %s", key)).as(key).isEqualTo(Answer.NIL));
  }

  @Test
  void eachPaymentIsMadeOnceUnderFaults() {
    scenes(s -> {
      PayingClients clients = new PayingClients(s.cluster, 12, Level.Named.QUORUM);
      List<Consumer<SimMember>> faults =
          List.of(SimMember::pause, SimMember::suspend, s::cutOff, SimMember::crash);
      for (int i = 0; i < faults.size(); i++) {
        s.pass(500);
        faults.get(i).accept(s.cluster.member(i % 3));
        s.pass(2500);
        s.endFaults();
      }
      clients.finishAndCheck();
      assertThat(clients.retried()).isPositive();
    });
  }

  @Test
  void workInTheSocketOfAStoppedNodeIsFencedOff() {
    for (Consumer<SimMember> stop :
        List.<Consumer<SimMember>>of(SimMember::pause, SimMember::suspend)) {
      scenes(s -> {
        stop.accept(s.a);
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        List<String> keys = beginPayments(s, s.b, answers);
        answers.forEach(answer -> assertTimeout(s, answer));
        keys.forEach(key -> assertThat(s.reply(s.b, FINAL_READ, key)).isEqualTo(Answer.NIL));
        assertStayAbsent(s, keys);
      });
    }
  }

  /** The clock of a suspended relay stands still, so what it passes on afterwards looks new. */
  @Test
  void workInTheSocketOfASuspendedRelayIsFencedOff() {
    scenes(s -> {
      s.cluster.network.cut(s.b.machine, s.a.machine);
      s.pass(3000);
      String account = s.keyOf(s.a);
      assertThat(s.reply(s.b, "INCR %s", account)).isEqualTo("1");
      s.c.suspend();
      assertTimeout(s, s.begin(s.b, lines(PayingClients.Way.SCRIPT_OF_ONE_KEY, account, "")));
      s.cluster.network.heal();
      s.pass(3000);
      assertThat(s.reply(s.b, FINAL_READ, account)).isEqualTo("1");
      s.endFaults();
      s.pass(3000);
      assertThat(s.reply(s.b, "GET %s", account)).isEqualTo("1");
    });
  }

  /** A keeps its term, and nobody suspects it. The sender must outwait the time it has granted. */
  @Test
  void timeoutWaitsForWorkThatOutlivesItsConnection() {
    scenes(s -> {
      s.delay(s.b, s.a, 100);
      List<CompletableFuture<Answer>> answers = new ArrayList<>();
      List<String> keys = beginPayments(s, s.b, answers);
      s.pass(10);
      s.b.node().inbox().abandoned(s.a.id(), Long.MAX_VALUE);
      answers.forEach(answer -> assertTimeout(s, answer));
      List<String> seen = keys.stream().map(key -> s.reply(s.c, FINAL_READ, key)).toList();
      s.pass(3000);
      assertThat(keys.stream().map(key -> s.reply(s.c, "GET %s", key)))
          .containsExactlyElementsOf(seen);
    });
  }

  /** The fence is open when the commit begins, and closed when the id has its write intent. */
  @Test
  void transactionIsFencedOffAfterItsLastIntent() {
    scenes(s -> {
      String account = s.keyOf(s.a);
      String id = s.keyOf(s.c);
      // the final read of a missing key writes a version, which alone would fail the late
      // intent
      s.reply(s.c, "SET %s 0", id);
      CompletableFuture<Answer> paid = s.begin(s.b, lines(PayingClients.Way.SCRIPT, account, id));
      s.pass(CommitScene.HOP_MILLIS + 2); // A has sent its read of the id
      s.delay(s.a, s.c, 700);
      s.untilIntent(account);
      s.pass(3); // the request for the other write intent may leave a moment later
      s.delay(s.a, s.c, CommitScene.HOP_MILLIS);
      s.b.disconnected(s.a.id(), s.a.machine.address());
      assertTimeout(s, paid);
      assertThat(s.reply(s.c, FINAL_READ, id)).isEqualTo("0");
      assertStayAbsent(s, List.of(account));
      assertThat(s.reply(s.a, "GET %s", id)).isEqualTo("0");
    });
  }

  /** One round trip for each batch would take longer than the timeout. */
  @Test
  void backlogOfOneClientGetsMoreTimeAtOnce() {
    scenes(s -> {
      SimConnection client = s.b.connect(Witness.NONE, Level.Named.QUORUM);
      assertThat(s.reply(s.b, "INCR %s", s.keyOf(s.a))).isEqualTo("1");
      List<Answer> answers = new ArrayList<>();
      s.a.pause();
      for (int i = 0; i < 60; i++) {
        client.send(List.of("INCR " + s.cluster.keyOf(s.a, "backlog" + i + ":")), answers::add);
        s.pass(2);
      }
      s.pass(200);
      s.delay(s.b, s.a, 50);
      s.a.resume();
      s.pass(4000);
      assertThat(answers).hasSize(60).extracting(Answer::text).containsOnly("1");
    });
  }

  @Test
  void slowWorkGetsMoreTimeWhileItsClientWaits() {
    scenes(s -> {
      s.delay(s.b, s.a, 350);
      List<CompletableFuture<Answer>> answers = new ArrayList<>();
      List<String> keys = beginPayments(s, s.b, answers);
      s.pass(10);
      s.delay(s.b, s.a, CommitScene.HOP_MILLIS);
      answers.forEach(
          answer -> assertThat(s.await(answer).outcome()).isEqualTo(Answer.Outcome.DONE));
      keys.forEach(key -> assertThat(s.reply(s.c, "GET %s", key)).isEqualTo("1"));
    });
  }

  @ParameterizedTest
  @CsvSource({"GET %s, (nil), 0", "DEL %s, 0, 0", "AT SERIAL GET %s, (nil), 61000"})
  void failedWriteOfANewKeyStaysUndone(String read, String reply, int laterMillis) {
    scenes(s -> {
      String key = s.keyOf(s.a);
      s.cutOff(s.a);
      assertTimeout(s, s.begin(s.a, "SET %s ada NX".formatted(key)));
      s.pass(laterMillis);
      assertThat(s.reply(s.c, read, key)).isEqualTo(reply);
      assertStayAbsent(s, List.of(key));
    });
  }

  /** A keeps its lease, but is slow, and its write reaches no replica. These could answer alone. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void finalReadIsNotAnsweredByReplicas(boolean isOnSameNode) {
    scenes(s -> {
      String key = s.keyOf(s.a);
      assertThat(s.reply(s.b, "SET %s 5", key)).isEqualTo("OK");
      s.cluster.network.drop((from, _, message) -> from == s.a.machine && carriesWrites(message));
      assertTimeout(s, s.begin(s.b, "INCR " + key));
      CompletableFuture<Answer> read =
          isOnSameNode ? s.begin(s.b, "GET " + key) : s.begin(s.c, FINAL_READ.formatted(key));
      s.pass(700);
      s.endFaults();
      Answer first = s.await(read);
      String seen = first.isDone() ? first.text() : s.reply(s.c, FINAL_READ, key);
      s.pass(3000);
      assertThat(s.reply(s.a, "GET %s", key)).isEqualTo(seen).isEqualTo("6");
    });
  }

  /** The same within a region that is cut off from the other. */
  @ParameterizedTest
  @ValueSource(strings = {"GET k", "AT R=LOCAL_SERIAL W=LOCAL_SERIAL GET k"})
  void readWithinARegionIsFinal(String read) {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          Level local = Level.Named.LOCAL_QUORUM;
          SimCluster cluster =
              SimCluster.of(simulation, 6)
                  .seeds(6)
                  .centres(List.of("east", "west"))
                  .fixedShares()
                  .formed();
          List<SimMember> east = new ArrayList<>(cluster.in("east"));
          cluster.awaitTime();
          cluster.network.isolate(east.stream().map(node -> node.machine).toList());
          assertThat(
                  cluster.ask(east.getFirst(), Level.Named.LOCAL_SERIAL, List.of("SET k 5")).text())
              .isEqualTo("OK");
          NodeId id =
              east.getFirst().node().state().writeCoordinator(CommitScene.key("k").slot(), local);
          SimMember leaseholder = cluster.member((int) id.actor() - 1);
          east.remove(leaseholder);
          AtomicBoolean drops = new AtomicBoolean(true);
          cluster.network.drop((from, _, message) ->
              drops.get() && from == leaseholder.machine && carriesWrites(message));
          assertThat(cluster.ask(east.getFirst(), local, List.of("INCR k")).text())
              .startsWith("TIMEOUT");

          SimMember reader = east.get(read.startsWith("AT") ? 1 : 0);
          assertThat(cluster.ask(reader, local, List.of(read)).text()).isNotEqualTo("5");
          drops.set(false);
          simulation.runFor(Duration.ofSeconds(3));
          assertThat(cluster.ask(reader, local, List.of(read)).text()).isEqualTo("6");
        });
  }

  @Test
  void missesWriteNothingInAHealthyCluster() {
    scenes(s -> {
      s.pass(500);
      String key = s.keyOf(s.a);
      assertThat(s.reply(s.b, "GET %s", key)).isEqualTo(Answer.NIL);
      assertThat(s.reply(s.b, "DEL %s", key)).isEqualTo("0");
      assertThat(s.cluster.copies(CommitScene.key(key))).containsOnlyNulls();
    });
  }
}
