package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a cluster's first ring. A seed that reaches no majority of its seeds may have lost its
 * disk while the cluster runs on without it. So it waits for that majority, unless it is told not
 * to; see {@code cluster/RING.md}. For one thread at a time.
 */
public final class Bootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

  /** The ticks after which a seed that is not a member is logged: a few seconds. */
  private static final int TICKS_UNTIL_LOGGED = 20;

  private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * What the first ring is made with.
   *
   * @param replicas the replication factor
   * @param needsMajority whether to wait for a majority of the seeds without a time limit
   * @param delayNanos how long to wait for all seeds, multiplied by this node's position among the
   *     ids, so that the lowest one acts first
   */
  public record Settings(int replicas, boolean needsMajority, long delayNanos) {}

  private final NodeId self;
  private final Settings settings;
  private final Seeds seeds;
  private final RingHolder rings;
  private final Plans plans;
  private final Supplier<MembershipView> views;
  private final LongSupplier wallMillis;

  private int strangerTicks;

  // Both are counted from the node's start.
  private long allowedSinceNanos;
  private long nextReminderNanos;

  public Bootstrap(
      NodeId self,
      Settings settings,
      Seeds seeds,
      RingHolder rings,
      Plans plans,
      Supplier<MembershipView> views,
      LongSupplier wallMillis) {
    this.self = self;
    this.settings = settings;
    this.seeds = seeds;
    this.rings = rings;
    this.plans = plans;
    this.views = views;
    this.wallMillis = wallMillis;
  }

  /** Does the next step if it is possible; called regularly. */
  public void tick(MembershipView view, long ageNanos) {
    String stranger = ageNanos >= settings.delayNanos() ? seeds.stranger(view) : null;
    strangerTicks = stranger == null ? 0 : strangerTicks + 1;
    if (strangerTicks == TICKS_UNTIL_LOGGED) {
      LOG.error(stranger);
    }
    Topology topology = rings.topology();
    if (topology == null && stranger == null) { // a ring without it could split the nodes in two
      bootstrap(view, ageNanos);
    } else if (topology != null && topology.identity().isProvisional()) {
      confirm(view, topology, ageNanos);
    }
  }

  private void bootstrap(MembershipView view, long ageNanos) {
    // a node that has a ring here was removed from it, and its cluster is not in sight
    List<Member> live =
        view.live().stream().filter(member -> member.affiliation().cluster() == null).toList();
    boolean hasMajority =
        seeds.haveMajority(view, live.stream().map(Member::id).toList()::contains);
    String obstacle = obstacle(view, hasMajority);
    if (obstacle != null) {
      allowedSinceNanos = ageNanos; // the other seeds are probably late, too
      if (ageNanos >= settings.delayNanos()) {
        remind("this node has no ring and serves no keys. " + obstacle, view, ageNanos);
      }
      return;
    }
    long rank = live.indexOf(view.self());
    boolean isComplete = rank == 0 && live.size() >= seeds.size();
    boolean hasWaited = ageNanos - allowedSinceNanos >= settings.delayNanos() * (rank + 1);
    if (rank >= 0 && (isComplete || hasWaited)) {
      List<RingNode> nodes = live.stream().map(RingKeeper::ringNode).toList();
      long nowMillis = Math.max(1, wallMillis.getAsLong());
      Ring ring =
          new TokenAllocator(self)
              .create(nodes, settings.replicas())
              .with(new ClusterIdentity(self, view.lowestVersion(), nowMillis, false));
      // a starved node needs seconds for the tokens, and another seed may have acted meanwhile
      if (rings.topology() != null || hasMemberOfARing(views.get())) {
        return;
      }
      LOG.info("founding a ring of {} nodes: the cluster's id is {}", live.size(), self);
      rings.propose(ring);
      nextReminderNanos = 0;
    }
  }

  /** Why this node must not bootstrap a cluster; null if it may. */
  private @Nullable String obstacle(MembershipView view, boolean hasMajority) {
    if (hasMemberOfARing(view)) {
      return "It waits for the ring of another member";
    }
    if (!seeds.hasSelf()) {
      return "No seed has sent one, and it founds none until it reaches itself at the address of a seed";
    }
    return settings.needsMajority() && !hasMajority
        ? "No seed has sent one, and it bootstraps a cluster only with %d of its %d seeds (cluster-bootstrap-quorum)"
            .formatted(seeds.size() / 2 + 1, seeds.size())
        : null;
  }

  private static boolean hasMemberOfARing(MembershipView view) {
    return view.live().stream().anyMatch(member -> member.state() != MemberState.JOINING);
  }

  /**
   * Confirms a provisional cluster, which an earlier release bootstrapped without a majority of its
   * seeds. Seeds count when they are in the ring, because those of another cluster may be live
   * members, too. The founder's seeds decide: a node that joined later may name only the founder.
   */
  private void confirm(MembershipView view, Topology topology, long ageNanos) {
    Ring ring = topology.ring();
    NodeId founder = ring.identity().founder();
    boolean decides =
        ring.contains(founder) ? founder.equals(self) : RingKeeper.isKeeper(view, topology);
    if (decides && (!settings.needsMajority() || seeds.haveMajority(view, ring::contains))) {
      plans.changeIdentity(view, ClusterIdentity::confirmed);
    } else {
      remind(
          "this cluster is provisional and serves no keys: it was bootstrapped without a majority of its seeds, which may belong to an older cluster. Start those seeds, or run rondo merge",
          view,
          ageNanos);
    }
  }

  private void remind(String text, MembershipView view, long ageNanos) {
    if (ageNanos >= nextReminderNanos) {
      nextReminderNanos = ageNanos + REMINDER_NANOS;
      LOG.warn("{}. Seeds that do not resolve or answer: {}", text, seeds.silent(view));
    }
  }
}
