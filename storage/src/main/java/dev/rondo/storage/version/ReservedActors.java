package dev.rondo.storage.version;

/**
 * The names in vector clocks that are no node's id; {@code cluster/WRITES.md} has their rules. Each
 * has 30 fixed bits, 31 of a name, and 3 of its kind.
 */
public final class ReservedActors {
  private static final int PREFIX_SHIFT = 34;
  private static final long PREFIX = 0x1FFF_FFFFL;

  /** The prefix of the actors that only clusters with several regions have. */
  private static final long REGIONAL_PREFIX = PREFIX - 1;

  private static final int KIND_BITS = 3;
  private static final long KIND = (1 << KIND_BITS) - 1;

  private static final long LEASE = 0;
  private static final long LAST_CHANGE = 1;
  private static final long INTENT_TIME = 5;
  private static final long INTENT_ORIGIN = 6;

  /** Only rows of on-disk format 8 have it, for transactions. It counts as a node. */
  private static final long TRANSACTION = 4;

  /** Its counter is no time, but a hash that tells the results of different merges apart. */
  static final long VARIANT = of(0, 3);

  /** The kind of the notes that all later versions keep. */
  private static final long LASTING = 7;

  /** When a provisional cluster deleted the key. */
  static final long DELETION = lasting(0);

  private ReservedActors() {}

  private static long of(int name, long kind) {
    return of(PREFIX, name, kind);
  }

  private static long of(long prefix, int name, long kind) {
    return prefix << PREFIX_SHIFT | (name & 0x7FFF_FFFFL) << KIND_BITS | kind;
  }

  /** The actor of all leased writes of a cluster. Its counters are ballots. */
  public static long lease(int name) {
    return of(name, LEASE);
  }

  /** The actor of the writes under the leases of one region, which has a positive number. */
  public static long leaseOfRegion(int region) {
    return of(REGIONAL_PREFIX, region, LEASE);
  }

  /** The region of a lease's actor or of one of its notes; 0 for those of a whole cluster. */
  public static int regionOf(long actor) {
    return isRegional(actor) ? (int) (actor >>> KIND_BITS) & Integer.MAX_VALUE : 0;
  }

  /** A note of {@link GenerationNotes}, which all later versions keep. */
  static long ofGenerations(int name) {
    return of(REGIONAL_PREFIX, name, LASTING);
  }

  static boolean isRegional(long actor) {
    return actor >>> PREFIX_SHIFT == REGIONAL_PREFIX;
  }

  private static boolean isReserved(long actor) {
    return actor >>> PREFIX_SHIFT == PREFIX || isRegional(actor);
  }

  /** A note that all later versions keep. The names above 0 belong to {@link UndoNotes}. */
  static long lasting(int name) {
    return of(name, LASTING);
  }

  static boolean isLasting(long actor) {
    return is(actor, LASTING);
  }

  /** A note after a write-back: one more than the ballot of the last change. */
  static long lastChangeOf(long lease) {
    return lease | LAST_CHANGE;
  }

  /** A note of a {@link WriteIntent#time}. */
  static long intentTimeOf(long lease) {
    return lease | INTENT_TIME;
  }

  /** A note of a {@link WriteIntent#origin}. */
  static long intentOriginOf(long lease) {
    return lease | INTENT_ORIGIN;
  }

  public static boolean isLease(long actor) {
    return is(actor, LEASE);
  }

  static boolean isIntentTime(long actor) {
    return is(actor, INTENT_TIME);
  }

  /** Whether an actor is one of the two notes of a write intent. */
  static boolean isIntent(long actor) {
    return isIntentTime(actor) || is(actor, INTENT_ORIGIN);
  }

  /** Whether an actor is a note on the ballot of a lease's actor. */
  static boolean isNoteOf(long lease, long actor) {
    return (actor & ~KIND) == lease
        && !countsWrites(actor)
        && actor != VARIANT
        && !isLasting(actor);
  }

  private static boolean is(long actor, long kind) {
    return isReserved(actor) && (actor & KIND) == kind;
  }

  /** Whether an actor belongs to one node, so that a clock's floor may take its place. */
  public static boolean isOfNode(long actor) {
    return !isReserved(actor) || is(actor, TRANSACTION);
  }

  /** Whether an actor's counter numbers writes, as all do except notes and the variant. */
  static boolean countsWrites(long actor) {
    return isOfNode(actor) || isLease(actor);
  }
}
