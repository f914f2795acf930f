package dev.rondo.cluster.repair.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.request.clone.CloneDelivery;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.WaitPolicy;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a node promises that the replicas have all its writes up to an event. */
final class PromisesTest {
  private static final long SETTLE_AGE_MILLIS = 60_000;

  private final TestPeers peers = new TestPeers(InFlightLimits.DEFAULT);
  private final CloneDelivery clones =
      new CloneDelivery(
          peers,
          peers.timers,
          new ReplicaClient(peers, peers.replica, peers.requests, peers.timers),
          new ReplicaAvailability(peers, peers.requests, false),
          new WaitPolicy(peers, peers.timers, 2000));
  private final Promises promises =
      new Promises(
          peers,
          peers.replica,
          peers.requests,
          peers.timers,
          null,
          new WriteSources(
              List::of,
              TestPeers.proxy(HintStore.class, (_, _, _) -> Set.of()),
              () -> false,
              clones::offersUpTo),
          SETTLE_AGE_MILLIS);

  @AfterEach
  void close() {
    peers.close();
  }

  /**
   * Otherwise the replicas would refuse it as purged, and a RENAME would still delete its source.
   */
  @Test
  void noPromiseCoversACloneThatIsBeingFetched() {
    long event = HybridClock.ofMillis(peers.replica.nowMillis() - 2 * SETTLE_AGE_MILLIS);
    long actor = peers.replica.writes().actors().cloning();
    var members =
        MapElements.of(new ElementEdits().add(new byte[] {'m'}), new Dot(actor, event, event));
    Entry set =
        new Entry(DataType.SET, RowVersion.EMPTY.advance(actor, event), Entry.NO_EXPIRY, 0, members)
            .fitting(1);
    CompletableFuture<Done> delivered = new CompletableFuture<>();

    clones.deliver(
        TestPeers.key("target"),
        set,
        set,
        Level.Named.QUORUM,
        Completions.of(delivered::complete, delivered::completeExceptionally));

    assertThat(promises.give(event - 1)).isTrue();
    assertThat(promises.give(event)).isFalse();
    peers.takeSent().forEach(offer -> peers.answerWrite(offer, Status.OK));
    assertThat(delivered).isCompleted();
    assertThat(promises.give(event)).isTrue();
  }
}
