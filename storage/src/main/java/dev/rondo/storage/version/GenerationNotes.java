package dev.rondo.storage.version;

import dev.rondo.storage.bytes.SplitMix;

/**
 * How the earlier generations of a key have ended, and which writes yield to a deletion: {@code
 * cluster/REGIONS.md}. A generation begins with a write that finds no key, and is named by its time
 * of creation. The notes only grow, and a merge keeps the higher ones.
 *
 * @param deleted the last generation that a client has deleted; 0 for none
 * @param lapsed the last generation that had expired or was evicted when the next one began
 * @param firmWrites for the {@linkplain #hashOf hash} of an actor, one more than its last write
 *     that does not yield
 */
public record GenerationNotes(long deleted, long lapsed, VectorClock firmWrites) {
  /** The notes of a row that no cluster with several regions has written. */
  public static final GenerationNotes NONE = new GenerationNotes(0, 0, VectorClock.EMPTY);

  static GenerationNotes of(long deleted, long lapsed, VectorClock firmWrites) {
    return deleted == 0 && lapsed == 0 && firmWrites.size() == 0
        ? NONE
        : new GenerationNotes(deleted, lapsed, firmWrites);
  }

  boolean isEmpty() {
    return deleted == 0 && lapsed == 0 && firmWrites.size() == 0;
  }

  /** Each deletion raises the note, so a lower one shows that a version has not seen it. */
  public GenerationNotes withDeleted(long generation) {
    return of(Math.max(deleted + 1, generation), lapsed, firmWrites);
  }

  public GenerationNotes withLapsed(long generation) {
    return of(deleted, Math.max(lapsed, generation), firmWrites);
  }

  /** The name of a generation that begins at a time; it is higher than those that have ended. */
  public long next(long millis) {
    return Math.max(millis, Math.max(deleted, lapsed) + 1);
  }

  /** Whether both versions know of the same ends of generations. */
  public boolean agreeWith(GenerationNotes other) {
    return deleted == other.deleted && lapsed == other.lapsed;
  }

  /** Notes that a write survives a concurrent deletion. */
  public GenerationNotes withFirmWrite(long actor, long counter) {
    return of(deleted, lapsed, firmWrites.with(hashOf(actor), counter + 1));
  }

  /**
   * Notes that the last write of an actor yields to a concurrent deletion.
   *
   * @param before the version from which it was made
   */
  public GenerationNotes withYieldingWrite(long actor, RowVersion before) {
    return firmWrites.get(hashOf(actor)) != 0
        ? this
        : withFirmWrite(actor, before.changes().counterOf(actor));
  }

  /** The last write of each actor that does not yield. Without a note, none of its writes does. */
  VectorClock firmOf(VectorClock changes) {
    VectorClock firm = changes;
    for (int i = 0; i < changes.size(); i++) {
      long note = firmWrites.get(hashOf(changes.actor(i)));
      firm = note == 0 ? firm : firm.with(changes.actor(i), note - 1);
    }
    return firm;
  }

  GenerationNotes merge(GenerationNotes other) {
    return of(
        Math.max(deleted, other.deleted),
        Math.max(lapsed, other.lapsed),
        firmWrites.merge(other.firmWrites));
  }

  /** From 1, and below 2^31 - 2; fixed by the on-disk format. */
  private static long hashOf(long actor) {
    return 1L + Math.floorMod(SplitMix.mix(actor), Integer.MAX_VALUE - 2);
  }
}
