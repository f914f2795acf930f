package dev.rondo.cluster.membership.gossip;

import java.util.function.IntSupplier;

/**
 * The settings of gossip and failure detection.
 *
 * @param intervalMillis between two rounds of gossip
 * @param fanout the members asked in a round, besides seeds and suspects
 * @param packetBytes the size of a packet, except those with the shared state
 * @param phiThreshold a member is suspected when the probability that it is live after its present
 *     silence is below 10 to the minus this (Hayashibara et al., "The phi accrual failure
 *     detector")
 * @param windowSize how many arrivals of heartbeats are remembered for each member
 * @param acceptablePauseMillis silence that is added to the expected interval: a garbage collection
 *     is no failure. Operators may change it at any time
 * @param minDeviationMillis a lower bound of the arrivals' standard deviation, so that a very
 *     regular network does not cause false suspicions
 * @param heartbeatsAfterBreak how many heartbeats must follow a broken connection before the member
 *     counts as live: earlier ones may still arrive through other members
 * @param refuteIntervalMillis between two refutations
 * @param forgetLeftMillis when a member that left is forgotten
 * @param maxMembers the most members; others are refused
 */
public record MembershipConfig(
    int intervalMillis,
    int fanout,
    int packetBytes,
    double phiThreshold,
    int windowSize,
    IntSupplier acceptablePauseMillis,
    int minDeviationMillis,
    int heartbeatsAfterBreak,
    int refuteIntervalMillis,
    int forgetLeftMillis,
    int maxMembers) {

  /** Every report fits into such a packet. */
  public static final int MIN_PACKET_BYTES = 6144;

  /**
   * Settings for a data centre. A silent member is suspected after about 530 ms, when its leases
   * have just run out.
   */
  public static final MembershipConfig DEFAULTS =
      new MembershipConfig(100, 3, 8192, 8.0, 100, () -> 150, 50, 10, 1000, 600_000, 1000);

  public MembershipConfig {
    check(intervalMillis >= 1, "intervalMillis");
    check(fanout >= 1 && fanout <= 100, "fanout");
    check(
        packetBytes >= MIN_PACKET_BYTES && packetBytes <= PacketCodec.MAX_PACKET_BYTES,
        "packetBytes");
    check(phiThreshold >= 1 && phiThreshold <= 100, "phiThreshold");
    check(windowSize >= 2 && windowSize <= 10_000, "windowSize");

    check(minDeviationMillis >= 1, "minDeviationMillis");
    check(heartbeatsAfterBreak >= 0, "heartbeatsAfterBreak");
    check(refuteIntervalMillis >= 0, "refuteIntervalMillis");
    check(forgetLeftMillis >= 0, "forgetLeftMillis");
    check(maxMembers >= 2 && maxMembers <= 1000, "maxMembers");
  }

  /** Returns these settings with another {@link #acceptablePauseMillis}. */
  public MembershipConfig withAcceptablePause(IntSupplier millis) {
    return new MembershipConfig(
        intervalMillis,
        fanout,
        packetBytes,
        phiThreshold,
        windowSize,
        millis,
        minDeviationMillis,
        heartbeatsAfterBreak,
        refuteIntervalMillis,
        forgetLeftMillis,
        maxMembers);
  }

  private static void check(boolean fine, String name) {
    if (!fine) {
      throw new IllegalArgumentException(name + " is out of range");
    }
  }
}
