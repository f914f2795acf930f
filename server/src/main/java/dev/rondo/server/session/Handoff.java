package dev.rondo.server.session;

/**
 * The MOVING notification that a client wants before its node stops.
 *
 * <p>MOVING is off by default. Clients ask for it by themselves. Behind NAT or a proxy they would
 * move to an address that they cannot reach.
 */
public enum Handoff {
  /** None: it has not asked for one, or has got it. */
  OFF,
  /** One with the address to connect to. */
  TO_ADDRESS,
  /** One without an address: it connects to the address that it is configured with. */
  TO_OWN_ADDRESS
}
