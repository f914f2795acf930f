package dev.rondo.server.session;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** What a connection to the direct port has shown of its client's slot map. */
public final class SlotMapEvidence {
  /**
   * How many correctly routed slots per master show that a client's map is current. A map that
   * lacks one of n masters misroutes one slot in n, so it passes with a probability of e^-15.
   */
  private static final int SLOTS_PER_MASTER = 15;

  private long version;
  private final BitSet routed = new BitSet(0);
  private @Nullable BitSet scanned;
  private volatile @Nullable BitSet ofAbsentMasters;

  SlotMapEvidence() {}

  /**
   * Notes a command on a slot.
   *
   * @param isOwn whether this node is the slot's master
   * @param mapVersion changes whenever the slot map does
   */
  public void routed(int slot, boolean isOwn, long mapVersion) {
    if (version != mapVersion || !isOwn) {
      routed.clear();
    }
    routed.set(slot, isOwn);
    version = mapVersion;
  }

  /** Whether the client has routed too many slots correctly to have an older map. */
  public boolean knows(long mapVersion, int masters) {
    return version == mapVersion && routed.cardinality() >= SLOTS_PER_MASTER * masters;
  }

  /** Adds the slots that earlier pages of scans covered, so that no scan narrows halfway. */
  public void widenScan(BitSet slots) {
    if (scanned != null) {
      slots.or(scanned);
    }
    scanned = (BitSet) slots.clone();
  }

  /**
   * Notes the slots that this node had in place of failed nodes when the client connected.
   * Thread-safe.
   */
  public void connectedWithout(BitSet slots) {
    ofAbsentMasters = slots;
  }

  /** Whether the slot's usual master was down when the client connected. Thread-safe. */
  boolean hasMissedMasterOf(int slot) {
    BitSet slots = ofAbsentMasters;
    return slots != null && slots.get(slot);
  }
}
