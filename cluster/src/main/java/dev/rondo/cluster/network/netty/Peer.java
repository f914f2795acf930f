package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.NodeAddress;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * The connections to one address: for DATA one on each event loop, for each other class one. GOSSIP
 * has its own event loop. Thread-safe.
 */
final class Peer {
  private final List<Link> data = new ArrayList<>();
  private final Link gossip;
  private final Link bulk;

  Peer(NodeAddress address, List<EventLoop> loops, EventLoop gossipLoop, Link.Shared shared) {
    long maxUnsentBytes = shared.context().limits().maxUnsentBytes();
    for (EventLoop loop : loops) {
      data.add(
          new Link(address, ConnectionClass.DATA, loop, shared, maxUnsentBytes / loops.size()));
    }
    gossip = new Link(address, ConnectionClass.GOSSIP, gossipLoop, shared, maxUnsentBytes);
    EventLoop bulkLoop = loops.get(Math.floorMod(address.hashCode(), loops.size()));
    bulk = new Link(address, ConnectionClass.BULK, bulkLoop, shared, maxUnsentBytes);
  }

  Link link(ConnectionClass connectionClass) {
    return switch (connectionClass) {
      case DATA -> dataLink();
      case GOSSIP -> gossip;
      case BULK -> bulk;
    };
  }

  /**
   * The connection of this event loop. Any other thread always uses the same one, so that its
   * messages stay in order.
   */
  private Link dataLink() {
    for (Link link : data) {
      if (link.loop().inEventLoop()) {
        return link;
      }
    }
    return data.get((int) (Thread.currentThread().threadId() % data.size()));
  }

  List<Link> dataLinks() {
    return List.copyOf(data);
  }

  List<Link> links() {
    List<Link> all = new ArrayList<>(data);
    all.add(gossip);
    all.add(bulk);
    return all;
  }
}
