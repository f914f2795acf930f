package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.network.transport.MalformedMessageException;

/** The state of a member, as it reports it. Whether it is down is decided by the others. */
public enum MemberState {
  /** Is not in the ring yet. */
  JOINING(1),
  /** Was unreachable, and may not coordinate writes until it has received what it missed. */
  CATCHING_UP(2),
  /** In full service. */
  UP(3),
  /** Moves its data to other nodes. */
  LEAVING(4),
  /** Has left permanently, and is forgotten after some time. */
  LEFT(5);

  private static final MemberState[] VALUES = values();

  private final int code;

  MemberState(int code) {
    this.code = code;
  }

  /** The number of this state in packets. */
  int code() {
    return code;
  }

  static MemberState ofCode(int code) {
    if (code < 1 || code > VALUES.length) {
      throw new MalformedMessageException("no such member state: " + code);
    }
    return VALUES[code - 1];
  }
}
