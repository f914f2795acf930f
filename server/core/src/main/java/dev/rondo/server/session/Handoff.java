package dev.rondo.server.session;

/**
 * The MOVING notification that a client wants before its node stops.
 *
 * <p>MOVING is off by default. Clients ask for it by themselves. Behind NAT or a proxy they would
 * move to an address that they cannot reach.
 */
public enum Handoff {
  /** No notification: the client has not asked for one, or has already received it. */
  OFF,
  /** A notification with the address to connect to. */
  TO_ADDRESS,
  /** A notification without an address: the client reconnects to its configured address. */
  TO_OWN_ADDRESS
}
