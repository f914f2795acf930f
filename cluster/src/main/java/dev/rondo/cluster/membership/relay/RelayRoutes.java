package dev.rondo.cluster.membership.relay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ClockMessages;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the live nodes that this node cannot reach directly, and chooses a third node to relay its
 * messages to each. Heartbeats spread through other members, so a dead link causes no suspicion.
 *
 * <p>A node whose replies are missing is probed, directly and through other members. A path
 * replaces the present one if it answers repeatedly while the present one stays silent. A node that
 * hangs answers on no path, and is left to the failure detector. Thread-safe.
 */
public final class RelayRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(RelayRoutes.class);

  /** The time between two calls of {@link #tick}. */
  public static final int TICK_MILLIS = 100;

  /** The silent ticks after which the present path is probed; one tick later, others too. */
  private static final int PROBE_TICKS = 2;

  /** Longer than TCP needs to repeat a lost packet, and as long as a failed node costs. */
  private static final int DEAD_TICKS = 5;

  /** One answer is not enough: a node that was paused answers on all paths, in any order. */
  private static final int ANSWERS_FOR_RELAY = 2;

  /** More, so that a link that fails again and again is avoided. */
  private static final int ANSWERS_FOR_RETURN = 10;

  private static final int RELAYS_PROBED = 3;
  private static final int PROBE_MILLIS = 1000;

  private final NodeId self;
  private final RelayingTransport paths;

  private final Requests requests;
  private final Timers timers;

  @GuardedBy("this")
  private final Map<NodeId, Watch> watches = new HashMap<>();

  /**
   * What is known of the paths to one node. A path is named by its first hop. Guarded by the lock
   * of the routes.
   */
  private static final class Watch {
    NodeId path;
    int silentTicks;

    /** For each other path, how many probes it has answered in a row. */
    final Map<NodeId, Integer> answers = new HashMap<>();

    Watch(NodeId path) {
      this.path = path;
    }
  }

  public RelayRoutes(NodeId self, RelayingTransport paths, Requests requests, Timers timers) {
    this.self = self;
    this.paths = paths;

    this.requests = requests;
    this.timers = timers;
  }

  /** Probes silent nodes, and changes paths. */
  public void tick(MembershipView view) {
    List<Runnable> actions = new ArrayList<>();
    synchronized (this) {
      paths.follow(view);
      watches
          .entrySet()
          .removeIf(each ->
              view.member(each.getKey()) == null
                  || (!each.getValue().path.equals(each.getKey())
                      && !paths.isRelayed(each.getKey())));
      for (Member member : view.members()) {
        if (!member.id().equals(self)) {
          check(member, view, actions);
        }
      }
    }
    actions.forEach(Runnable::run); // without the lock: failed requests continue on this thread
  }

  @GuardedBy("this")
  private void check(Member node, MembershipView view, List<Runnable> actions) {
    Watch watch = watches.computeIfAbsent(node.id(), Watch::new);
    RelayingTransport.Activity activity = paths.takeActivity(node);
    if (!view.isLive(node.id())) {
      watch.silentTicks = 0;
      watch.answers.clear();
      return;
    }
    boolean isSilent =
        switch (activity) {
          case ANSWERED -> false;
          case SENT -> true;
          case NONE -> watch.silentTicks > 0 || requests.awaitsReplyOf(node.id());
        };
    watch.silentTicks = isSilent ? watch.silentTicks + 1 : 0;
    if (!isSilent) {
      watch.answers.keySet().removeIf(path -> !path.equals(node.id()));
    }
    choosePath(node, watch, view, actions);
    for (Member hop : pathsToProbe(node, watch, view)) {
      actions.add(() -> probe(node, hop));
    }
  }

  private void choosePath(Member node, Watch watch, MembershipView view, List<Runnable> actions) {
    if (watch.silentTicks < DEAD_TICKS) {
      if (watch.answers.getOrDefault(node.id(), 0) >= ANSWERS_FOR_RETURN) {
        use(node, node, watch);
      }
      return;
    }
    for (Member hop : view.live()) {
      if (watch.answers.getOrDefault(hop.id(), 0) >= ANSWERS_FOR_RELAY) {
        if (watch.path.equals(node.id())) {
          // what waits in the connections must not arrive when the link works again
          actions.add(() -> paths.reset(node.busAddress()));
        }
        long lastId = use(node, hop, watch);
        actions.add(() -> requests.abandoned(node.id(), lastId));
        return;
      }
    }
  }

  /** Returns the id of the last request that may have taken the former path. */
  private long use(Member node, Member hop, Watch watch) {
    watch.path = hop.id();
    watch.silentTicks = 0;
    watch.answers.clear();
    boolean isDirect = hop.id().equals(node.id());
    paths.relay(node, isDirect ? null : hop);
    long lastId = requests.lastId();
    if (isDirect) {
      LOG.info("node {} at {} is reached directly again", node.id(), node.busAddress());

    } else {
      LOG.warn(
          "the link to node {} at {} has failed: node {} relays the messages",
          node.id(),
          node.busAddress(),
          hop.id());
    }
    return lastId;
  }

  private List<Member> pathsToProbe(Member node, Watch watch, MembershipView view) {
    List<Member> hops = new ArrayList<>();
    boolean isDirect = watch.path.equals(node.id());
    if (!isDirect || watch.silentTicks >= PROBE_TICKS) {
      hops.add(node);
    }
    Member present = view.member(watch.path);
    if (!isDirect && present != null && watch.silentTicks >= PROBE_TICKS) {
      hops.add(present);
    }
    if (watch.silentTicks > PROBE_TICKS) {
      List<Member> relays =
          view.live().stream()
              .filter(other -> !List.of(self, node.id(), watch.path).contains(other.id()))
              .toList();
      // other members get their turn if these do not reach the node either
      int first = (watch.silentTicks - PROBE_TICKS) / DEAD_TICKS * RELAYS_PROBED;
      for (int i = 0; i < Math.min(RELAYS_PROBED, relays.size()); i++) {
        hops.add(relays.get((first + i) % relays.size()));
      }
    }
    return hops;
  }

  /** On the connections for gossip, which a busy node answers, too. */
  private void probe(Member node, Member hop) {
    requests.send(
        node.id(),
        hop.busAddress(),
        ConnectionClass.GOSSIP,
        timers.deadlineIn(PROBE_MILLIS),
        id ->
            paths.wrap(
                node.id(), ConnectionClass.GOSSIP, new ClockMessages.Clock(id), PROBE_MILLIS),
        new ReplyCallback<>(
            Message.Reply.class,
            _ -> probed(node.id(), hop.id(), true),
            () -> probed(node.id(), hop.id(), false)));
  }

  private synchronized void probed(NodeId node, NodeId path, boolean isAnswered) {
    Watch watch = watches.get(node);
    if (watch == null) {
      return;
    }
    if (!isAnswered) {
      watch.answers.remove(path);
    } else if (path.equals(watch.path)) {
      watch.silentTicks = 0;
      watch.answers.keySet().removeIf(other -> !other.equals(node));
    } else {
      watch.answers.merge(path, 1, Integer::sum);
    }
  }
}
