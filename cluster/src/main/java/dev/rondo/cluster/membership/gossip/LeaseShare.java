package dev.rondo.cluster.membership.gossip;

/**
 * The part of its slots whose leases a member accepts. Other replicas hold the rest.
 *
 * @param steps from 0 to {@link #STEPS}
 */
public record LeaseShare(Phase phase, int steps) {
  public static final int STEPS = 32;

  /**
   * A node is often the first replica of one long range, so the steps take turns in stripes of
   * slots.
   */
  public static final int STRIPE_SLOTS = 32;

  public static final LeaseShare FULL = new LeaseShare(Phase.FULL, STEPS);

  /** Why a share is not full. The order is that of the codes in {@code cluster/GOSSIP.md}. */
  public enum Phase {
    FULL,
    WARMING_UP,
    SLOW,
    STOPPING
  }

  public LeaseShare {
    if (steps < 0 || steps > STEPS) {
      throw new IllegalArgumentException("a member's lease share is out of range: " + steps);
    }
  }

  public boolean isFull() {
    return phase == Phase.FULL;
  }

  public boolean contains(int slot) {
    return contains(steps, slot);
  }

  static boolean contains(int steps, int slot) {
    return slot / STRIPE_SLOTS % STEPS < steps;
  }

  public int percent() {
    return 100 * steps / STEPS;
  }
}
