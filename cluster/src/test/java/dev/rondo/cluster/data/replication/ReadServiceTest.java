package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a replica ends the read of another node. */
final class ReadServiceTest {
  private static final long TIMEOUT_MILLIS = 2000;

  @Test
  void storeMayDropAReadOnceItsSenderHasGivenUp() {
    try (TestPeers peers = new TestPeers(InFlightLimits.DEFAULT)) {
      List<Message.Reply> replies = new ArrayList<>();
      var request =
          new ReadMessages.ReadConfirmed(7, 1, new Key(0, new byte[] {'k'}), ReadKind.FULL);
      var read =
          new ReadService(peers, peers.replica, SlotLeases.NONE, peers.timers, TIMEOUT_MILLIS)
              .replying(request, replies::add);

      peers.pass(TIMEOUT_MILLIS - 1);
      assertThat(read.isAbandoned()).isFalse();
      peers.pass(1);
      assertThat(read.isAbandoned()).isTrue();
      read.failure(StoreException.overloaded("dropped"));

      assertThat(replies)
          .map(reply -> ((ReadMessages.ReadReply) reply).status())
          .containsExactly(Status.NOT_READY);
    }
  }
}
