package dev.rondo.cluster.model;

import dev.rondo.storage.bytes.SplitMix;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state of {@link ProtocolModel}: the nodes, the versions of one key, and what clients have seen.
 *
 * <p>A value is the list of all changes that made it, as ascending bits, so that a lost or
 * reordered write shows. Deleting and expiring are changes like any other.
 */
final class KeyState {
  /**
   * The change that the first write makes. It sets the expiry, and each later change removes it.
   */
  static final int FIRST = 1;

  /** The change that time makes to the first value. */
  static final int EXPIRED = 2;

  // What a node is.
  static final int OLD_RING = 1;
  static final int NEW_RING = 1 << 1;
  static final int LEASEHOLDER = 1 << 2;
  static final int RECOVERING = 1 << 3;

  // What it has answered to: the leaseholder, with any row or with the leaseholder's; a reader;
  // a node that recovers or joins.
  static final int HEARD = 1 << 4;
  static final int AGREES = 1 << 5;
  static final int READ = 1 << 6;
  static final int FETCHED = 1 << 7;

  // The write of another scope: the node's row has it; the node imports it as the leaseholder;
  // the node has confirmed that import.
  static final int HAS_FOREIGN = 1 << 8;
  static final int IMPORTS = 1 << 9;
  static final int IMPORTED = 1 << 10;

  /** A ballot is its term times this, and a sequence number. */
  static final int BALLOTS_PER_TERM = 8;

  /** How far a slot has moved from the old ring to the new one. */
  enum Phase {
    BEFORE,
    MOVING,
    SWITCH,
    MOVED;

    Phase next() {
      return this == BEFORE ? MOVING : this == MOVING ? SWITCH : MOVED;
    }
  }

  /**
   * @param number from 1, in the order of writing; 0 stands for no row
   * @param baseBallot of the row that it was made from, if that matters
   * @param hasForeign whether that row had the write of another scope, if that matters
   */
  record Version(int number, int ballot, int value, int baseBallot, boolean hasForeign) {
    static final Version NONE = new Version(0, 0, 0, 0, false);

    int term() {
      return ballot / BALLOTS_PER_TERM;
    }

    int bit() {
      return 1 << number;
    }

    @Override
    public String toString() {
      return number == 0 ? "no row" : "v" + number;
    }
  }

  /** One node. */
  static final class Node {
    int flags;
    Version row = Version.NONE;

    /** That of the row's version, unless a rule is missing. */
    int value;

    /** The last term that it has granted. */
    int promise;

    /** Its own write that waits for a majority, and what the reply to that must contain. */
    Version open = Version.NONE;

    int shownBeforeOpen;

    /** The open writes that it has confirmed, a bit for each. */
    int confirmed;

    boolean is(int all) {
      return (flags & all) == all;
    }

    private Node copy() {
      Node copy = new Node();
      copy.flags = flags;
      copy.row = row;
      copy.value = value;
      copy.promise = promise;
      copy.open = open;
      copy.shownBeforeOpen = shownBeforeOpen;
      copy.confirmed = confirmed;
      return copy;
    }

    private long fingerprint() {
      long stored = bytes(flags & 0xff, row.number, value, promise);
      return stored << Integer.SIZE
          | bytes(flags >> Byte.SIZE, open.number, shownBeforeOpen, confirmed);
    }
  }

  /** The read of a node without the lease, which has got this from each replica so far. */
  record Read(Version row, int value, int shownBefore, boolean missesForeign) {}

  final Node[] nodes;
  List<Version> versions = List.of();

  /** The versions that can no longer arrive as a hint or a repair, a bit for each. */
  int gone;

  int term;
  Phase phase = Phase.BEFORE;
  @Nullable Read read;
  boolean hasLostPower;
  boolean isPastExpiry;

  /** Whether the leaseholder has found the slot clean in its term. */
  boolean isClean;

  /** The term of the import that is in flight; 0 for none. */
  int importTerm;

  /** Whether the write of another scope was acknowledged at EACH_QUORUM. */
  boolean isForeignAcknowledged;

  /** The longest value that a reply was based on. */
  int shown;

  boolean hasWrongReply;

  KeyState(int size) {
    nodes = new Node[size];
  }

  KeyState copy() {
    KeyState copy = new KeyState(nodes.length);
    for (int i = 0; i < nodes.length; i++) {
      copy.nodes[i] = nodes[i].copy();
    }
    copy.versions = versions;
    copy.gone = gone;
    copy.term = term;
    copy.phase = phase;
    copy.read = read;
    copy.hasLostPower = hasLostPower;
    copy.isPastExpiry = isPastExpiry;
    copy.isClean = isClean;
    copy.importTerm = importTerm;
    copy.isForeignAcknowledged = isForeignAcknowledged;
    copy.shown = shown;
    copy.hasWrongReply = hasWrongReply;
    return copy;
  }

  void add(Version version) {
    versions = new ArrayList<>(versions);
    versions.add(version);
  }

  boolean isExpired(int value) {
    return isPastExpiry && value == FIRST;
  }

  /** What a stored value means at this time. */
  int present(int value) {
    return isExpired(value) ? FIRST | EXPIRED : value;
  }

  /**
   * A client gets a reply. It is linearizable if all replies lie on one chain of prefixes, and each
   * contains what had been shown when its request began.
   */
  void reply(int value, int shownBefore) {
    if (isPrefix(shown, value)) {
      shown = value;
    } else if (!isPrefix(shownBefore, value) || !isPrefix(value, shown)) {
      hasWrongReply = true;
    }
  }

  private static boolean isPrefix(int prefix, int value) {
    return prefix == 0 || (value & (2 * Integer.highestOneBit(prefix) - 1)) == prefix;
  }

  /** Whether a request that begins now must not be based on a node's row alone. */
  boolean missesForeign(Node node) {
    return isForeignAcknowledged && !node.is(HAS_FOREIGN);
  }

  /** The ring whose replicas grant the lease. */
  int ring() {
    return phase == Phase.MOVED ? NEW_RING : OLD_RING;
  }

  boolean hasBothRings() {
    return phase == Phase.MOVING || phase == Phase.SWITCH;
  }

  int count(int flags) {
    int count = 0;
    for (Node node : nodes) {
      count += node.is(flags) ? 1 : 0;
    }
    return count;
  }

  void setAll(int flags) {
    for (Node node : nodes) {
      node.flags |= flags;
    }
  }

  void clearAll(int flags) {
    for (Node node : nodes) {
      node.flags &= ~flags;
    }
  }

  /** Equal for states that differ only in the names of the nodes. */
  long fingerprint() {
    long hash = 0;
    for (Node node : nodes) {
      hash += SplitMix.mix(node.fingerprint() + 1);
    }
    for (Version version : versions) {
      hash =
          SplitMix.mix(
              hash
                  ^ bytes(
                      version.hasForeign ? 1 : 0,
                      version.ballot,
                      version.value,
                      version.baseBallot));
    }
    if (read != null) {
      hash =
          SplitMix.mix(
              hash
                  ^ bytes(
                      read.missesForeign ? 2 : 1, read.row.number, read.value, read.shownBefore));
    }
    int facts =
        (hasLostPower ? 1 : 0)
            | (isPastExpiry ? 2 : 0)
            | (hasWrongReply ? 4 : 0)
            | (isClean ? 8 : 0)
            | (isForeignAcknowledged ? 16 : 0)
            | importTerm << 5;
    hash = SplitMix.mix(hash ^ phase.name().hashCode());
    return SplitMix.mix(hash ^ bytes(gone, term, shown, facts));
  }

  private static long bytes(long first, long second, long third, long fourth) {
    return first << 24 | second << 16 | third << 8 | fourth;
  }
}
