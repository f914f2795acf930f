package dev.rondo.storage.version;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link RowVersion} to and from its <em>counters</em>, the form in which it is stored
 * and hashed: the vector clock, and each note as a further counter under an id that no node has. An
 * id has 30 fixed bits, 31 of a name, and 3 of its kind; see {@code storage/FORMAT.md}.
 */
final class ReservedIds {
  private static final int PREFIX_SHIFT = 34;
  private static final long PREFIX = 0x1FFF_FFFFL;

  /** The prefix of the ids that only clusters with several regions have. */
  private static final long REGIONAL_PREFIX = PREFIX - 1;

  private static final int KIND_BITS = 3;
  private static final int KIND = (1 << KIND_BITS) - 1;

  static final int LEASE = 0;
  private static final int LAST_CHANGE = 1;
  private static final int FORMAT_8_NOTE = 2;
  private static final int VARIANT = 3;

  /** The actor of transactions in on-disk format 8. It counts as a node. */
  private static final int FORMAT_8_ACTOR = 4;

  private static final int INTENT_TIME = 5;
  private static final int INTENT_ORIGIN = 6;

  /** The kind of the notes that belong to no ballot. */
  private static final int LASTING = 7;

  private static final long VARIANT_ID = of(false, 0, VARIANT);
  private static final long NOTED_DELETION = of(false, 0, LASTING);
  private static final long UNDO_REPLACED = of(false, 1, LASTING);
  private static final long UNDO_OVERFLOWN = of(false, 2, LASTING);
  private static final int FIRST_UNDO_ELEMENT = 3;

  /** The id whose counter, 1, says that a {@link CausalHistory} follows the counters. */
  static final long HAS_HISTORY = of(true, 0, VARIANT);

  /** The actor of the sibling that has the parts of a counter. */
  static final long TALLY = of(true, 0, FORMAT_8_NOTE);

  /** The actor of {@link RowVersion#renewedAgainst}. It counts as a node. */
  static final long RENEWAL = of(true, 0, FORMAT_8_ACTOR);

  private static final long DELETED_GENERATION = of(true, 0, LASTING);
  private static final long LAPSED_GENERATION = of(true, 1, LASTING);
  private static final int FIRST_FIRM_WRITE = 2;

  private ReservedIds() {}

  static long of(boolean isRegional, int name, int kind) {
    long prefix = isRegional ? REGIONAL_PREFIX : PREFIX;
    return prefix << PREFIX_SHIFT | (name & 0x7FFF_FFFFL) << KIND_BITS | kind;
  }

  static boolean isRegional(long id) {
    return id >>> PREFIX_SHIFT == REGIONAL_PREFIX;
  }

  static boolean isReserved(long id) {
    return id >>> PREFIX_SHIFT >= REGIONAL_PREFIX && id > 0;
  }

  static int nameOf(long id) {
    return (int) (id >>> KIND_BITS) & Integer.MAX_VALUE;
  }

  static int kindOf(long id) {
    return (int) id & KIND;
  }

  private static boolean isNote(long id) {
    return isReserved(id) && kindOf(id) != LEASE && kindOf(id) != FORMAT_8_ACTOR;
  }

  private static boolean isLasting(long id, boolean isRegional, int firstName) {
    return id == of(isRegional, nameOf(id), LASTING) && nameOf(id) >= firstName;
  }

  /** The counters of a version. A note that is 0 has no counter. */
  static VectorClock pack(RowVersion version) {
    VectorClock all = version.clock();
    for (BallotNotes notes : version.ballotNotes()) {
      all = all.with(notes.lease() | LAST_CHANGE, notes.lastChange() + 1);
      all = all.with(notes.lease() | FORMAT_8_NOTE, notes.format8Note());
      if (notes.intent() != null) {
        all = all.with(notes.lease() | INTENT_TIME, notes.intent().time());
        all = all.with(notes.lease() | INTENT_ORIGIN, notes.intent().origin());
      }
    }
    all = all.with(VARIANT_ID, version.variant());
    all = all.with(NOTED_DELETION, version.notedDeletion());
    all = all.with(UNDO_REPLACED, version.undo().isReplaced() ? 1 : 0);
    all = all.with(UNDO_OVERFLOWN, version.undo().isOverflown() ? 1 : 0);
    for (int element : version.undo().elements()) {
      all = all.with(of(false, FIRST_UNDO_ELEMENT + element, LASTING), 1);
    }
    GenerationNotes generations = version.generations();
    all = all.with(HAS_HISTORY, generations.history() == null ? 0 : 1);
    all = all.with(DELETED_GENERATION, generations.deleted());
    all = all.with(LAPSED_GENERATION, generations.lapsed());
    VectorClock firm = generations.firmWrites();
    for (int i = 0; i < firm.size(); i++) {
      all =
          all.with(of(true, FIRST_FIRM_WRITE + (int) firm.actor(i) - 1, LASTING), firm.counter(i));
    }
    return all;
  }

  /** The version that has these counters. */
  static RowVersion unpack(VectorClock counters, @Nullable CausalHistory history) {
    VectorClock clock = counters.without(ReservedIds::isNote);
    if (clock.size() == counters.size()) {
      return RowVersion.of(counters);
    }
    List<BallotNotes> ballotNotes = List.of();
    List<Integer> elements = List.of();
    VectorClock firm = VectorClock.EMPTY;
    for (int i = 0; i < counters.size(); i++) {
      long id = counters.actor(i);
      if (LeaseActors.isLease(id)) {
        ballotNotes = ballotNotesOf(id, counters).addedTo(ballotNotes);
      } else if (isLasting(id, true, FIRST_FIRM_WRITE)) {
        firm = firm.with(nameOf(id) - FIRST_FIRM_WRITE + 1, counters.counter(i));
      } else if (isLasting(id, false, FIRST_UNDO_ELEMENT)) {
        elements = elements.isEmpty() ? new ArrayList<>() : elements;
        elements.add(nameOf(id) - FIRST_UNDO_ELEMENT);
      }
    }
    return new RowVersion(
        clock,
        ballotNotes,
        counters.get(VARIANT_ID),
        counters.get(NOTED_DELETION),
        UndoNotes.of(counters.get(UNDO_REPLACED) != 0, counters.get(UNDO_OVERFLOWN) != 0, elements),
        GenerationNotes.of(
            history, counters.get(DELETED_GENERATION), counters.get(LAPSED_GENERATION), firm),
        counters);
  }

  private static BallotNotes ballotNotesOf(long lease, VectorClock counters) {
    long time = counters.get(lease | INTENT_TIME);
    long origin = counters.get(lease | INTENT_ORIGIN);
    return new BallotNotes(
        lease,
        counters.get(lease | LAST_CHANGE) - 1,
        time == 0 || origin == 0
            ? null
            : new WriteIntent(time, origin, LeaseActors.regionOf(lease)),
        counters.get(lease | FORMAT_8_NOTE));
  }
}
