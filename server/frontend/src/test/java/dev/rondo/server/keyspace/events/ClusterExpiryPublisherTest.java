package dev.rondo.server.keyspace.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.request.coordinator.SettledCluster;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterExpiryPublisherTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId FORMER = new NodeId(2);
  private static final Key KEY = key("k");

  private static final int MAX_BYTES = 100_000;

  private long postponedSinceMillis = Long.MAX_VALUE;
  private final Set<NodeId> gone = new HashSet<>();
  private boolean hasFormerShare = true;
  private long now = 1_000_000;
  private final ClusterExpiryPublisher turns =
      new ClusterExpiryPublisher(new View(), () -> Instant.ofEpochMilli(now), MAX_BYTES);
  private final List<Key> toldLater = new ArrayList<>();

  /** Every slot's writes are ordered by the former node, and by this one when that is gone. */
  private final class View implements SettledCluster {
    @Override
    public NodeId self() {
      return SELF;
    }

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public List<NodeId> replicas(int slot) {
      return List.of(FORMER, SELF);
    }

    @Override
    public Iterable<NodeId> fallbacks(int slot) {
      return List.of();
    }

    @Override
    public boolean isLive(NodeId node) {
      return !gone.contains(node);
    }

    @Override
    public boolean isCaughtUp(NodeId node) {
      return true;
    }

    @Override
    public boolean accepts(NodeId node, int slot) {
      return hasFormerShare || !node.equals(FORMER);
    }

    @Override
    public @Nullable NodeAddress addressOf(NodeId node) {
      return null;
    }

    @Override
    public String dataCentreOf(NodeId node) {
      return "";
    }
  }

  private static Key key(String name) {
    return new Key(0, name.getBytes(StandardCharsets.US_ASCII));
  }

  private static Entry ended(long endMillis) {
    return new Entry(
        DataType.STRING,
        RowVersion.EMPTY.increment(1),
        endMillis,
        1,
        SingleElement.of(new Dot(1, 1, 1), new byte[] {'v'}));
  }

  private void tick() {
    turns.tick(postponedSinceMillis, (key, _) -> toldLater.add(key));
  }

  private void takeOver() {
    gone.add(FORMER);
    tick();
  }

  @Test
  void aReplicaLeavesItToTheOneThatOrdersTheWrites() {
    tick();
    assertThat(turns.publishesHere(KEY, ended(now - 1))).isFalse();
    tick();
    assertThat(toldLater).isEmpty();
  }

  @Test
  void coordinatorPublishesExpiryOnce() {
    takeOver();
    assertThat(turns.publishesHere(KEY, ended(now))).isTrue();
    assertThat(turns.publishesHere(KEY, ended(now))).isFalse();
    assertThat(turns.publishesHere(KEY, ended(now + 1))).isTrue();
    now += ClusterExpiryPublisher.MEMORY_MILLIS;
    assertThat(turns.publishesHere(KEY, ended(now))).isTrue();
    now += 2;
    assertThat(turns.publishesHere(KEY, ended(now - 1))).isTrue();
    assertThat(turns.publishesHere(KEY, ended(now - 2))).isFalse();
  }

  @Test
  void successorPublishesRecentExpiries() {
    tick();
    long since = now - ClusterExpiryPublisher.FAILURE_OVERLAP_MILLIS;
    turns.publishesHere(key("long ago"), ended(since - 1));
    turns.publishesHere(key("just now"), ended(since));
    takeOver();
    assertThat(toldLater).containsExactly(key("just now"));
    assertThat(turns.publishesHere(key("just now"), ended(since))).isFalse();
    assertThat(turns.publishesHere(key("older"), ended(since - 1))).isFalse();
    assertThat(turns.publishesHere(key("newer"), ended(now))).isTrue();
  }

  @Test
  void successorPublishesExpiryAlthoughTheFailureIsDetectedLate() {
    tick();
    turns.publishesHere(KEY, ended(now));
    for (int i = 0; i < 12; i++) {
      now += 250;
      tick();
    }

    takeOver();

    assertThat(toldLater).containsExactly(KEY);
  }

  @Test
  void successorOfARunningNodeRepeatsOnlyTheLastSecond() {
    tick();
    turns.publishesHere(key("earlier"), ended(now - 1001));
    turns.publishesHere(key("last second"), ended(now - 1000));

    hasFormerShare = false;
    tick();

    assertThat(toldLater).containsExactly(key("last second"));
  }

  private void postponeForTenMinutes() {
    postponedSinceMillis = now;
    tick();
    turns.publishesHere(KEY, ended(now));
    now += 600_000;
    tick();
  }

  @Test
  void successorPublishesWhatItsPredecessorHasPostponed() {
    postponeForTenMinutes();
    postponedSinceMillis = now; // the predecessor fails before it sees that, too
    tick();

    takeOver();

    assertThat(toldLater).containsExactly(KEY);
  }

  @Test
  void successorOmitsExpiriesWhosePostponementEndedEarlier() {
    postponeForTenMinutes();
    postponedSinceMillis = now;
    for (int i = 0; i < ClusterExpiryPublisher.POSTPONEMENT_TICKS; i++) {
      tick();
    }

    takeOver();

    assertThat(toldLater).isEmpty();
  }

  @Test
  void replacedListenerIsNotNotified() {
    takeOver();
    gone.clear();
    tick();
    assertThat(turns.publishesHere(KEY, ended(now))).isFalse();
    assertThat(toldLater).isEmpty();
  }

  @Test
  void oldExpiryIsNotPublishedAgain() {
    takeOver();
    long end = now;
    assertThat(turns.publishesHere(KEY, ended(end))).isTrue();
    now += ClusterExpiryPublisher.MEMORY_MILLIS + 1;
    assertThat(turns.publishesHere(KEY, ended(end))).isFalse();
  }

  @Test
  void memoryOfExpiriesIsBounded() {
    tick();
    for (int i = 0; i <= 1000; i++) {
      turns.publishesHere(key("k" + i), ended(now));
    }
    takeOver();
    assertThat(toldLater).hasSizeBetween(300, 500).contains(key("k1000")).doesNotContain(key("k0"));
  }
}
