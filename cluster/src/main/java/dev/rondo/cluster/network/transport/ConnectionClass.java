package dev.rondo.cluster.network.transport;

/**
 * The classes of connections between two nodes, so that one kind of traffic does not wait for
 * another. The order is part of the protocol.
 */
public enum ConnectionClass {
  /** Requests of clients, and their replies. */
  DATA,
  /** Membership. */
  GOSSIP,
  /** Hints, repair and transfers, which are not urgent. */
  BULK
}
