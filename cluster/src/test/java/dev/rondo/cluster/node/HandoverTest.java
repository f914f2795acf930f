package dev.rondo.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Writes of a slot that is changing hands wait for a moment. */
class HandoverTest {
  private static final InFlightLimits FOUR = new InFlightLimits(4, 1 << 20, 100, 1 << 20);

  @Test
  void writeWaitsWhileSlotSwitches() {
    List<String> answers = new ArrayList<>();
    AtomicInteger looks = new AtomicInteger();
    try (TestPeers peers = new TestPeers(FOUR)) {
      peers.replicas = List.of(TestPeers.SELF);
      peers.handedOver = _ -> looks.getAndIncrement() == 0;
      ReplicatedKeyspace coordinator = peers.coordinator(1, 0, FOUR);
      coordinator.update(
          TestPeers.key("k"),
          Consistency.ONE,
          (_, _) -> Change.keep("done"),
          new Completion<>() {
            @Override
            public void success(String answer) {
              answers.add(answer);
            }

            @Override
            public void failure(Throwable cause) {
              answers.add(cause.toString());
            }
          });
      assertThat(answers).isEmpty();
      peers.pass(10);
      assertThat(answers).containsExactly("done");
    }
  }
}
