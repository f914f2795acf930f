package dev.rondo.storage.writebehind;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.bodies.BodyGarbage;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyLog.Segment;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.writebehind.BodyEvacuator.Evacuation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of replaced and removed bodies. A <i>round</i> chooses the emptiest files of
 * the body log by their {@linkplain BodyGarbage counts}, and has the {@link BodyEvacuator} free
 * them. It reads all heads only if the counts are incomplete, as after a start.
 *
 * <p>A round starts when the garbage has exceeded half the live bodies for a minute. It starts at
 * once when the garbage is twice the live bodies, or as large as the room on the disk. So the files
 * take 1.5 times the size of the bodies, or three times under very many writes.
 *
 * <p>Other rounds {@linkplain #rewrite rewrite} bodies, or only count heads for the {@link
 * DictionaryCollector}. Thread-safe; not for event loops.
 */
public final class BodyCollector {

  private static final Logger LOG = LoggerFactory.getLogger(BodyCollector.class);

  /**
   * The bytes of garbage for each live one at which a round begins. Sessions that are replaced at
   * random are then moved once for ten writes; with 1, three times as often.
   */
  private static final int GARBAGE_FACTOR = 2;

  /**
   * Garbage above this share of the live bytes may stay only for {@link #PATIENT_TICKS}. With the
   * table and the commit log, that keeps the disk within twice the data.
   */
  private static final double LASTING_GARBAGE = 0.5;

  /** A minute. */
  private static final int PATIENT_TICKS = 120;

  /** The share of live bodies up to which a round that was asked for rewrites a file. */
  private static final double IDLE_SHARE = 0.9;

  /** A round ends at this share of the allowed garbage, because further files are fuller. */
  private static final double KEPT_SHARE = 0.75;

  /** The fewest files whose room a round frees if it can, and how many it deletes at once. */
  private static final int PORTION_FILES = 32;

  /** A move that is meant to free disk space must not take much more than the collector expects. */
  private static final double MAX_GROWTH = 1.5;

  /** A file with its count at the beginning of a round. */
  private record Counted(Segment file, long garbageBytes) {
    long liveBytes() {
      return Math.max(0, file.bytes() - garbageBytes);
    }

    double liveShare() {
      return (double) liveBytes() / Math.max(1, file.bytes());
    }
  }

  /**
   * Positions of the body log; the end is not included.
   *
   * @param isForced whether an operator has asked for its rewrite
   */
  private record Range(long start, long end, boolean isForced) {
    boolean overlaps(Segment file) {
      return file.start() < end && file.start() + file.bytes() > start;
    }

    Range with(@Nullable Range other) {
      return other == null
          ? this
          : new Range(
              Math.min(start, other.start), Math.max(end, other.end), isForced || other.isForced);
    }
  }

  private final BodyLog bodies;
  private final TableWriter writer;
  private final BodyEvacuator evacuator;
  private final HeadCensus census;
  private final CommitQueue commits;
  private final DiskGuard guard;
  private final RowCounts counts;
  private final BackgroundBudget budget;
  private final long fileBytes;
  private final DictionaryCollector dictionaries;

  /** The bodies that are to be compressed anew; null for none. */
  private final AtomicReference<@Nullable Range> toRewrite = new AtomicReference<>();

  /** The files that the last tick has emptied. */
  @GuardedBy("this")
  private @Nullable Evacuation emptied;

  /** Whether an ordinary round has moved bodies, which may keep a retired dictionary. */
  @GuardedBy("this")
  private boolean hasCopied;

  /** Whether a round has begun since the start. */
  @GuardedBy("this")
  private boolean hasBegun;

  /** The garbage that the last round was not meant to free, or could not. */
  @GuardedBy("this")
  private long leftBytes;

  /** For how many ticks since the last round the garbage was above {@link #LASTING_GARBAGE}. */
  @GuardedBy("this")
  private long ticksWithGarbage;

  /**
   * @param fileBytes about how long a file of the body log gets
   */
  public BodyCollector(
      BodyLog bodies,
      BodyEvacuator evacuator,
      HeadCensus census,
      TableWriter writer,
      CommitQueue commits,
      DiskGuard guard,
      RowCounts counts,
      BackgroundBudget budget,
      long fileBytes) {
    this.budget = budget;
    this.bodies = bodies;
    this.writer = writer;
    this.evacuator = evacuator;
    this.census = census;
    this.commits = commits;
    this.guard = guard;
    this.counts = counts;
    this.fileBytes = fileBytes;
    this.dictionaries = new DictionaryCollector(bodies, counts);
  }

  /** Runs a round, whose last files the next call deletes, so that the simulator acts between. */
  public synchronized void tick() {
    if (emptied != null) {
      deleteEmptied();
    } else if (commits.failure() == null && !writer.isFailing()) {
      runIfDue();
    }
  }

  /**
   * When the disk is about to fill, failing writes would harm clients more than a delay. That also
   * hurries a rewrite, because the next round waits for it.
   */
  private boolean isUrgent() {
    return guard.roomBytes() < Math.max(garbageBytes(), bodies.diskBytes() / 16);
  }

  @GuardedBy("this")
  private void runIfDue() {
    followCopies();
    Range range = dueRewrite();
    long allowed = allowedBytesIfDue();
    if (allowed >= 0) {
      recountIfIncomplete();
      long garbage = beginRound();
      // a little above the average, so that equal files are all taken
      double average = 1 - (double) garbage / Math.max(1, bodies.diskBytes());
      long wanted = Math.max(garbage - (long) (KEPT_SHARE * allowed), PORTION_FILES * fileBytes);
      empty(choose(average + (1 - average) / 16, wanted));
    } else if (range != null) {
      rewriteSome(range);
    } else if (dictionaries.isDue() && census.knowsAllHeads()) {
      recount(BackgroundJob.COLLECTION);
      empty(choose(0, Long.MAX_VALUE)); // files without live bodies
    }
  }

  /**
   * Has the next rounds move the bodies between two positions, stored as new ones are. Never waits.
   */
  public void rewrite(long start, long end) {
    toRewrite.updateAndGet(new Range(start, end, false)::with);
  }

  /** As {@link #rewrite} for all bodies, even if they have to be stored plain. */
  void rewriteAll() {
    toRewrite.updateAndGet(new Range(0, bodies.end(), true)::with);
  }

  public boolean isRewriting() {
    return dueRewrite() != null;
  }

  /**
   * An automatic rewrite waits until new bodies are compressed, unless it has to make room for a
   * dictionary.
   */
  private @Nullable Range dueRewrite() {
    Range range = toRewrite.get();
    Dictionaries all = bodies.dictionaries();
    boolean waits = !all.isCompressing() && all.count() < DictionaryLearner.MAX_DICTIONARIES;
    return range != null && (range.isForced() || !waits) ? range : null;
  }

  /** Extends a forced rewrite to the bodies that left its range with a retired dictionary. */
  @GuardedBy("this")
  private void followCopies() {
    Range range = toRewrite.get();
    if (hasCopied && range != null && range.isForced()) {
      hasCopied = false;
      bodies.dictionaries().retired().forEach(id -> rewrite(0, bodies.usage().endOf(id)));
    }
  }

  /** The last round finds nothing to move, and deletes the dictionaries that were left. */
  @GuardedBy("this")
  private void rewriteSome(Range range) {
    commits.commitAndWait(); // so that the files have the whole range
    // bodies may grow, so these rounds must not use the space that min-free-disk reserves
    Evacuation evacuation =
        evacuator.begin(
            budget.of(BackgroundJob.COMPRESSION),
            this::isUrgent,
            (record, body) -> recompress(record, body, true),
            Math.min(Math.max(0, guard.roomBytes()) / 2, guard.freeBytes() / 4));
    int files = 0;
    for (Segment file : bodies.segments()) {
      if (files < PORTION_FILES && range.overlaps(file) && evacuation.hasRoomFor(file)) {
        files += evacuation.empty(file) ? 1 : 0;
      }
    }
    var _ = evacuation.finish();
    if (files == 0) {
      if (bodies.segments().stream().anyMatch(range::overlaps)) {
        LOG.warn("some values were not compressed anew: the disk is too full, or they are corrupt");
      }
      recount(BackgroundJob.COMPRESSION);
      toRewrite.compareAndSet(range, null);
    }
  }

  /**
   * The body as a new write would store it; null if it is to be copied as it is.
   *
   * @param rewrites whether it has to leave a retired dictionary, even if it grows much
   */
  private byte @Nullable [] recompress(BodyRecord record, Body body, boolean rewrites) {
    Dictionaries all = bodies.dictionaries();
    if (body.dictionary() == all.currentId() || !(rewrites || all.isCompressing())) {
      return null;
    }
    byte[] stored = all.recompress(record.key(), record.body());
    return stored != null && (rewrites || stored.length <= MAX_GROWTH * body.recordBytes())
        ? stored
        : null;
  }

  /** Writes the table, and frees nearly all garbage. */
  public void collectAll() {
    writer.writeAll();
    collect(Long.MAX_VALUE);
  }

  /** Runs a whole round that frees about {@code wantedBytes} of garbage, if there is as much. */
  public synchronized void collect(long wantedBytes) {
    deleteEmptied();
    commits.commitAndWait(); // only committed changes are counted
    recountIfIncomplete();
    var _ = beginRound();
    free(wantedBytes);
  }

  /** Frees about this much of the counted garbage, and does not postpone the next round. */
  public synchronized void free(long wantedBytes) {
    deleteEmptied();
    empty(choose(IDLE_SHARE, wantedBytes));
    deleteEmptied();
  }

  /** While the counts of the files are incomplete, those of the rows give an estimate. */
  private long garbageBytes() {
    long all = bodies.diskBytes();
    long estimate = bodies.garbage().isComplete() ? 0 : all - storedBytes();
    return Math.max(0, Math.min(all, Math.max(estimate, bodies.garbage().bytes())));
  }

  private long storedBytes() {
    return Math.max(0, counts.bytes() - bodies.usage().savedBytes());
  }

  /** Counts a tick. Returns how much garbage is allowed if a round is due, and otherwise -1. */
  @GuardedBy("this")
  private long allowedBytesIfDue() {
    if (!hasBegun && guard.isFull()) {
      return bodies.diskBytes() > 0 ? 0 : -1;
    }
    long garbage = garbageBytes();
    leftBytes = Math.min(leftBytes, garbage);
    if (garbage == leftBytes) {
      return -1;
    }
    long live = bodies.diskBytes() - garbage;
    long lasting = (long) (LASTING_GARBAGE * live);
    ticksWithGarbage = garbage > lasting ? ticksWithGarbage + 1 : 0;
    long usual = ticksWithGarbage > PATIENT_TICKS ? lasting : GARBAGE_FACTOR * live;
    long allowed = Math.max(0, Math.min(usual + 2 * fileBytes, guard.roomBytes()));
    // on a full disk, too, a round must free enough to be worth moving nearly full files
    long worthwhile = Math.max(allowed / 8, Math.max(storedBytes(), fileBytes) / 32);
    return garbage > allowed && garbage - leftBytes > worthwhile ? allowed : -1;
  }

  /** Returns the garbage, which the round has left until it frees some. */
  @GuardedBy("this")
  private long beginRound() {
    hasBegun = true;
    ticksWithGarbage = 0;
    leftBytes = garbageBytes();
    return leftBytes;
  }

  /**
   * The files with garbage that are to be emptied, the emptiest first.
   *
   * @param maxShare of live bodies in a file
   */
  @GuardedBy("this")
  private Deque<Counted> choose(double maxShare, long wantedBytes) {
    Deque<Counted> round = new ArrayDeque<>();
    if (!census.knowsAllHeads()) {
      LOG.warn("no disk space is freed: the heads in a damaged file may refer to any body");
      return round;
    }
    List<Counted> sparse =
        bodies.segments().stream()
            .map(file -> new Counted(file, bodies.garbage().bytesOf(file)))
            .filter(file -> file.liveShare() <= maxShare && file.liveShare() < 1)
            .sorted(Comparator.comparingDouble(Counted::liveShare))
            .toList();
    long chosenBytes = 0;
    for (int i = 0; i < sparse.size() && chosenBytes < wantedBytes; i++) {
      round.add(sparse.get(i));
      chosenBytes += sparse.get(i).garbageBytes();
    }
    return round;
  }

  /** Empties the files of a round, and deletes all but the last portion. */
  @GuardedBy("this")
  private void empty(Deque<Counted> round) {
    long freeBytes = guard.freeBytes();
    long end = bodies.end();
    while (!round.isEmpty()) {
      deleteEmptied();
      // Deleting a file frees nothing while a checkpoint links to it. The moves must not use up the
      // space that min-free-disk reserves.
      long movedBytes = bodies.end() - end;
      if (movedBytes > 0
          && guard.roomBytes() == 0
          && freeBytes - guard.freeBytes() > movedBytes / 2) {
        return;
      }
      emptied = emptyPortion(round);
    }
  }

  /** Takes the next files of a round. Those that do not fit on the disk are left out. */
  @GuardedBy("this")
  private Evacuation emptyPortion(Deque<Counted> round) {
    // each portion writes the table
    long most = Math.max(PORTION_FILES, bodies.diskBytes() / fileBytes / PORTION_FILES);
    long roomBytes = guard.freeBytes() / 4;
    List<Counted> portion = new ArrayList<>();
    long movedBytes = 0;
    while (portion.size() < most
        && !round.isEmpty()
        && movedBytes + round.element().liveBytes() <= roomBytes) {
      movedBytes += round.element().liveBytes();
      portion.add(round.remove());
    }
    if (portion.isEmpty()) {
      round.clear();
    }
    hasCopied |= !portion.isEmpty();
    Evacuation evacuation =
        evacuator.begin(
            budget.of(BackgroundJob.COLLECTION),
            this::isUrgent,
            (record, body) -> recompress(record, body, false),
            roomBytes);
    List<Boolean> isEmpty = evacuation.emptyAll(portion.stream().map(Counted::file).toList());
    for (int i = 0; i < portion.size(); i++) {
      leftBytes -= isEmpty.get(i) ? Math.min(leftBytes, portion.get(i).garbageBytes()) : 0;
    }
    return evacuation;
  }

  @GuardedBy("this")
  private void deleteEmptied() {
    Evacuation ending = emptied;
    emptied = null;
    if (ending != null) {
      var _ = ending.finish();
    }
  }

  @GuardedBy("this")
  private void recountIfIncomplete() {
    if (!bodies.garbage().isComplete()) {
      recount(BackgroundJob.COLLECTION);
    }
  }

  /** Reads all heads, corrects the counts, and deletes the dictionaries without rows. */
  @GuardedBy("this")
  private void recount(BackgroundJob job) {
    BodyGarbage garbage = bodies.garbage();
    commits.commitAndWait(); // a change that is committed after the cut would count twice
    List<Segment> files = bodies.segments();
    long[] starts = files.stream().mapToLong(Segment::start).toArray();
    long[] missingBytes = new long[starts.length];
    BitSet used = new BitSet();
    DictionaryCollector.Census users = dictionaries.begin();
    boolean isComplete = false;
    garbage.setComplete(true); // before the cut, so that a FLUSHALL during the census resets it
    try {
      isComplete =
          census.read(
              budget.of(job).steps(this::isUrgent),
              () -> {
                users.cut();
                Arrays.setAll(
                    missingBytes, i -> files.get(i).bytes() - garbage.bytesOf(files.get(i)));
              },
              (_, body) -> {
                users.add(body);
                int found = Arrays.binarySearch(starts, body.id());
                int index = found >= 0 ? found : -found - 2;
                if (index >= 0 && files.get(index).contains(body.id())) {
                  missingBytes[index] -= body.recordBytes();
                  used.set(index);
                }
              });
    } finally {
      if (!isComplete) {
        garbage.setComplete(false);
      }
    }
    if (isComplete) {
      users.complete();
      for (int i = 0; i < starts.length; i++) {
        garbage.correct(files.get(i), missingBytes[i]);
        if (!used.get(i)) {
          evacuator.foundUnused(files.get(i));
        }
      }
    }
  }
}
