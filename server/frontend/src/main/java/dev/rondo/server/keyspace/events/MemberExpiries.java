package dev.rondo.server.keyspace.events;

import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.repair.antientropy.TakeoverSync;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Decides which expiries a member of a cluster publishes, and when. */
public final class MemberExpiries implements ExpiryPublisher {
  /** Where clients write at the levels of the whole cluster, a shorter lag delays no event. */
  private static final long HEALTHY_LAG_MILLIS = 2000;

  private static final int SHARE_OF_HEAP = 16;

  private final Node node;
  private final BooleanSupplier writesLocally;
  private final InstantSource clock;
  private final ClusterExpiryPublisher turns;
  private final PostponedExpiries postponed;

  public MemberExpiries(
      Node node, Replica replica, BooleanSupplier writesLocally, InstantSource clock) {
    long maxBytes = Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
    this.node = node;
    this.writesLocally = writesLocally;
    this.clock = clock;
    this.turns = new ClusterExpiryPublisher(node.state(), clock, maxBytes);
    this.postponed =
        new PostponedExpiries(
            this::certainUpToMillis,
            (key, done) -> replica.stored(key, false, done),
            clock,
            maxBytes);
  }

  /** Whether the settings let any client write at a LOCAL level. */
  public static boolean writesLocally(Config config) {
    return config.get(StorageSettings.CONSISTENCY_WRITE).isLocal()
        || Stream.of(StorageSettings.CONSISTENCY_PATTERN, StorageSettings.CONSISTENCY_USER)
            .flatMap(rules -> config.get(rules).stream())
            .map(rule -> rule.choice().write())
            .anyMatch(level -> level != null && level.isLocal());
  }

  private long certainUpToMillis() {
    long minorityMillis = node.regionProgress().minorityMillis();
    return node.regionProgress().lags().stream()
        .mapToLong(lag -> lag.isKnown() ? certainUpToMillis(lag.millis()) : 0)
        .reduce(minorityMillis == 0 ? Long.MAX_VALUE : clock.millis() - minorityMillis, Math::min);
  }

  private long certainUpToMillis(long lagMillis) {
    return lagMillis > HEALTHY_LAG_MILLIS || (lagMillis > 0 && writesLocally.getAsBoolean())
        ? clock.millis() - lagMillis
        : Long.MAX_VALUE;
  }

  /** Whether this node coordinates a slot, and has yet to fetch what it lacks. */
  private boolean isTakingOver(int slot) {
    ClusterState state = node.state();
    return state.self().equals(state.preferred(slot, state.replicas(slot)))
        && node.takeovers().stream().anyMatch(takeover -> takeover.isPending(slot));
  }

  @Override
  public boolean publishesHere(Key key, Entry ended) {
    // A tombstone may also be that of a deletion before the expiry, unless its row is regional. So
    // it counts only while this node fetches what its predecessor may have left unpublished.
    boolean mayBeMissed = !ended.isTombstone() || ended.hasLapsed() || isTakingOver(key.slot());
    return mayBeMissed && turns.publishesHere(key, ended) && !postponed.postpones(key, ended);
  }

  /**
   * Publishes the expiries that this node has taken over or postponed; called four times a second.
   */
  public void tick(KeyspaceNotifications notifications) {
    if (notifications.isListening()) {
      node.takeovers().forEach(TakeoverSync::tick);
    }
    long ofOthers = certainUpToMillis(node.regionProgress().longestReportedLagMillis());
    turns.tick(
        Math.max(
            Math.min(certainUpToMillis(), ofOthers), clock.millis() - PostponedExpiries.MAX_MILLIS),
        (key, ended) -> {
          if (!postponed.add(key, ended)) {
            notifications.ended(key, ended);
          }
        });
    postponed.tick(notifications::ended);
  }
}
