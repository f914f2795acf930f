package dev.rondo.storage.entry;

import dev.rondo.storage.version.CausalHistory;
import dev.rondo.storage.version.CausalHistory.Branch;
import dev.rondo.storage.version.CausalHistory.Yielding;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.Reset;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A conflict between regions: {@code cluster/REGIONS.md}, "Merging". Elements, yielding writes and
 * branches merge by dots. Deletions void the writes that yield to them, and the remaining branches
 * decide the TTL. None of that depends on the order of merges, unless the key has expired beside a
 * concurrent write; such a result is <em>contested</em>.
 */
final class RegionConflict implements Conflict {
  private static final Comparator<Branch> BY_TTL_COMMAND =
      Comparator.comparingLong(Branch::expiryHybridTime).thenComparingLong(Branch::expireAtMillis);

  private final Side one;
  private final Side other;
  private final RowVersion version;

  /** The merged history, without its lists and without the effects of an expiry. */
  private final CausalHistory history;

  /** The branches that decide the TTL. */
  private final List<Branch> branches;

  /** The writes of generations that had expired before the key was created concurrently. */
  private final VectorClock expired;

  /** The writes whose elements both sides lose. */
  private final VectorClock voided;

  /** What a side contributes to the merge. */
  private enum Role {
    ORDINARY,
    /** The side lacks contents only because they have expired there, so it removes none. */
    LAPSED,
    /** The side contributes nothing, because the other side stays whole. */
    SUPERSEDED
  }

  private record Side(Entry row, CausalHistory history, Role role) {
    Side(Entry row, Entry opposite) {
      this(row, row.version().history(), roleOf(row, opposite));
    }

    boolean contributes() {
      return role != Role.SUPERSEDED;
    }

    /** The writes that it lacks because of an expiry. */
    VectorClock lapsed() {
      boolean lacksAll = row.hasLapsed() || (role == Role.LAPSED && history.lapsed().size() == 0);
      return lacksAll ? row.version().changes() : history.lapsed();
    }
  }

  RegionConflict(Entry oneRow, Entry otherRow) {
    one = new Side(oneRow, otherRow);
    other = new Side(otherRow, oneRow);
    version = oneRow.version().merge(otherRow.version());
    history =
        version
            .history()
            .withDeleted(deletedBy(one, other).merge(deletedBy(other, one)))
            .withLapsed(
                contributors()
                    .filter(side -> side.role == Role.ORDINARY)
                    .map(side -> side.history.lapsed())
                    .reduce(VectorClock.EMPTY, VectorClock::merge),
                version.isContested())
            .withEmptied(
                contributors()
                    .map(side -> side.history.emptied())
                    .reduce(VectorClock.EMPTY, VectorClock::merge));
    List<Branch> all = mergedBranches();
    List<Branch> ended = all.stream().filter(branch -> hasExpired(branch, all)).toList();
    branches = all.stream().filter(branch -> !ended.contains(branch)).toList();
    expired = ended.stream().map(Branch::additions).reduce(VectorClock.EMPTY, VectorClock::merge);
    voided = contributors().map(this::deletedOf).reduce(expired, VectorClock::merge);
  }

  private Stream<Side> contributors() {
    return Stream.of(one, other).filter(Side::contributes);
  }

  private static Role roleOf(Entry row, Entry opposite) {
    boolean isCovered = opposite.version().coversChanges(row.version());
    if (isCovered != row.version().coversChanges(opposite.version())) {
      // a write-back may stand for a failed write, which must remove nothing
      return isCovered ? Role.SUPERSEDED : Role.ORDINARY;
    } else if (Format10Conflict.beats(opposite, row) && !Format10Conflict.beats(row, opposite)) {
      return Role.SUPERSEDED;
    }
    boolean hasLapsed =
        (row.hasLapsed() && !Format10Conflict.hasSeenLaterDeletion(row, opposite))
            || opposite.version().history().continuesAnyOf(row.version().history().lapsed())
            || Format10Conflict.hasLetLapse(row, opposite);
    return hasLapsed && (!opposite.isTombstone() || opposite.hasLapsed())
        ? Role.LAPSED
        : Role.ORDINARY;
  }

  // Deletions.

  /** A deletion has failed if the other side covers it without knowing of it. */
  private static VectorClock deletedBy(Side side, Side opposite) {
    VectorClock deleted = side.history.deleted();
    boolean hasFailed =
        opposite.row.version().clock().covers(deleted)
            && !opposite.history.deleted().covers(deleted);
    return hasFailed ? VectorClock.EMPTY : deleted;
  }

  /** The writes of a side that the deletions of both sides have made void. */
  private VectorClock deletedOf(Side side) {
    if (history.hasDeleted(side.history.firm())) {
      return side.row.version().changes();
    }
    return side.history.yielding().stream()
        .filter(write -> history.hasDeleted(write.firm()))
        .map(write -> VectorClock.EMPTY.advance(write.actor(), write.counter()))
        .reduce(VectorClock.EMPTY, VectorClock::merge);
  }

  private List<Yielding> mergedYielding() {
    CausalContext mine = ofOne();
    CausalContext theirs = ofOther();
    return CausalHistory.mergeByDots(
            one.history.yielding(),
            dot -> mine.removes(dot, theirs),
            other.history.yielding(),
            dot -> theirs.removes(dot, mine))
        .stream()
        .filter(write -> !voided.includes(write.dot()))
        .toList();
  }

  // Counters.

  private List<Reset> mergedResets() {
    if (!one.contributes() || !other.contributes()) {
      return (one.contributes() ? one : other).history.resets();
    }
    RowVersion mine = one.row.version();
    RowVersion theirs = other.row.version();
    return Reset.merge(
        one.history.resets(),
        dot -> mine.includes(dot, theirs),
        other.history.resets(),
        dot -> theirs.includes(dot, mine));
  }

  /** Whether a counter meets a string in parts, which keeps only its total. */
  private static boolean dividesCounter(Side side, Side opposite) {
    return side.row.elementsOf(DataType.STRING) instanceof SingleElement string
        && string.isCounter()
        && !(opposite.row.elementsOf(DataType.STRING) instanceof SingleElement);
  }

  // TTLs.

  /** The branches of a row. It does not list them if its last change is the only one. */
  private static List<Branch> branchesOf(Entry row, CausalHistory history) {
    if (!history.branches().isEmpty() || (row.isTombstone() && !row.hasLapsed())) {
      return history.branches();
    }
    VectorClock changes = row.version().changes();
    Dot last = changes.latestDot();
    VectorClock additions =
        row.version().generations().history() == null ? changes : history.additions();
    return List.of(
        new Branch(
            last.actor(),
            last.counter(),
            history.firm(),
            additions,
            row.expireAtMillis(),
            row.expiryHybridTime()));
  }

  private List<Branch> mergedBranches() {
    return CausalHistory.mergeByDots(
            one.contributes() ? branchesOf(one.row, one.history) : List.of(),
            dot -> supersedes(one, dot, other),
            other.contributes() ? branchesOf(other.row, other.history) : List.of(),
            dot -> supersedes(other, dot, one))
        .stream()
        .filter(branch -> !history.hasEnded(branch))
        .toList();
  }

  /**
   * The branch of a failed write stays, because it has the TTLs of the writes that it has seen. So
   * does that of a row without a history, which may stand for several writes.
   */
  private static boolean supersedes(Side side, Dot branch, Side opposite) {
    return side.contributes()
        && opposite.row.version().generations().history() != null
        && side.row.version().includes(branch, opposite.row.version())
        && !side.history.skips(branch);
  }

  /**
   * Whether a TTL had ended before the later side created the key, and no command has changed it.
   * Equal times of creation are of one generation, and may be ahead after a wrong clock.
   */
  private boolean hasExpired(Branch branch, List<Branch> all) {
    Side later = one.row.createdMillis() > other.row.createdMillis() ? one : other;
    long createdMillis = later.row.createdMillis();
    return branch.expireAtMillis() < createdMillis
        && one.row.createdMillis() != other.row.createdMillis()
        && !branchesOf(later.row, later.history).contains(branch)
        && stays(later, false)
        && all.stream().noneMatch(next -> changesTtlOf(branch, next, later));
  }

  /** A side that has created the key after an expiry sets only the TTL of the new generation. */
  private boolean changesTtlOf(Branch branch, Branch next, Side later) {
    return BY_TTL_COMMAND.compare(next, branch) > 0
        && history.haveCommonWrite(next.firm(), branch.firm())
        && (!branchesOf(later.row, later.history).contains(next)
            || later.history.haveCommonWrite(next.firm(), branch.firm()));
  }

  /** Whether a side contributes a generation: one with contents, or one that has lapsed. */
  private boolean stays(Side side, boolean asLapsed) {
    return side.contributes()
        && (asLapsed ? side.row.hasLapsed() : !side.row.isTombstone())
        && !history.hasDeleted(side.history.firm());
  }

  private LongStream creations(boolean ofLapsed) {
    return Stream.of(one, other)
        .filter(side -> stays(side, ofLapsed))
        .mapToLong(side -> side.row.createdMillis());
  }

  // The result.

  @Override
  public CausalContext ofOne() {
    return contextOf(one, other);
  }

  @Override
  public CausalContext ofOther() {
    return contextOf(other, one);
  }

  private CausalContext contextOf(Side side, Side opposite) {
    if (!side.contributes() || !opposite.contributes()) {
      return new CausalContext(
          side.contributes() ? version : RowVersion.EMPTY, VectorClock.EMPTY, voided, List.of());
    }
    return new CausalContext(
        side.row.version(),
        mayBeRenewed(side) ? side.lapsed() : VectorClock.EMPTY,
        side.role == Role.LAPSED ? voided.merge(side.history.deleted()) : voided,
        side.history.resets());
  }

  /** What had expired before a side created the key returns only with a branch of the other. */
  private boolean mayBeRenewed(Side side) {
    return side.role == Role.LAPSED
        && (side.row.isTombstone() || !branchesOf(side.row, side.history).containsAll(branches));
  }

  /** Each side has applied its own deletions, so it takes those of both to void what both have. */
  @Override
  public boolean removesCommon() {
    return expired.size() > 0
        || (voided.size() > 0
            && !history.deleted().equals(one.history.deleted())
            && !history.deleted().equals(other.history.deleted()));
  }

  @Override
  public Entry resolved(DataType shown, Elements contents) {
    boolean hasHistory = version.generations().history() != null;
    Branch last = branches.stream().max(BY_TTL_COMMAND).orElse(null);
    long expireAtMillis = last == null ? Entry.NO_EXPIRY : last.expireAtMillis();
    long expiryTime = last == null ? 0 : last.expiryHybridTime();
    if (last == null && (!hasHistory || !contents.isEmpty())) {
      // only failed writes, expiry and rows without a history leave contents without a branch
      Entry later = contributors().map(Side::row).reduce(Conflict::laterExpiry).orElseThrow();
      expireAtMillis = later.expireAtMillis();
      expiryTime = later.expiryHybridTime();
    }
    Entry merged =
        new Entry(shown, version, expireAtMillis, expiryTime, createdMillis(contents), contents);
    return VariantName.given(hasHistory ? withHistory(merged) : merged);
  }

  private Entry withHistory(Entry merged) {
    CausalHistory all =
        history
            .withLapsed(
                contributors().map(this::stillLapsed).reduce(expired, VectorClock::merge),
                history.isContested()
                    || expired.size() > 0
                    || meetsExpiry()
                    || dividesCounter(one, other)
                    || dividesCounter(other, one))
            .withYielding(mergedYielding())
            .withResets(mergedResets());
    CausalHistory listed =
        branches.equals(branchesOf(merged, all)) ? all : all.withBranches(branches);
    return merged.with(version.with(version.generations().with(listed)));
  }

  /** Whether contents that an expiry has freed on one side may matter to the result. */
  private boolean meetsExpiry() {
    return one.contributes()
        && other.contributes()
        && contributors()
            .anyMatch(
                side -> side.role == Role.LAPSED || (side.row.hasLapsed() && !branches.isEmpty()));
  }

  /** What the result lacks because it had expired on a side. */
  private VectorClock stillLapsed(Side side) {
    if (side.role != Role.LAPSED) {
      return side.history.lapsed();
    }
    Side opposite = side.row.version().equals(one.row.version()) ? other : one;
    boolean revives = mayBeRenewed(side) && expired.size() == 0 && !opposite.row.isTombstone();
    return revives ? opposite.history.notContinued(side.lapsed()) : side.lapsed();
  }

  /**
   * The later creation, so that a TTL which had ended before it cannot end the key. The notes of
   * format 10 need the earlier one. An empty result has a time of creation only if it has lapsed.
   */
  private long createdMillis(Elements contents) {
    if (contents.isEmpty()) {
      return branches.isEmpty() ? 0 : creations(true).max().orElse(0);
    }
    boolean keepsEarlier = version.generations().history() == null;
    return (keepsEarlier ? creations(false).min() : creations(false).max()).orElse(0);
  }
}
