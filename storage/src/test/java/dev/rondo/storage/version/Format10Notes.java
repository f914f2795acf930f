package dev.rondo.storage.version;

/** Makes notes and versions of on-disk format 10, as earlier releases did. */
public final class Format10Notes {
  private Format10Notes() {}

  /** Each deletion raises the note, so a lower one shows that a version has not seen it. */
  public static GenerationNotes withDeleted(GenerationNotes notes, long generation) {
    return GenerationNotes.of(
        notes.history(),
        Math.max(notes.deleted() + 1, generation),
        notes.lapsed(),
        notes.firmWrites());
  }

  public static GenerationNotes withLapsed(GenerationNotes notes, long generation) {
    return GenerationNotes.of(
        notes.history(), notes.deleted(), Math.max(notes.lapsed(), generation), notes.firmWrites());
  }

  /** Notes an actor's last firm write, which may be 0 for none. */
  public static GenerationNotes withFirmWrite(GenerationNotes notes, long actor, long counter) {
    VectorClock firm = notes.firmWrites().with(GenerationNotes.hashOf(actor), counter + 1);
    return GenerationNotes.of(notes.history(), notes.deleted(), notes.lapsed(), firm);
  }

  /** The version that has these counters, and no {@link CausalHistory}. */
  public static RowVersion versionOf(VectorClock counters) {
    return ReservedIds.unpack(counters.with(ReservedIds.HAS_HISTORY, 0), null);
  }
}
