package dev.rondo.cluster.membership.relay;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Contact;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends each message on the path that {@link RelayRoutes} has chosen for its node, and records for
 * that class which nodes answer. Thread-safe.
 */
public final class RelayingTransport implements Transport {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** How long a relay keeps a request that names no timeout; merging a large entry takes long. */
  private static final int LONG_MILLIS = 10 * 60 * 1000;

  /** What happened on the path to a node during some time. */
  enum Activity {
    NONE,
    /** A request was sent, and no reply came. */
    SENT,
    ANSWERED
  }

  private static final class Path {
    final NodeId node;
    final NodeAddress address;
    volatile @Nullable Member relay;

    /** Stays when the direct link is used again, because relayed requests may still be open. */
    volatile @Nullable NodeId lastRelay;

    final AtomicLong lastRelayedId = new AtomicLong();
    volatile boolean hasSent;
    volatile boolean wasAnswered;

    Path(Member member) {
      this.node = member.id();
      this.address = member.busAddress();
    }

    NodeId firstHop() {
      Member now = relay;
      return now == null ? node : now.id();
    }
  }

  private final NodeId self;
  private final Transport direct;
  private final LongSupplier nanoClock;
  private final Map<NodeId, Path> byNode = new ConcurrentHashMap<>();
  private final Map<NodeAddress, Path> byAddress = new ConcurrentHashMap<>();

  public RelayingTransport(NodeId self, Transport direct, LongSupplier nanoClock) {
    this.self = self;
    this.direct = direct;
    this.nanoClock = nanoClock;
  }

  @Override
  public boolean send(
      NodeAddress to,
      @Nullable NodeId addressee,
      ConnectionClass connectionClass,
      Message message) {
    // no message passes two relays, and a Relay names its last node itself
    if (message instanceof RelayMessages.Relay) {
      return direct.send(to, connectionClass, message);
    }
    // gossip has no addressee, and spreads through other members by itself
    Path path = byAddress.get(to);
    if (path == null || !path.node.equals(addressee)) {
      return direct.send(to, addressee, connectionClass, message);
    }
    if (!path.hasSent && message instanceof Message.Request) {
      path.hasSent = true;
    }
    Member relay = path.relay;
    if (relay != null && message instanceof Message.Request request) {
      path.lastRelayedId.accumulateAndGet(request.id(), Math::max);
    }
    return relay == null
        ? direct.send(to, addressee, connectionClass, message)
        : direct.send(
            relay.busAddress(),
            connectionClass,
            wrap(path.node, connectionClass, message, LONG_MILLIS));
  }

  /**
   * A message of this node for a relay.
   *
   * @param timeoutMillis how long the relay waits for the reply, unless the message names that
   */
  RelayMessages.Relay wrap(
      NodeId to, ConnectionClass connectionClass, Message message, int timeoutMillis) {
    long id =
        message instanceof Message.Request request ? request.id() : RelayMessages.Relay.NO_REQUEST;
    return message instanceof Message.Timed timed
        ? new RelayMessages.Relay(
            id, self, to, connectionClass, timed.sentMillis(), timed.timeoutMillis(), message)
        : new RelayMessages.Relay(
            id,
            self,
            to,
            connectionClass,
            nanoClock.getAsLong() / NANOS_PER_MILLI,
            timeoutMillis,
            message);
  }

  /** A reply of a node has arrived; it counts if its last hop is that of the path in use. */
  public void answered(NodeId node, NodeId hop) {
    Path path = byNode.get(node);
    if (path != null && !path.wasAnswered && hop.equals(path.firstHop())) {
      path.wasAnswered = true;
    }
  }

  /**
   * Adds paths for new members, and removes those of members that left or changed their address.
   */
  void follow(MembershipView view) {
    for (Path path : List.copyOf(byNode.values())) {
      Member member = view.member(path.node);
      if (member == null || member.hasLeft() || !member.busAddress().equals(path.address)) {
        byNode.remove(path.node);
        byAddress.remove(path.address, path);
      }
    }
    for (Member member : view.live()) { // a node that is down may have passed its address on
      byAddress.put(
          member.busAddress(), byNode.computeIfAbsent(member.id(), _ -> new Path(member)));
    }
  }

  /** What has happened since the last call. */
  Activity takeActivity(Member member) {
    Path path = byNode.get(member.id());
    if (path == null) {
      return Activity.NONE;
    }
    Activity activity =
        path.wasAnswered ? Activity.ANSWERED : path.hasSent ? Activity.SENT : Activity.NONE;
    path.hasSent = false;
    path.wasAnswered = false;
    return activity;
  }

  /** Sends a member's messages through a relay from now on; null for none. */
  void relay(Member member, @Nullable Member relay) {
    Path path = byNode.get(member.id());
    if (path != null) {
      if (relay != null) {
        path.lastRelay = relay.id();
      }
      path.relay = relay;
    }
  }

  /** Passes each node whose last relay this is, with the id of the last relayed request. */
  public void forEachRelayedBy(NodeId relay, ObjLongConsumer<NodeId> action) {
    for (Path path : byNode.values()) {
      if (relay.equals(path.lastRelay)) {
        action.accept(path.node, path.lastRelayedId.get());
      }
    }
  }

  /** Whether a member's messages are relayed. */
  boolean isRelayed(NodeId node) {
    Path path = byNode.get(node);
    return path != null && path.relay != null;
  }

  @Override
  public void connect(NodeAddress node) {
    direct.connect(node);
  }

  @Override
  public @Nullable Contact contact(NodeAddress address) {
    return direct.contact(address);
  }

  @Override
  public void reset(NodeAddress node) {
    direct.reset(node);
  }

  @Override
  public List<NodeAddress> machinesOf(NodeAddress name) {
    return direct.machinesOf(name);
  }

  @Override
  public void forget(NodeAddress node) {
    direct.forget(node);
  }
}
