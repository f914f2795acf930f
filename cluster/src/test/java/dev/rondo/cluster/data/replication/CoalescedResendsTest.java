package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.request.coordinator.TestPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CoalescedResendsTest {
  @Test
  void writeFailsAtItsOwnDeadline() {
    TestPeers peers = new TestPeers(InFlightLimits.DEFAULT);
    try {
      CoalescedResends shared = new CoalescedResends(peers.timers);
      List<Consumer<ReplicaAck>> transfers = new ArrayList<>();
      List<String> ended = new ArrayList<>();
      for (int millis : new int[] {100, 200, 300}) {
        shared.write(
            new Destination(new NodeId(1), peers.timers.deadlineIn(millis)),
            TestPeers.key("k"),
            transfers::add,
            ReplicaAck.to(
                Completions.of(
                    _ -> ended.add(millis + " written"), _ -> ended.add(millis + " failed"))));
      }
      transfers.get(0).accept(ReplicaAck.OK);
      peers.pass(250);
      transfers.get(1).accept(ReplicaAck.OK);
      peers.pass(250);

      assertThat(transfers).hasSize(2);
      assertThat(ended).containsExactly("100 written", "200 failed", "300 written");
    } finally {
      peers.close();
    }
  }
}
