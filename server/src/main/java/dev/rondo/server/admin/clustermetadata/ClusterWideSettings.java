package dev.rondo.server.admin.clustermetadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.placement.ring.Topology;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.server.acl.SharedUsers;
import dev.rondo.server.admin.commands.ConfigSetListener;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.Setting;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@code requirepass}, {@code cluster-keep-together} and {@code notify-keyspace-events} equal
 * on all members of a cluster.
 */
public final class ClusterWideSettings implements ConfigSetListener {
  /** The maximum time that CONFIG SET waits for all nodes to have the new ring. */
  private static final int RING_CHANGE_MILLIS = 10_000;

  private static final int RING_CHECK_MILLIS = 20;

  /** After this time, gossip has brought a ring to all nodes. */
  private static final int GOSSIP_MILLIS = 1_000;

  private static final String EVENTS = MonitoringSettings.NOTIFY_KEYSPACE_EVENTS.name();

  private final Config config;
  private final Node node;
  private final Scheduler scheduler;
  private final Metadata metadata;
  private final Exchange exchange;
  private final SharedUsers users;

  @GuardedBy("this")
  private @Nullable Item appliedEvents;

  public ClusterWideSettings(
      Config config,
      Node node,
      Metadata metadata,
      Exchange exchange,
      SharedUsers users,
      Scheduler scheduler) {
    this.config = config;
    this.node = node;
    this.scheduler = scheduler;
    this.metadata = metadata;
    this.exchange = exchange;
    this.users = users;
    config.onChange(ClusterSettings.KEEP_TOGETHER, this::keepTogether);
  }

  /** Call this after the shared settings have started, so that CONFIG SET is applied after them. */
  public void start() {
    metadata.afterMerge(this::followEvents);
  }

  /** A client sets it on its own node, but expects events for all keys. */
  private void shareEvents(String value, Runnable done) {
    metadata.put(Namespace.TRANSIENT_SETTINGS, EVENTS, value);
    followEvents();
    exchange.show(metadata.items().only(Namespace.TRANSIENT_SETTINGS::equals), done);
  }

  private synchronized void followEvents() {
    Item item = metadata.item(Namespace.TRANSIENT_SETTINGS, EVENTS);
    if (item != null && item.text() != null && !item.equals(appliedEvents)) {
      appliedEvents = item;
      config.set(EVENTS, item.text());
    }
  }

  /** To be called a few times a second. */
  public void tick() {
    followRing();
  }

  @Override
  public void changed(List<Config.Change> changes, Runnable done) {
    if (valueOf(NetworkSettings.REQUIREPASS, changes).isPresent()) {
      users.sharePassword(() -> shareOthers(changes, done));
    } else {
      shareOthers(changes, done);
    }
  }

  private void shareOthers(List<Config.Change> changes, Runnable done) {
    Runnable ringToo =
        valueOf(ClusterSettings.KEEP_TOGETHER, changes).isPresent()
            ? () -> awaitRing(RING_CHANGE_MILLIS / RING_CHECK_MILLIS, done)
            : done;
    valueOf(MonitoringSettings.NOTIFY_KEYSPACE_EVENTS, changes)
        .ifPresentOrElse(value -> shareEvents(value, ringToo), ringToo);
  }

  private static Optional<String> valueOf(Setting<?> setting, List<Config.Change> changes) {
    return changes.stream()
        .filter(change -> change.isOf(setting))
        .map(Config.Change::value)
        .findFirst();
  }

  /** Begins to change the ring as the setting says. */
  private void keepTogether(boolean together) {
    try {
      node.admin().keepTogether(together);
    } catch (PlanRefusedException refused) {
      throw ConfigException.rejected(
          ClusterSettings.KEEP_TOGETHER.name(), Objects.toString(refused.getMessage()));
    }
  }

  /** Waits until the ring does not change any more, and all nodes know that. */
  private void awaitRing(int checksLeft, Runnable done) {
    Topology topology = node.topology();
    boolean isDone = topology == null || topology.plan() == null || checksLeft == 0;
    var _ =
        isDone
            ? scheduler.schedule(GOSSIP_MILLIS, done)
            : scheduler.schedule(RING_CHECK_MILLIS, () -> awaitRing(checksLeft - 1, done));
  }

  /** Lets this node's setting follow the ring, which another node may have changed. */
  private void followRing() {
    synchronized (config) { // otherwise this could undo a CONFIG SET that has just begun
      Topology topology = node.topology();
      Boolean together = topology == null ? null : topology.target().keepsTogether();
      if (together != null && !together.equals(config.get(ClusterSettings.KEEP_TOGETHER))) {
        config.set(ClusterSettings.KEEP_TOGETHER.name(), together ? "yes" : "no");
      }
    }
  }
}
