package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.BusContext;
import dev.rondo.cluster.network.netty.BusLimits;
import dev.rondo.cluster.network.netty.BusListener;
import dev.rondo.cluster.network.netty.CommitGates;
import dev.rondo.cluster.network.netty.Encryption;
import dev.rondo.cluster.network.netty.Identity;
import dev.rondo.cluster.network.netty.NettyTransport;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.Transport;
import java.net.BindException;
import java.security.SecureRandom;
import java.util.List;

/**
 * This node's connections to other nodes. They use the event loops of the clients, except those for
 * gossip.
 */
public final class ClusterBus implements AutoCloseable {
  private final BusListener listener;
  private final BusContext context;
  private final CommitGates gates;
  private final NettyTransport transport;

  /**
   * Opens the port; connections are accepted after {@link #start}.
   *
   * @param hosts the addresses to listen on
   * @param port the port to listen on
   * @param self this node
   * @throws BindException when the address is not available
   */
  public ClusterBus(
      EventLoops loops, List<BindAddress> hosts, int port, Identity self, Encryption encryption)
      throws BindException {
    this.listener = new BusListener(loops.group(), loops.gossip(), loops.balancer());
    try {
      var _ = BindAddress.bindAll(hosts, port, listener::bind);
    } catch (BindException e) {
      listener.close();
      throw e;
    }
    this.gates = loops.gates();
    this.context =
        new BusContext(
            self, BusLimits.defaults(), encryption, new SecureRandom(), System::nanoTime);
    this.transport = new NettyTransport(loops.group(), loops.gossip(), context);
  }

  /** Sends messages to other nodes, from {@link #start} on. */
  public Transport transport() {
    return transport;
  }

  /** How many messages this node sent to others since it started. */
  public long messagesSent() {
    return context.sentMessages();
  }

  /** How many messages this node has received from others since it started. */
  public long messagesReceived() {
    return context.receivedMessages();
  }

  /**
   * Starts to send and receive messages.
   *
   * @param inbox receives messages
   */
  public void start(Inbox inbox) {
    transport.start(inbox);
    listener.start(context, gates, inbox);
  }

  /** Ends all connections. Not on an event loop. */
  @Override
  public void close() {
    listener.close();
    transport.close();
  }
}
