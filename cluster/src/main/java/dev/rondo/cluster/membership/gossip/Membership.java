package dev.rondo.cluster.membership.gossip;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.membership.gossip.GossipPacket.State;
import dev.rondo.cluster.membership.gossip.Gossiper.Outgoing;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.Transport;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the cluster's membership. Thread-safe; {@link #view} takes no lock. The
 * transport, the listeners and the shared state are called without locks.
 *
 * <p>A node that starts again must have a higher incarnation than before; see {@link
 * Member#incarnation}.
 */
public final class Membership {
  private static final Logger log = LoggerFactory.getLogger(Membership.class);

  private final MembershipConfig config;
  private final Transport transport;
  private final Scheduler scheduler;
  private final LongSupplier nanoClock;
  private final RandomGenerator random;
  private final SharedState shared;
  private final ListenerQueue listeners = new ListenerQueue();

  private final Object lock = new Object();

  /** Guarded by {@link #lock}. Its events are lambdas, which Error Prone cannot check. */
  private final Gossiper gossiper;

  @GuardedBy("lock")
  private boolean started;

  @GuardedBy("lock")
  private boolean stopped;

  @GuardedBy("lock")
  private Scheduler.@Nullable Timer timer;

  private volatile MembershipView view;

  /**
   * @param self this node, with its first incarnation and state
   * @param seeds addresses of other nodes; may include this node
   * @param nanoClock never goes back; its origin does not matter
   * @param random used only here, under a lock
   * @param shared the value that gossip also spreads
   */
  public Membership(
      MembershipConfig config,
      Member self,
      List<NodeAddress> seeds,
      Transport transport,
      Scheduler scheduler,
      LongSupplier nanoClock,
      RandomGenerator random,
      SharedState shared) {
    this.config = config;
    this.transport = transport;
    this.scheduler = scheduler;
    this.nanoClock = nanoClock;
    this.random = random;
    this.shared = shared;
    seeds.forEach(transport::machinesOf); // the first lookup may block, which gossip must not
    this.gossiper =
        new Gossiper(
            config,
            self,
            () -> withMachines(seeds, transport),
            random,
            shared::clusterVersion,
            nanoClock.getAsLong());
    this.view = gossiper.view();
  }

  private static List<NodeAddress> withMachines(List<NodeAddress> seeds, Transport transport) {
    return Stream.concat(
            seeds.stream(), seeds.stream().flatMap(seed -> transport.machinesOf(seed).stream()))
        .distinct()
        .toList();
  }

  /** Starts to gossip, at a random moment within one interval. */
  public void start() {
    synchronized (lock) {
      if (started) {
        throw new IllegalStateException("started twice");
      }
      started = true;
      timer = scheduler.schedule(random.nextInt(config.intervalMillis()), this::tick);
    }
  }

  /** Stops gossiping. Other members will suspect this node unless it is LEFT. */
  public void stop() {
    synchronized (lock) {
      stopped = true;
      if (timer != null) {
        timer.cancel();
      }
    }
  }

  private void tick() {
    try {
      SharedState.Value state = shared.current();
      act(() -> gossiper.tick(nanoClock.getAsLong(), state));
    } finally {
      synchronized (lock) {
        if (!stopped) {
          timer = scheduler.schedule(config.intervalMillis(), this::tick);
        }
      }
    }
  }

  /** A packet of gossip came from another node. */
  public void receive(NodeId from, Message.Gossip gossip) {
    GossipPacket packet;
    try {
      packet = PacketCodec.decode(gossip.packet());
    } catch (MalformedMessageException e) {
      log.warn("refused gossip of node {}: {}", from, e.getMessage());
      return;
    }
    SharedState.Value state = shared.current();
    act(() -> gossiper.receive(from, packet, nanoClock.getAsLong(), state));
    if (packet instanceof State offered && !refuses(from)) {
      shared.fileThread().execute(() -> offer(from, offered.value()));
    }
  }

  private void offer(NodeId from, SharedState.Value offered) {
    shared.offer(offered);
    SharedState.Value kept = shared.current();
    if (offered.isNewerThan(kept.epoch(), kept.tieBreak())) {
      act(() -> gossiper.declined(from, kept, nanoClock.getAsLong()));
    }
  }

  /** A connection to a node broke: the node is suspected at once. */
  public void disconnected(NodeId node) {
    act(() -> gossiper.disconnected(node, nanoClock.getAsLong()));
  }

  /** Changes this node's state, and notifies some other members at once. */
  public void setState(MemberState state) {
    act(() -> gossiper.setState(state, nanoClock.getAsLong()));
  }

  /** Changes this node's {@link Member#sentinelPort}, and notifies some other members at once. */
  public void setSentinelPort(int port) {
    act(() -> gossiper.setSentinelPort(port, nanoClock.getAsLong()));
  }

  /** Changes this node's {@link Member#directPort}, and notifies some other members at once. */
  public void setDirectPort(int port) {
    act(() -> gossiper.setDirectPort(port, nanoClock.getAsLong()));
  }

  /** Changes this node's {@link Member#isFull}, and notifies some other members at once. */
  public void setFull(boolean isFull) {
    act(() -> gossiper.setFull(isFull, nanoClock.getAsLong()));
  }

  /**
   * Declares that another member has left permanently. If it returns nevertheless, it learns of
   * that and refutes it with a higher incarnation.
   */
  public void declareLeft(NodeId node) {
    act(() -> gossiper.declareLeft(node, nanoClock.getAsLong()));
  }

  /** Changes this node's share and delay, and notifies some other members at once. */
  public void setShare(LeaseShare share, int delayMillis) {
    act(() -> gossiper.setShare(share, delayMillis, nanoClock.getAsLong()));
  }

  /** Sets this node's {@link Member#claim}. */
  public void setClaim(LeaseClaim claim) {
    act(() -> gossiper.setClaim(claim, nanoClock.getAsLong()));
  }

  /** Changes this node's cluster, and with it which nodes are members. */
  public void setAffiliation(Affiliation affiliation) {
    act(() -> gossiper.setAffiliation(affiliation, nanoClock.getAsLong()));
  }

  /** Whether a node is a member, or was one until it left. Takes no lock for a member. */
  public boolean knows(NodeId node) {
    if (view.member(node) != null) {
      return true;
    }
    synchronized (lock) {
      return gossiper.knows(node);
    }
  }

  /** The cluster as this node sees it now. Takes no lock. */
  public MembershipView view() {
    return view;
  }

  /** Where another process with this node's id runs, which began first; null if none is known. */
  public @Nullable NodeAddress olderTwin() {
    return gossiper.olderTwin();
  }

  /** Whether only members of other data centres had the suspicion that this node refuted last. */
  public boolean wasSuspectedFromAfar() {
    return gossiper.wasSuspectedFromAfar();
  }

  /** Whether a node is too old, see {@link OutdatedNodes}. Takes no lock. */
  public boolean refuses(NodeId node) {
    return gossiper.refuses(node);
  }

  /** Adds a listener for all later changes. */
  public void addListener(MembershipListener listener) {
    listeners.add(listener);
  }

  private void act(Supplier<List<Outgoing>> event) {
    List<Outgoing> out;
    synchronized (lock) {
      if (stopped) {
        return;
      }
      out = event.get();
      MembershipView before = view;
      MembershipView after = gossiper.view();
      if (before != after) {
        view = after;
        listeners.enqueue(before, after);
      }
    }
    for (Outgoing packet : out) {
      // a packet that cannot be sent counts as lost, and the next round repeats its contents
      var _ =
          transport.send(
              packet.to(),
              ConnectionClass.GOSSIP,
              new Message.Gossip(PacketCodec.encode(packet.packet())));
    }
    listeners.deliver();
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(Message.Gossip.class, (from, gossip, _) -> receive(from, gossip));
  }
}
