package dev.rondo.server.edge.sentinel;

import dev.rondo.server.edge.sentinel.Candidacy.Fitness;

/**
 * Follows this node's fitness: opens and closes the Sentinel port, offers the node to clients, and
 * disconnects them when it is cut off. One thread at a time may use it.
 */
public final class SentinelAvailability {
  /** How often {@link #tick} is called. */
  public static final int TICK_MILLIS = 50;

  /** How long a node is ready before it is offered, so that clients do not move to and fro. */
  static final int STABLE_TICKS = 3000 / TICK_MILLIS;

  /** A shorter loss of contact disconnects no client. */
  static final int DISCONNECT_TICKS = 500 / TICK_MILLIS;

  /** Clients may come back until the other nodes have noticed the loss. */
  static final int LAST_DISCONNECT_TICK = 5000 / TICK_MILLIS;

  /** Subscribers leave a full node. If it were offered again at once, they would fill it again. */
  static final int FULL_TICKS = 30_000 / TICK_MILLIS;

  /** The sockets of the node. */
  public interface Ports {
    /** Listens on the Sentinel port unless it does already, and returns whether it does now. */
    boolean open();

    /** Closes the Sentinel port and the connections to it. */
    void close();

    /** Calls {@link SentinelClient#follow} for each connection. */
    void notifySubscribers();

    /** Closes each connection to the data ports; its running requests would only time out. */
    void disconnectClients();

    /** Whether the Sentinel port has a connection. */
    boolean hasClients();

    /** Whether the data ports refuse new clients. */
    boolean isFull();
  }

  private final Sentinel sentinel;
  private final Candidacy node;
  private final Ports ports;
  private final int port;
  private int readyTicks;
  private int ticksSinceFull = FULL_TICKS;

  /** Starts at its limit: a node that has not served yet was named to no client. */
  private int cutOffTicks = LAST_DISCONNECT_TICK;

  public SentinelAvailability(Sentinel sentinel, Candidacy node, Ports ports, int port) {
    this.sentinel = sentinel;
    this.node = node;
    this.ports = ports;
    this.port = port;
  }

  public void tick() {
    Fitness fitness = node.fitness();
    if (fitness == Fitness.CUT_OFF) {
      withdraw();
      return;
    }
    cutOffTicks = 0;
    if (sentinel.update(node.masters())) {
      ports.notifySubscribers();
    }
    if (sentinel.takeAsked() || ports.hasClients()) {
      node.isReliedOn();
    }
    boolean isOpen = ports.open();
    readyTicks = isOpen && fitness == Fitness.READY ? Math.min(readyTicks + 1, STABLE_TICKS) : 0;
    ticksSinceFull = ports.isFull() ? 0 : Math.min(ticksSinceFull + 1, FULL_TICKS);
    node.offer(readyTicks == STABLE_TICKS && ticksSinceFull == FULL_TICKS ? port : 0);
  }

  /**
   * Some clients try the next sentinel only if they cannot connect, and ask for the master only
   * when their connection breaks. So errors would not move them.
   */
  private void withdraw() {
    readyTicks = 0;
    node.offer(0);
    ports.close();
    if (cutOffTicks < LAST_DISCONNECT_TICK && ++cutOffTicks % DISCONNECT_TICKS == 0) {
      ports.disconnectClients();
    }
  }
}
