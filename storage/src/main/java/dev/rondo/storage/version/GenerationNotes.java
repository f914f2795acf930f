package dev.rondo.storage.version;

import dev.rondo.storage.bytes.SplitMix;
import org.jspecify.annotations.Nullable;

/**
 * How the generations of a key have ended: {@code cluster/REGIONS.md}. A generation begins with a
 * write that finds no key. Writes keep a {@link CausalHistory}.
 *
 * <p>The other fields are the notes of on-disk format 10, which only earlier releases wrote. They
 * name a generation by its time of creation. A merge keeps the higher ones.
 *
 * @param deleted the last generation that a client has deleted; 0 for none
 * @param lapsed the last generation that had expired or was evicted when the next one began
 * @param firmWrites for the {@linkplain #hashOf hash} of an actor, one more than its last write
 *     that does not yield; empty if there is a history
 */
public record GenerationNotes(
    @Nullable CausalHistory history, long deleted, long lapsed, VectorClock firmWrites) {
  /** The notes of a row that no cluster with several regions has written. */
  public static final GenerationNotes NONE = new GenerationNotes(null, 0, 0, VectorClock.EMPTY);

  static GenerationNotes of(
      @Nullable CausalHistory history, long deleted, long lapsed, VectorClock firmWrites) {
    return history == null && deleted == 0 && lapsed == 0 && firmWrites.size() == 0
        ? NONE
        : new GenerationNotes(history, deleted, lapsed, firmWrites);
  }

  boolean isEmpty() {
    return history == null && deleted == 0 && lapsed == 0 && firmWrites.size() == 0;
  }

  public GenerationNotes with(CausalHistory other) {
    return of(other, deleted, lapsed, VectorClock.EMPTY);
  }

  /** The name of a generation that begins at a time; it is higher than those that have ended. */
  public long next(long millis) {
    return Math.max(millis, Math.max(deleted, lapsed) + 1);
  }

  /** Whether both versions know of the same ends of generations. */
  public boolean agreeWith(GenerationNotes other) {
    return deleted == other.deleted
        && lapsed == other.lapsed
        && (history == null
            ? other.history == null
            : other.history != null && history.agreesWith(other.history));
  }

  /** The history, or one with only the firm writes. Without a note, all of an actor's are firm. */
  CausalHistory historyOf(RowVersion version) {
    if (history != null) {
      return history;
    }
    VectorClock changes = version.changes();
    VectorClock firm = changes;
    for (int i = 0; i < changes.size(); i++) {
      long note = firmWrites.get(hashOf(changes.actor(i)));
      firm = note == 0 ? firm : firm.with(changes.actor(i), note - 1);
    }
    return CausalHistory.of(firm);
  }

  static GenerationNotes merge(RowVersion one, RowVersion other) {
    GenerationNotes mine = one.generations();
    GenerationNotes theirs = other.generations();
    GenerationNotes merged =
        of(
            null,
            Math.max(mine.deleted, theirs.deleted),
            Math.max(mine.lapsed, theirs.lapsed),
            mine.firmWrites.merge(theirs.firmWrites));
    return mine.history == null && theirs.history == null
        ? merged
        : merged.with(one.history().merge(other.history()));
  }

  /** From 1, and below 2^31 - 2; fixed by the on-disk format. */
  static long hashOf(long actor) {
    return 1L + Math.floorMod(SplitMix.mix(actor), Integer.MAX_VALUE - 2);
  }
}
