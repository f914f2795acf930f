package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.replication.ReplicaQueues;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.storage.Effort;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pipelines, whose commands share batches, while connections and nodes fail. Pipelines keep their
 * order, no command runs twice, and a crash with deferred records loses no write.
 */
final class BatchSimulationTest {
  private static final int CLIENTS = 6;
  private static final int KEYS = Effort.of(15, 40);
  private static final int SLOW_PERCENT = 20;

  private SimCluster formed(Simulation simulation, int nodes) {
    SimCluster cluster =
        SimCluster.of(simulation, nodes).slowPercent(SLOW_PERCENT).fixedShares().formed();
    simulation.runFor(Duration.ofSeconds(2));
    return cluster;
  }

  /** Sends a command for each key of each client to the first node, all at once. */
  private static List<Answer> send(SimCluster cluster, String format) {
    List<Answer> answers = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      SimConnection connection = cluster.member(0).connect(Witness.NONE, Level.Named.QUORUM);
      for (int key = 0; key < KEYS; key++) {
        connection.send(List.of(format.formatted(client + ":" + key)), answers::add);
      }
    }
    return answers;
  }

  private static List<String> await(SimCluster cluster, List<Answer> answers) {
    cluster.simulation.runUntil(
        "all are answered", Duration.ofSeconds(10), () -> answers.size() == CLIENTS * KEYS);
    return answers.stream().map(Answer::text).toList();
  }

  private static List<String> run(SimCluster cluster, String format) {
    return await(cluster, send(cluster, format));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void writesShareBatchesAndReachAllReplicas(int nodes) {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          SimCluster cluster = formed(simulation, nodes);
          IntSummaryStatistics records = new IntSummaryStatistics();
          cluster.network.addTap((_, _, _, message) -> {
            if (message instanceof WriteMessages.Batch batch) {
              records.accept(batch.count());
            }
          });

          assertThat(run(cluster, "INCR %s")).containsOnly("1");

          assertThat(records.getMax()).isGreaterThan(1);
          simulation.runFor(Duration.ofMillis(500));
          for (int key = 0; key < KEYS; key++) {
            assertThat(cluster.copies(new Key(0, SimCommand.bytes("0:" + key))))
                .hasSize(SimCluster.REPLICAS)
                .doesNotContainNull();
          }
        });
  }

  /** Rows come from the disk, so some batches are answered in parts. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forwardedCommandsAndTheirRepliesShareBatches(boolean isRelayed) {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          cluster.member(0).pipelineOrder = PipelineOrder.Mode.SLOT;
          if (isRelayed) {
            cluster.network.cut(cluster.member(0).machine, cluster.member(1).machine);
            simulation.runFor(Duration.ofSeconds(3));
          }
          IntSummaryStatistics commands = new IntSummaryStatistics();
          IntSummaryStatistics replies = new IntSummaryStatistics();
          cluster.network.addTap((_, _, _, message) -> {
            Message counted = isRelayed ? relayedIn(message) : message;
            if (counted instanceof ForwardMessages.ForwardBatch batch) {
              commands.accept(batch.parts());
            } else if (counted instanceof ForwardMessages.ForwardBatchReply batch) {
              replies.accept(batch.parts());
            }
          });

          assertThat(run(cluster, "INCR %s")).containsOnly("1");
          assertThat(run(cluster, "GET %s")).containsOnly("1");

          assertThat(commands.getMax()).isGreaterThan(1);
          assertThat(replies.getMax()).isGreaterThan(1);
          assertThat(replies.getCount()).isGreaterThan(commands.getCount());
        });
  }

  private static @Nullable Message relayedIn(Message message) {
    if (message instanceof RelayMessages.Relay relay) {
      return relay.message();
    }
    return message instanceof RelayMessages.RelayReply relayed ? relayed.reply() : null;
  }

  /** Replicas merge such a field into the head of its row. */
  @Test
  void fieldThatChangesWithEachRequestSurvivesACrashOfAllNodes() {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          assertThat(run(cluster, "HSET %s user ada data " + "x".repeat(1000))).containsOnly("2");
          for (int round = 1; round <= 4; round++) {
            assertThat(run(cluster, "HINCRBY %s seen 99"))
                .containsOnly(Integer.toString(99 * round));
          }
          simulation.runFor(Duration.ofMillis(500));
          cluster.members.forEach(SimMember::crash);
          cluster.heal();

          for (int key = 0; key < KEYS; key++) {
            List<@Nullable Entry> copies = cluster.copies(new Key(0, SimCommand.bytes("0:" + key)));
            assertThat(copies).allMatch(copy -> SimCluster.same(copy, copies.getFirst()));
          }
          assertThat(run(cluster, "HGET %s seen")).containsOnly("396");
        });
  }

  /** Rows come from the disk, so records and forwarded commands step aside. */
  @Test
  void commandsOfAClientKeepTheirOrder() {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          List<String> pipeline = new ArrayList<>();
          for (int i = 0; i < 10 * KEYS; i++) {
            pipeline.add("APPEND k" + i % KEYS + " " + i / KEYS);
          }
          pipeline.add("MGET " + String.join(" ", SimClient.keys("k", KEYS)));

          String values = cluster.ask(cluster.member(0), Level.Named.QUORUM, pipeline).text();

          assertThat(values.split(", ", -1)).hasSize(KEYS).containsOnly("0123456789");
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneFailureFailsNoIdempotentCommandOfManyPipelines(boolean crashes) {
    Seeds.run(
        Seeds.count(2, 3),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          assertThat(run(cluster, "SET %s old")).containsOnly("OK");
          simulation.runFor(Duration.ofMillis(10)); // beyond the margin for clocks in RetryGuard

          List<Answer> answers = send(cluster, "SET %s new");
          simulation.runFor(Duration.ofMillis(simulation.schedule().sweep(4)));
          if (crashes) {
            cluster.member(1).crash();
          } else {
            cluster.network.breakConnections(cluster.member(0).machine, cluster.member(1).machine);
          }

          assertThat(await(cluster, answers)).containsOnly("OK");
          assertThat(run(cluster, "GET %s")).containsOnly("new");
        });
  }

  /** The pause is about as long as a lease, and as the time until a node is suspected. */
  @Test
  void shortPauseOfANodeFailsNoWriteOfABulkLoad() {
    Seeds.run(
        Seeds.count(2, 3),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimConnection loader = cluster.member(0).connect(Witness.NONE, Level.Named.QUORUM);
          long resumeNanos =
              Duration.ofMillis(500 + simulation.schedule().sweep(300) * 37L % 300).toNanos();
          simulation.after(Duration.ofMillis(50).toNanos(), "pause", cluster.member(1)::pause);
          simulation.after(resumeNanos, "resume", cluster.member(1)::resume);

          List<Answer> answers = new ArrayList<>();
          for (int key = 0; key < CLIENTS * KEYS; key++) {
            loader.send(List.of("SET " + key + " v"), answers::add);
            simulation.runFor(Duration.ofMillis(960).dividedBy((long) CLIENTS * KEYS));
          }

          assertThat(await(cluster, answers)).containsOnly("OK");
        });
  }

  /** The replicas refuse the record, because another node has got the lease meanwhile. */
  @Test
  void writeIsRepeatedIfItsLeaseholderPausesBeforeSendingIt() {
    Seeds.run(
        Seeds.count(2, 3),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimMember leaseholder = cluster.member(1);
          String key = cluster.keyOf(leaseholder, "k");
          NodeId last = leaseholder.node().state().replicas(Slots.of(SimCommand.bytes(key))).get(2);
          SimMember entry = cluster.member(last.equals(cluster.member(0).id()) ? 0 : 2);
          AtomicBoolean hasPaused = new AtomicBoolean();
          Witness pausing =
              new Witness() {
                @Override
                public void applying(Change.Effect effect) {
                  if (!hasPaused.getAndSet(true)) {
                    leaseholder.pause();
                    simulation.after(
                        Duration.ofMillis(900).toNanos(), "resume", leaseholder::resume);
                    // its own pause delays its suspicion, which would end the attempt
                    simulation.after(Duration.ofMillis(220).toNanos(), "pause", entry::pause);
                    simulation.after(Duration.ofMillis(560).toNanos(), "resume", entry::resume);
                  }
                }
              };
          List<Answer> answers = new ArrayList<>();

          entry
              .connect(pausing, Level.Named.QUORUM)
              .send(List.of("SET " + key + " v"), answers::add);

          simulation.runUntil("it is answered", Duration.ofSeconds(10), () -> !answers.isEmpty());
          assertThat(answers.get(0).text()).isEqualTo("OK");
        });
  }

  /** The load is high enough to defer records, and the coordinator's disk never comes back. */
  @Test
  void acknowledgedWritesSurviveACoordinatorWithDeferredRecords() {
    Seeds.run(
        Seeds.count(2, 2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          ReplicaQueues queues =
              cluster.member(1).node().keyspace().of(Level.Named.QUORUM).queues();
          List<String> acknowledged = new ArrayList<>();
          for (int step = 0; acknowledged.size() < KEYS || !queues.defersAny(); step++) {
            assertThat(step).as("steps until records are deferred").isLessThan(1000);
            for (String key : SimClient.keys("k" + step + ":", 2 * CLIENTS)) {
              cluster
                  .member(0)
                  .connect(Witness.NONE, Level.Named.QUORUM)
                  .send(
                      List.of("INCR " + key),
                      answer -> {
                        if (answer.text().equals("1")) {
                          acknowledged.add(key);
                        }
                      });
            }
            simulation.runFor(Duration.ofMillis(3));
          }

          cluster.member(1).crash();
          simulation.runFor(Duration.ofSeconds(1));

          for (String key : List.copyOf(acknowledged)) {
            assertThat(cluster.ask(cluster.member(2), "INCR " + key).text()).isEqualTo("2");
          }
        });
  }

  @Test
  void brokenConnectionsDoubleNoIncrement() {
    Seeds.run(
        Seeds.count(2, 3),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);

          List<Answer> answers = send(cluster, "INCR %s");
          simulation.runFor(Duration.ofMillis(simulation.schedule().sweep(4)));
          cluster.network.breakConnectionsOf(cluster.member(1).machine);

          int done = Collections.frequency(await(cluster, answers), "1");
          cluster.heal();
          List<String> counts = run(cluster, "GET %s");
          assertThat(counts).isSubsetOf("1", Answer.NIL);
          assertThat(Collections.frequency(counts, "1")).isGreaterThanOrEqualTo(done);
        });
  }
}
