package dev.rondo.cluster.membership.gossip;

/**
 * A member's part in the choice of the leader, the node that holds all leases where every node has
 * every key: {@code cluster/SHARES.md}.
 *
 * @param number the fit member with the highest one is the leader
 * @param steps how much of its part of the ring the role wants, as in a {@link LeaseShare}
 * @param commands of its clients in a second, on all ports
 * @param reads those of them that only read
 * @param directCommands those of them that arrive on the direct port
 */
public record LeaseClaim(
    int number,
    Role role,
    int steps,
    Capacity capacity,
    int commands,
    int reads,
    int directCommands,
    boolean hasSentinelClients) {
  public static final LeaseClaim NONE =
      new LeaseClaim(0, Role.PLAIN, 0, Capacity.BUSY, 0, 0, 0, false);

  /** Which leases a member wants. The order is that of the codes in {@code cluster/GOSSIP.md}. */
  public enum Role {
    /** All if it is the leader, and otherwise none. */
    PLAIN,
    /** The member's part of the ring, until its JIT compiler has seen a leaseholder's work. */
    TRAINING,
    /** The member's part of the ring, because cluster clients send it those slots' commands. */
    DIRECT,
    /** The member's part of the ring, because the leader cannot serve all. */
    RELIEVING,
    /** As the leader, also those that others want, because a transaction locks all keys. */
    EXCLUSIVE;

    public boolean wantsOwnSlots() {
      return this != PLAIN && this != EXCLUSIVE;
    }
  }

  /** How much more work a member could do. The order is that of the codes. */
  public enum Capacity {
    SPARE,
    BUSY,
    SATURATED
  }

  public LeaseClaim {
    if (number < 0
        || steps < 0
        || steps > LeaseShare.STEPS
        || commands < 0
        || reads < 0
        || directCommands < 0) {
      throw new IllegalArgumentException("a member's claim is out of range");
    }
  }

  /** Whether the member wants a slot of its part of the ring, although another one leads. */
  public boolean wants(int slot) {
    return role.wantsOwnSlots() && LeaseShare.contains(steps, slot);
  }

  /** Returns this claim of a leader with the role {@link Role#EXCLUSIVE}. */
  public LeaseClaim exclusive() {
    return with(number, Role.EXCLUSIVE, 0);
  }

  public LeaseClaim with(int otherNumber, Role otherRole, int otherSteps) {
    return new LeaseClaim(
        otherNumber,
        otherRole,
        otherSteps,
        capacity,
        commands,
        reads,
        directCommands,
        hasSentinelClients);
  }
}
