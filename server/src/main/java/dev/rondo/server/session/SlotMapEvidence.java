package dev.rondo.server.session;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** What a connection to the direct port has shown of its client's slot map. */
public final class SlotMapEvidence {
  /** Filling so many of 64 buckets takes about 44 different slots. */
  private static final int CONVINCING_BUCKETS = 32;

  private long version;
  private long buckets;
  private @Nullable BitSet scanned;

  SlotMapEvidence() {}

  /**
   * Notes a command on a slot.
   *
   * @param isOwn whether this node is the slot's master
   * @param mapVersion changes whenever the slot map does
   */
  public void routed(int slot, boolean isOwn, long mapVersion) {
    long earlier = version == mapVersion ? buckets : 0;
    buckets = isOwn ? earlier | 1L << (slot % Long.SIZE) : 0;
    version = mapVersion;
  }

  /** Whether the client has routed too many slots correctly to have an older map. */
  public boolean knows(long mapVersion) {
    return version == mapVersion && Long.bitCount(buckets) >= CONVINCING_BUCKETS;
  }

  /** Adds the slots that earlier pages of scans covered, so that no scan narrows halfway. */
  public void widenScan(BitSet slots) {
    if (scanned != null) {
      slots.or(scanned);
    }
    scanned = (BitSet) slots.clone();
  }
}
