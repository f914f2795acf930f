package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.nio.charset.StandardCharsets;

/**
 * What a member reports of itself.
 *
 * @param id its id
 * @param incarnation higher than in every earlier run of the node, and raised by the member to
 *     refute a suspicion. From 1 to 2^62 - 1. A node starts with the wall clock in milliseconds,
 *     which grows faster than refutations raise it. If that clock was set back, the member finds
 *     its old report in the gossip and uses a higher incarnation
 * @param heartbeat raised in each interval and with every change of the other fields
 * @param state its state
 * @param busAddress where it listens for other nodes
 * @param clientAddress where it listens for clients
 * @param rack at most 255 bytes of UTF-8; empty if there are none
 * @param dataCentre at most 255 bytes of UTF-8; empty if there are none
 * @param weight its capacity in comparison to other members; 1 to 1,000,000
 * @param delayMillis how long work usually waits in it, up to {@link #MAX_DELAY_MILLIS}
 * @param protocolVersion the messages that it knows, 0 to 255; see {@link
 *     dev.rondo.cluster.upgrade.ClusterVersion}
 * @param tlsPort where it listens for clients that use TLS; 0 if it does not
 * @param sentinelPort where it answers as a Sentinel; 0 while no clients should be sent to it
 * @param isFull whether it refuses new data because of their limit, or did so seconds ago
 * @param share the leases that it accepts
 * @param directPort where it listens for cluster clients, with TLS if it has a TLS port; 0 if it
 *     does not
 * @param affiliation its cluster
 * @param claim its part in the choice of the leader
 */
public record Member(
    NodeId id,
    long incarnation,
    long heartbeat,
    MemberState state,
    NodeAddress busAddress,
    NodeAddress clientAddress,
    String rack,
    String dataCentre,
    int weight,
    int delayMillis,
    int protocolVersion,
    int tlsPort,
    int sentinelPort,
    boolean isFull,
    LeaseShare share,
    int directPort,
    Affiliation affiliation,
    LeaseClaim claim)
    implements OutdatedNodes.Node {
  /** Longer delays are reported as this one. */
  public static final int MAX_DELAY_MILLIS = 1000;

  /** Refutations are a second apart, and each arrives soon. */
  static final long MAX_REFUTATION_STEPS = 10;

  /** The highest incarnation and heartbeat, so that no packet can exhaust the counters. */
  public static final long MAX_COUNTER = (1L << 62) - 1;

  /** The highest weight. */
  public static final int MAX_WEIGHT = 1_000_000;

  static final int MAX_TEXT_BYTES = 255;
  private static final int MAX_PORT = 65_535;

  public Member {
    checkRange("incarnation", incarnation, 1, MAX_COUNTER);
    checkRange("heartbeat", heartbeat, 0, MAX_COUNTER);
    checkRange("weight", weight, 1, MAX_WEIGHT);
    checkRange("delay", delayMillis, 0, MAX_DELAY_MILLIS);
    checkRange("protocol version", protocolVersion, 0, 255);
    checkRange("TLS port", tlsPort, 0, MAX_PORT);
    checkRange("Sentinel port", sentinelPort, 0, MAX_PORT);
    checkRange("direct port", directPort, 0, MAX_PORT);
    checkLength(busAddress.host());
    checkLength(clientAddress.host());
    checkLength(rack);
    checkLength(dataCentre);
  }

  private static void checkRange(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException("a member's " + name + " is out of range: " + value);
    }
  }

  private static void checkLength(String text) {
    boolean surelyFits =
        text.length() <= MAX_TEXT_BYTES / 3; // avoids encoding the contents with each heartbeat
    if (!surelyFits && text.getBytes(StandardCharsets.UTF_8).length > MAX_TEXT_BYTES) {
      throw new IllegalArgumentException("longer than " + MAX_TEXT_BYTES + " bytes: " + text);
    }
  }

  /**
   * Whether this is a later run of the node, and not the same run after a refutation. A refutation
   * keeps counting heartbeats and raises the incarnation a little. A new run starts heartbeats at
   * zero, and the incarnation at the clock's milliseconds.
   */
  public boolean isRestartOf(Member other) {
    long steps = incarnation - other.incarnation;
    return steps > MAX_REFUTATION_STEPS || (steps != 0 && heartbeat < other.heartbeat);
  }

  /** Whether it has all its data and all its leases, so that clients should prefer it. */
  public boolean isInFullService() {
    return state == MemberState.UP && share.isFull();
  }

  /** Whether it left permanently. */
  public boolean hasLeft() {
    return state == MemberState.LEFT;
  }

  /** Whether at most the heartbeat differs. */
  boolean differsByHeartbeatAtMost(Member other) {
    return equals(heartbeat == other.heartbeat ? other : other.at(other.incarnation, heartbeat));
  }

  Member at(long newIncarnation, long newHeartbeat) {
    return with(newIncarnation, newHeartbeat, state, clientAddress, sentinelPort, directPort);
  }

  public Member in(String otherDataCentre) {
    return with(otherDataCentre, isFull, share, delayMillis, affiliation, claim);
  }

  public Member withState(MemberState newState) {
    return with(incarnation, heartbeat, newState, clientAddress, sentinelPort, directPort);
  }

  public Member withSentinelPort(int port) {
    return with(incarnation, heartbeat, state, clientAddress, port, directPort);
  }

  public Member withDirectPort(int port) {
    return with(incarnation, heartbeat, state, clientAddress, sentinelPort, port);
  }

  /** This member as clients that use TLS see it. */
  public Member forEncryptedClients() {
    NodeAddress address =
        tlsPort == 0 ? clientAddress : new NodeAddress(clientAddress.host(), tlsPort);
    return with(incarnation, heartbeat, state, address, sentinelPort, directPort);
  }

  /** This member as a slot map shows it: with its direct port, if the client can use that. */
  public Member forClusterClients(boolean isEncrypted) {
    if (directPort == 0 || isEncrypted != (tlsPort != 0)) {
      return isEncrypted ? forEncryptedClients() : this;
    }
    NodeAddress address = new NodeAddress(clientAddress.host(), directPort);
    return with(incarnation, heartbeat, state, address, sentinelPort, directPort);
  }

  public Member withFull(boolean full) {
    return with(dataCentre, full, share, delayMillis, affiliation, claim);
  }

  Member with(Affiliation newAffiliation) {
    return with(dataCentre, isFull, share, delayMillis, newAffiliation, claim);
  }

  public Member with(LeaseClaim newClaim) {
    return with(dataCentre, isFull, share, delayMillis, affiliation, newClaim);
  }

  public Member withShare(LeaseShare newShare, int newDelayMillis) {
    return with(dataCentre, isFull, newShare, newDelayMillis, affiliation, claim);
  }

  private Member with(
      String newDataCentre,
      boolean full,
      LeaseShare newShare,
      int newDelayMillis,
      Affiliation newAffiliation,
      LeaseClaim newClaim) {
    return new Member(
        id,
        incarnation,
        heartbeat,
        state,
        busAddress,
        clientAddress,
        rack,
        newDataCentre,
        weight,
        newDelayMillis,
        protocolVersion,
        tlsPort,
        sentinelPort,
        full,
        newShare,
        directPort,
        newAffiliation,
        newClaim);
  }

  /** The fields that may differ in a copy. */
  private Member with(
      long newIncarnation,
      long newHeartbeat,
      MemberState newState,
      NodeAddress newClientAddress,
      int newSentinelPort,
      int newDirectPort) {
    return new Member(
        id,
        newIncarnation,
        newHeartbeat,
        newState,
        busAddress,
        newClientAddress,
        rack,
        dataCentre,
        weight,
        delayMillis,
        protocolVersion,
        tlsPort,
        newSentinelPort,
        isFull,
        share,
        newDirectPort,
        affiliation,
        claim);
  }
}
