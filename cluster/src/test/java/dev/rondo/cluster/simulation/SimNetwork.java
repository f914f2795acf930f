package dev.rondo.cluster.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Contact;
import dev.rondo.cluster.transport.Inbox;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.Transport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network. Messages between two nodes keep their order only within one connection:
 * there is one for each class, and for DATA one for each event loop. A cut loses the messages in
 * flight and all later ones. Nodes do not notice a cut, but they notice {@link #breakConnections}.
 */
public final class SimNetwork {
  /** A direction from one node to another. */
  private record Link(NodeId from, NodeId to) implements Comparable<Link> {
    @Override
    public int compareTo(Link other) {
      int order = from.compareTo(other.from);
      return order != 0 ? order : to.compareTo(other.to);
    }
  }

  /** One ordered stream of a direction. */
  private record Stream(ConnectionClass connectionClass, int loop) {}

  /** What is kept of a direction. */
  private static final class Wire {
    final String name;
    final Map<Stream, Long> lastArrivalNanos = new HashMap<>();
    final Map<ConnectionClass, Map<Class<?>, String>> labels = new EnumMap<>(ConnectionClass.class);
    @Nullable LinkQuality quality;

    Wire(Link link) {
      this.name = link.from() + " -> " + link.to();
    }

    String label(ConnectionClass connectionClass, Message message) {
      return labels
          .computeIfAbsent(connectionClass, first -> new HashMap<>())
          .computeIfAbsent(
              message.getClass(),
              type -> name + " " + connectionClass + " " + type.getSimpleName());
    }
  }

  /** Sees each message that is sent. */
  @FunctionalInterface
  public interface Tap {
    void sent(SimNode from, NodeAddress to, ConnectionClass connectionClass, Message message);
  }

  private final Simulation simulation;
  private final RandomGenerator random;
  private final UnaryOperator<Message> codec;
  private final Map<NodeId, SimNode> nodes = new TreeMap<>();
  private final Map<NodeAddress, SimNode> byAddress = new HashMap<>();
  private final TreeSet<Link> cuts = new TreeSet<>();
  private final TreeSet<Link> open = new TreeSet<>();
  private final Map<Link, Wire> wires = new HashMap<>();

  /** Cut off from nodes that are added later, too. */
  private final List<SimNode> isolated = new ArrayList<>();

  private final List<Tap> taps = new ArrayList<>();
  private LinkQuality quality = LinkQuality.PERFECT;

  /**
   * @param codec makes of a message that is sent the one that arrives: encodes it and decodes it
   */
  public SimNetwork(Simulation simulation, UnaryOperator<Message> codec) {
    this.simulation = simulation;
    this.random = simulation.newRandom();
    this.codec = codec;
  }

  /** Adds a node that is yet to be started. */
  public SimNode addNode(NodeId id, NodeAddress address) {
    SimNode node = new SimNode(simulation, this, id, address);
    if (nodes.putIfAbsent(id, node) != null || byAddress.putIfAbsent(address, node) != null) {
      throw new IllegalArgumentException("there is a node " + id + " or one at " + address);
    }
    isolated.forEach(other -> cut(node, other));
    return node;
  }

  public void addTap(Tap tap) {
    taps.add(tap);
  }

  /** Sets the quality of all links that have none of their own. */
  public void setQuality(LinkQuality newQuality) {
    quality = newQuality;
  }

  /** Sets the quality of one direction. */
  public void setQuality(SimNode from, SimNode to, LinkQuality newQuality) {
    wire(new Link(from.id(), to.id())).quality = newQuality;
  }

  /** Nothing that one node sends reaches the other any more. */
  public void cutOneWay(SimNode from, SimNode to) {
    simulation.trace("cut " + from.id() + " -> " + to.id(), 0);
    cuts.add(new Link(from.id(), to.id()));
  }

  /** Nothing passes between the two any more. */
  public void cut(SimNode one, SimNode other) {
    cutOneWay(one, other);
    cutOneWay(other, one);
  }

  /** Nothing passes between the nodes of one group and all others any more. */
  public void isolate(List<SimNode> group) {
    isolated.addAll(group);
    for (SimNode other : nodes.values()) {
      if (!group.contains(other)) {
        group.forEach(node -> cut(node, other));
      }
    }
  }

  /** Ends all cuts. */
  public void heal() {
    simulation.trace("heal", cuts.size());
    cuts.clear();
    isolated.clear();
  }

  /** Breaks what is connected between two nodes; both notice, as far as they run. */
  public void breakConnections(SimNode one, SimNode other) {
    breakConnection(new Link(one.id(), other.id()));
    breakConnection(new Link(other.id(), one.id()));
  }

  /** Breaks all connections of a node. */
  public void breakConnectionsOf(SimNode node) {
    for (Link link : List.copyOf(open)) {
      if (link.from().equals(node.id()) || link.to().equals(node.id())) {
        breakConnection(link);
      }
    }
  }

  private void breakConnection(Link link) {
    if (!open.remove(link)) {
      return;
    }
    SimNode from = node(link.from());
    SimNode to = node(link.to());
    if (cuts.contains(new Link(link.to(), link.from()))) {
      return; // the notice of the broken connection does not get through
    }
    simulation.after(
        delayNanos(link),
        "disconnected " + link.from() + " -> " + link.to(),
        () -> from.withInbox(inbox -> inbox.disconnected(to.id(), to.address())));
  }

  Transport transportOf(SimNode from) {
    return new Transport() {
      @Override
      public boolean send(NodeAddress address, ConnectionClass connectionClass, Message message) {
        taps.forEach(tap -> tap.sent(from, address, connectionClass, message));
        SimNode to = byAddress.get(address);
        if (to == null || !from.isRunning()) {
          return false;
        }
        if (!to.isRunning()) {
          // as far as the sender knows its connection lasts, if the machine vanished
          return open.contains(new Link(from.id(), to.id()));
        }
        int loop = connectionClass == ConnectionClass.DATA ? from.loop() : 0;
        transmit(from, to, new Stream(connectionClass, loop), message);
        return true;
      }

      @Override
      public @Nullable Contact contact(NodeAddress address) {
        SimNode to = byAddress.get(address);
        return to != null
                && to.isRunning()
                && !cuts.contains(new Link(from.id(), to.id()))
                && !cuts.contains(new Link(to.id(), from.id()))
            ? Contact.with(to.id())
            : null;
      }

      @Override
      public void reset(NodeAddress address) {
        // what is on its way comes late or never here as it is
      }

      @Override
      public void forget(NodeAddress address) {
        SimNode to = byAddress.get(address);
        if (to != null) {
          open.remove(new Link(from.id(), to.id()));
        }
      }
    };
  }

  private void transmit(SimNode from, SimNode to, Stream stream, Message message) {
    Link link = new Link(from.id(), to.id());
    LinkQuality of = quality(link);
    if (cuts.contains(link) || random.nextDouble() < of.loss()) {
      simulation.trace(
          "lost " + wire(link).label(stream.connectionClass(), message), contents(message));
      return;
    }
    deliver(link, stream, message);
    if (random.nextDouble() < of.duplication()) {
      deliver(link, stream, message);
    }
  }

  private void deliver(Link link, Stream stream, Message message) {
    Message arriving = codec.apply(message);
    Map<Stream, Long> last = wire(link).lastArrivalNanos;
    long at = Math.max(last.getOrDefault(stream, 0L) + 1, simulation.nowNanos() + delayNanos(link));
    last.put(stream, at);
    String label = wire(link).label(stream.connectionClass(), message);
    int life = node(link.to()).life();
    simulation.after(
        at - simulation.nowNanos(), label, () -> arrive(link, stream, arriving, label, life));
  }

  private void arrive(Link link, Stream stream, Message message, String label, int life) {
    SimNode from = node(link.from());
    SimNode to = node(link.to());
    if (cuts.contains(link) || !to.isRunning() || to.life() != life) {
      return;
    }
    simulation.trace(label, contents(message));
    open.add(link);
    int fromLife = from.life();
    Inbox.ReplyTo replyTo =
        reply -> {
          if (from.isRunning() && from.life() == fromLife && to.isRunning()) {
            taps.forEach(tap -> tap.sent(to, from.address(), stream.connectionClass(), reply));
            transmit(to, from, stream, reply);
          }
        };
    to.onLoop(
        stream.loop(), () -> to.withInbox(inbox -> inbox.receive(from.id(), message, replyTo)));
  }

  private long delayNanos(Link link) {
    LinkQuality of = quality(link);
    return random.nextLong(of.minDelay().toNanos(), of.maxDelay().toNanos() + 1);
  }

  private LinkQuality quality(Link link) {
    LinkQuality own = wire(link).quality;
    return own == null ? quality : own;
  }

  private Wire wire(Link link) {
    return wires.computeIfAbsent(link, Wire::new);
  }

  /** A number that distinguishes messages in the trace, if their bytes are available. */
  private static long contents(Message message) {
    return message instanceof Message.Gossip gossip ? Arrays.hashCode(gossip.packet()) : 0;
  }

  private SimNode node(NodeId id) {
    SimNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalStateException("no node " + id);
    }
    return node;
  }
}
