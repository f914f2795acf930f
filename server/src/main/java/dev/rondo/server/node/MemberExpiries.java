package dev.rondo.server.node;

import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.keyspace.events.ClusterExpiryPublisher;
import dev.rondo.server.keyspace.events.ExpiryPublisher;
import dev.rondo.server.keyspace.events.PostponedExpiries;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Decides which expiries a member of a cluster publishes, and when. */
final class MemberExpiries implements ExpiryPublisher {
  /** Where clients write at the levels of the whole cluster, a shorter lag delays no event. */
  private static final long HEALTHY_LAG_MILLIS = 2000;

  private static final int SHARE_OF_HEAP = 16;

  private final ClusterExpiryPublisher turns;
  private final PostponedExpiries postponed;

  MemberExpiries(Node node, Replica replica, Config config, InstantSource clock) {
    this.turns = new ClusterExpiryPublisher(node.state(), clock);
    this.postponed =
        new PostponedExpiries(
            () -> certainUpToMillis(node, config, clock),
            (key, done) -> replica.stored(key, false, done),
            clock,
            Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);
  }

  private static long certainUpToMillis(Node node, Config config, InstantSource clock) {
    boolean writesLocally =
        config.get(StorageSettings.CONSISTENCY_WRITE).isLocal()
            || Stream.of(StorageSettings.CONSISTENCY_PATTERN, StorageSettings.CONSISTENCY_USER)
                .flatMap(rules -> config.get(rules).stream())
                .map(rule -> rule.choice().write())
                .anyMatch(level -> level != null && level.isLocal());
    return node.regionProgress().lags().stream()
        .filter(lag -> writesLocally || lag.exceeds(HEALTHY_LAG_MILLIS))
        .mapToLong(lag -> lag.isKnown() ? clock.millis() - lag.millis() : 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public boolean publishesHere(Key key, Entry ended) {
    return turns.publishesHere(key, ended) && !postponed.postpones(key, ended);
  }

  /**
   * Publishes the expiries that this node has taken over or postponed; called several times a
   * second.
   */
  void tick(BiConsumer<Key, Entry> publish) {
    turns.tick(
        (key, ended) -> {
          if (!postponed.postpones(key, ended)) {
            publish.accept(key, ended);
          }
        });
    postponed.tick(publish);
  }
}
