package dev.rondo.storage.version;

import dev.rondo.storage.bytes.SplitMix;

/**
 * How the earlier generations of a key have ended, and which writes yield to a deletion: {@code
 * cluster/REGIONS.md}. A generation begins with a write that finds no key, and is named by its time
 * of creation. The notes are in the row's vector clock. They only grow, and a merge keeps the
 * higher ones.
 */
public record GenerationNotes(VectorClock clock) {
  private static final long DELETED = ReservedActors.ofGenerations(0);
  private static final long LAPSED = ReservedActors.ofGenerations(1);
  private static final int FIRST_OF_ACTOR = 2;

  /** The last generation that a client has deleted; 0 for none. */
  public long deleted() {
    return clock.counterOf(DELETED);
  }

  /** The last generation that had expired or was evicted when the next one began; 0 for none. */
  public long lapsed() {
    return clock.counterOf(LAPSED);
  }

  /** Each deletion raises the note, so a lower one shows that a version has not seen it. */
  public GenerationNotes withDeleted(long generation) {
    return new GenerationNotes(clock.with(DELETED, Math.max(deleted() + 1, generation)));
  }

  public GenerationNotes withLapsed(long generation) {
    return new GenerationNotes(clock.with(LAPSED, Math.max(lapsed(), generation)));
  }

  /** The name of a generation that begins at a time; it is higher than those that have ended. */
  public long next(long millis) {
    return Math.max(millis, Math.max(deleted(), lapsed()) + 1);
  }

  /** Whether both versions know of the same ends of generations. */
  public boolean agreeWith(GenerationNotes other) {
    return deleted() == other.deleted() && lapsed() == other.lapsed();
  }

  /** Notes that the last write of an actor survives a concurrent deletion. */
  public GenerationNotes withFirmWrite(long actor) {
    return new GenerationNotes(clock.with(noteOf(actor), clock.counterOf(actor) + 1));
  }

  /**
   * Notes that the last write of an actor yields to a concurrent deletion.
   *
   * @param before the version from which it was made
   */
  public GenerationNotes withYieldingWrite(long actor, VectorClock before) {
    long note = noteOf(actor);
    return clock.indexOf(note) >= 0
        ? this
        : new GenerationNotes(clock.with(note, before.changes().counterOf(actor) + 1));
  }

  /** Whether all writes that another version has not seen yield to a deletion. */
  public boolean yieldTo(VectorClock other) {
    VectorClock changes = clock.changes();
    for (int i = 0; i < changes.size(); i++) {
      long note = clock.counterOf(noteOf(changes.actor(i)));
      long lastFirm = note == 0 ? changes.counter(i) : note - 1;
      if (lastFirm > other.counterOf(changes.actor(i))) {
        return false;
      }
    }
    return true;
  }

  /** Another clock with these notes. */
  public VectorClock addedTo(VectorClock other) {
    return other.join(
        clock.without(
            actor -> !ReservedActors.isRegional(actor) || !ReservedActors.isLasting(actor)));
  }

  /** Its counter is one more than the actor's last firm write. */
  private static long noteOf(long actor) {
    return ReservedActors.ofGenerations(
        FIRST_OF_ACTOR + Math.floorMod(SplitMix.mix(actor), Integer.MAX_VALUE - FIRST_OF_ACTOR));
  }
}
