package dev.rondo.storage.counts;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.VersionHash;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The leaves of all slots that were requested, updated with each change that is appended to the
 * open batch. Other slots are unknown, and their changes cost nothing. {@link LeafCounter} computes
 * unknown ones while changes continue.
 *
 * <p>Thread-safe.
 *
 * <p>A clean stop saves the leaves; after a crash they are counted again. In a busy cluster all
 * leaves change between two checkpoints, so saving them more often would not help, and counting a
 * slot of 3,000 rows takes milliseconds.
 */
public final class MerkleLeaves {
  /** The number of rows whose change cancels the counting of their slot. */
  static final int MAX_CHANGED = 100_000;

  private static final int MAX_LATER = 128;

  /** Shared by the slots without rows, until their first change. */
  private static final long[] NO_SUMS = new long[SlotLeaves.COUNT];

  @GuardedBy("this")
  private final long[][] sums = new long[Slots.COUNT][];

  /** Whether a slot has sums; this fits the CPU cache, and that array does not. */
  @GuardedBy("this")
  private final BitSet isKnown = new BitSet(Slots.COUNT);

  @GuardedBy("this")
  private final int[] tombstones = new int[Slots.COUNT];

  @GuardedBy("this")
  private final @Nullable Counting[] counting = new Counting[Slots.COUNT];

  // What is still to be added to known leaves. Adding many at once waits less for memory.
  @GuardedBy("this")
  private final int[] laterLeaves = new int[MAX_LATER];

  @GuardedBy("this")
  private final long[] laterSums = new long[MAX_LATER];

  @GuardedBy("this")
  private int laterCount;

  /** How many slots are known or being counted. */
  private volatile int watched;

  /** The part of a row in its leaf. */
  private record Share(long hash, int tombstones) {
    static final Share NONE = new Share(0, 0);

    static Share of(Key physical, StoredRow row) {
      return row.isAbsent()
          ? NONE
          : new Share(VersionHash.of(physical, row.entry()), row.entry().isTombstone() ? 1 : 0);
    }
  }

  /**
   * A slot that is being counted. Rows are visited in their order. If a row changes after its
   * visit, the sum is corrected. If it changes before, it is counted with its new version, and
   * skipped at its visit.
   */
  public final class Counting {
    private final int slot;
    private long[] counted = NO_SUMS;

    // Both are guarded by the lock of the leaves.
    private final Map<Key, Share> changed = new HashMap<>();
    private int countedTombstones;
    private byte[] visited = {};

    private Counting(int slot) {
      this.slot = slot;
    }

    public int slot() {
      return slot;
    }

    /** The next row, in its present state or that from the beginning of the count. */
    public void visit(byte[] rowKey, Key physical, StoredRow row) {
      synchronized (MerkleLeaves.this) {
        if (!changed.containsKey(physical)) {
          add(physical, Share.of(physical, row), Share.NONE);
        }
        visited = rowKey;
      }
    }

    private void change(Key physical, Share before, Share after) {
      boolean wasVisited = Arrays.compareUnsigned(RowKey.encode(physical), visited) <= 0;
      if (wasVisited && !changed.containsKey(physical)) {
        add(physical, after, before);
      } else {
        changed.put(physical, after);
      }
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private void add(Key physical, Share more, Share less) {
      if (counted == NO_SUMS) {
        counted = NO_SUMS.clone();
      }
      counted[SlotLeaves.leafOf(physical)] += more.hash() - less.hash();
      countedTombstones += more.tombstones() - less.tombstones();
    }
  }

  /**
   * A change was appended to the open batch; must be called after the next commit would write it.
   *
   * @param before the previous row
   */
  public void changed(Key physical, StoredRow before, StoredRow after) {
    if (watched == 0) {
      return;
    }
    int slot = physical.slot();
    synchronized (this) {
      boolean known = isKnown.get(slot);
      Counting current = known ? null : counting[slot];
      if (!known && current == null) {
        return;
      }
      if (known && before.isUnreadable()) {
        // the row was counted with its previous version, or as unreadable
        addLater();
        sums[slot] = null;
        isKnown.clear(slot);
        watched--;
        return;
      }
      Share less = Share.of(physical, before);
      Share more = Share.of(physical, after);
      if (known) {
        laterLeaves[laterCount] = slot * SlotLeaves.COUNT + SlotLeaves.leafOf(physical);
        laterSums[laterCount++] = more.hash() - less.hash();
        if (laterCount == MAX_LATER) {
          addLater();
        }
        if (more.tombstones() != less.tombstones()) {
          tombstones[slot] += more.tombstones() - less.tombstones();
        }
      } else if (current != null) {
        current.change(physical, less, more);
        if (current.changed.size() > MAX_CHANGED) {
          giveUp(current);
        }
      }
    }
  }

  @GuardedBy("this")
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void addLater() {
    for (int i = 0; i < laterCount; i++) {
      int slot = laterLeaves[i] / SlotLeaves.COUNT;
      if (sums[slot] == NO_SUMS) {
        sums[slot] = NO_SUMS.clone();
      }
      sums[slot][laterLeaves[i] % SlotLeaves.COUNT] += laterSums[i];
    }
    laterCount = 0;
  }

  /** Many rows were removed at once: all slots are unknown again. */
  public synchronized void forgetAll() {
    laterCount = 0;
    isKnown.clear();
    Arrays.fill(sums, null);
    Arrays.fill(counting, null);
    watched = 0;
  }

  /** Whether none of some slots has to be counted. */
  public synchronized boolean areKnown(int firstSlot, int lastSlot) {
    return isKnown.nextClearBit(firstSlot) > lastSlot;
  }

  /** The leaves of a slot; null when they are unknown. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public synchronized @Nullable SlotLeaves known(int slot) {
    addLater();
    long[] known = sums[slot];
    if (known == null) {
      return null;
    }
    return tombstones[slot] == 0 && known == NO_SUMS
        ? SlotLeaves.EMPTY
        : new SlotLeaves(known.clone(), tombstones[slot]);
  }

  /** Sets the leaves of a slot when the store opens. */
  public synchronized void set(int slot, SlotLeaves leaves) {
    long[] known = new long[SlotLeaves.COUNT];
    Arrays.setAll(known, leaves::leaf);
    become(slot, known, leaves.tombstones());
  }

  private synchronized void become(int slot, long[] known, int knownTombstones) {
    addLater();
    isKnown.set(slot);
    watched += sums[slot] == null ? 1 : 0;
    sums[slot] = Arrays.equals(known, NO_SUMS) ? NO_SUMS : known;
    tombstones[slot] = knownTombstones;
  }

  /**
   * Starts to count an unknown slot. Everything that was appended before this call must be visible
   * before rows are visited.
   */
  public synchronized Counting begin(int slot) {
    if (counting[slot] != null || sums[slot] != null) {
      throw new IllegalStateException("slot " + slot + " cannot be counted now");
    }
    Counting begun = new Counting(slot);
    counting[slot] = begun;
    watched++;
    return begun;
  }

  /** All rows were visited; false when counting was cancelled meanwhile. */
  public synchronized boolean finish(Counting ended) {
    if (counting[ended.slot] != ended) {
      return false;
    }
    ended.changed.forEach((key, share) -> ended.add(key, share, Share.NONE));
    // in this order: writers take no lock, and are not counted, while no slot is watched
    become(ended.slot, ended.counted, ended.countedTombstones);
    giveUp(ended);
    return true;
  }

  /** Counting was abandoned. */
  public synchronized void giveUp(Counting ended) {
    if (counting[ended.slot] == ended) {
      counting[ended.slot] = null;
      watched--;
    }
  }
}
