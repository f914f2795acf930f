package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How many requests between nodes a client's request causes, on which {@code rondo plan} relies.
 */
final class RequestCostSimulationTest {
  private static final int REQUESTS = Effort.of(110, 400);
  private static final int PERCENT = 15;

  private long commands;

  /** The average of requests through all nodes in turn, each for a key of its own. */
  private double messages(SimCluster cluster, Kind kind, AtomicInteger sent) {
    sent.set(0);
    for (int i = 0; i < REQUESTS; i++) {
      Key key = new Key(0, SimCommand.bytes("k" + i));
      SimCommand command = new SimCommand(++commands, kind, key, "v", Level.Named.QUORUM);
      SimMember member = cluster.member(i % cluster.members.size());
      Operation operation = SimClient.send(cluster, member, command, _ -> {});
      cluster.simulation.runFor(Duration.ofMillis(20));
      assertThat(operation.isDone()).as("%s", operation).isTrue();
    }
    return (double) sent.get() / REQUESTS;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 10, 22})
  void requestsAreSentToTheCoordinatorAndItsReplicas(int nodes) {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, nodes).fixedShares().formed();
          AtomicInteger sent = new AtomicInteger();
          cluster.network.addTap((_, _, _, message) -> {
            if (message instanceof ForwardMessages.ForwardBatch
                || message instanceof ReadMessages.Read
                || message instanceof WriteMessages.Batch) {
              sent.incrementAndGet();
            }
          });
          double forwarded = 1 - 1.0 / nodes;

          assertThat(messages(cluster, Kind.SET, sent))
              .isCloseTo(forwarded + SimCluster.REPLICAS - 1, withinPercentage(PERCENT));
          assertThat(messages(cluster, Kind.GET, sent))
              .isCloseTo(forwarded, withinPercentage(PERCENT));
        });
  }
}
