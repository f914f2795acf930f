package dev.rondo.server.admin.clustermetadata;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.placement.ring.Topology;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.server.acl.SharedUsers;
import dev.rondo.server.admin.commands.ConfigSetListener;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.NetworkSettings;
import java.util.List;
import java.util.Objects;

/**
 * Keeps {@code requirepass} and {@code cluster-keep-together} equal on all members of a cluster.
 * The users and the ring carry them.
 */
public final class ClusterWideSettings implements ConfigSetListener {
  /** The maximum time that CONFIG SET waits for all nodes to have the new ring. */
  private static final int RING_CHANGE_MILLIS = 10_000;

  private static final int RING_CHECK_MILLIS = 20;

  /** After this time, gossip has brought a ring to all nodes. */
  private static final int GOSSIP_MILLIS = 1_000;

  private final Config config;
  private final Node node;
  private final Scheduler scheduler;

  private final SharedUsers users;

  public ClusterWideSettings(Config config, Node node, SharedUsers users, Scheduler scheduler) {

    this.config = config;
    this.node = node;
    this.scheduler = scheduler;

    this.users = users;
    config.onChange(ClusterSettings.KEEP_TOGETHER, this::keepTogether);
  }

  /** To be called a few times a second. */
  public void tick() {
    followRing();
  }

  @Override
  public void changed(List<Config.Change> changes, Runnable done) {
    Runnable ringToo =
        changes.stream().anyMatch(change -> change.isOf(ClusterSettings.KEEP_TOGETHER))
            ? () -> awaitRing(RING_CHANGE_MILLIS / RING_CHECK_MILLIS, done)
            : done;
    if (changes.stream().anyMatch(change -> change.isOf(NetworkSettings.REQUIREPASS))) {
      users.sharePassword(ringToo);
    } else {
      ringToo.run();
    }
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
