package dev.rondo.storage.writebehind;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.rows.BodyMover;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of replaced and removed bodies. A <i>round</i> reads all heads of the table
 * to find the sparse files of the body log, moves their live bodies to its end, and deletes them.
 * An estimate decides only when a round begins, so a crash leaves nothing to correct.
 *
 * <p>A move changes only a head. A file is deleted when the table has the new heads, because the
 * commit log may have older ones until then. Thread-safe; not for event loops.
 *
 * <p>A round starts when the garbage has exceeded half the live bodies for a minute. It starts at
 * once when the garbage is twice the live bodies, or as large as the room on the disk. So the files
 * take 1.5 times the size of the bodies, or three times under very many writes.
 *
 * <p>Other rounds {@linkplain #rewrite rewrite} bodies, or only count heads for the {@link
 * DictionaryCollector}.
 */
public final class BodyCollector {

  private static final Logger LOG = LoggerFactory.getLogger(BodyCollector.class);

  /**
   * A round begins at so many bytes of garbage for each live one. Sessions that are replaced at
   * random are then moved once for five writes; with 1, three times as often.
   */
  private static final int GARBAGE_FACTOR = 2;

  /**
   * Garbage above this share of the live bytes may stay only for {@link #PATIENT_TICKS}. With the
   * table and the commit log, that keeps the disk within twice the data.
   */
  private static final double LASTING_GARBAGE = 0.5;

  /** A minute. */
  private static final int PATIENT_TICKS = 120;

  /** The share of live bodies up to which an idle node rewrites a file. */
  private static final double IDLE_SHARE = 0.9;

  /** Moves that are committed together. */
  private static final int STEP_BODIES = 64;

  /**
   * Positions of the body log; the end is not included.
   *
   * @param isForced whether an operator has asked for its rewrite
   */
  private record Range(long start, long end, boolean isForced) {
    boolean overlaps(BodyLog.Segment file) {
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
  private final Table table;
  private final UnreadableRows unreadable;
  private final BodyMover mover;
  private final CommitQueue commits;
  private final DiskGuard guard;
  private final RowCounts counts;
  private final BackgroundBudget budget;
  private final long fileBytes;
  private final DictionaryCollector dictionaries;

  /** The bodies that are to be compressed anew; null for none. */
  private final AtomicReference<@Nullable Range> toRewrite = new AtomicReference<>();

  /** The files of the round in progress. */
  @GuardedBy("this")
  private @Nullable List<SparseFiles.Sparse> round;

  /** Of the present call. */
  @GuardedBy("this")
  private JobSteps steps = JobSteps.UNLIMITED;

  /** Whether an ordinary round has moved bodies, which may keep a retired dictionary. */
  @GuardedBy("this")
  private boolean hasCopied;

  /** Whether a round has measured the garbage since the start. */
  @GuardedBy("this")
  private boolean isMeasured;

  /** The garbage, less what the body log counts as released. */
  @GuardedBy("this")
  private long correctionBytes;

  /** The garbage that the last round was not meant to free, or could not. */
  @GuardedBy("this")
  private long leftBytes;

  /** For how many ticks since the last round the garbage was above {@link #LASTING_GARBAGE}. */
  @GuardedBy("this")
  private long ticksWithGarbage;

  private volatile boolean isCancelled;

  /**
   * @param fileBytes about how long a file of the body log gets
   */
  public BodyCollector(
      BodyLog bodies,
      TableWriter writer,
      Table table,
      UnreadableRows unreadable,
      BodyMover mover,
      CommitQueue commits,
      DiskGuard guard,
      RowCounts counts,
      BackgroundBudget budget,
      long fileBytes) {
    this.budget = budget;
    this.bodies = bodies;
    this.writer = writer;
    this.table = table;
    this.unreadable = unreadable;
    this.mover = mover;
    this.commits = commits;
    this.guard = guard;
    this.counts = counts;
    this.fileBytes = fileBytes;
    this.dictionaries = new DictionaryCollector(bodies, counts);
  }

  /** Begins a round or ends one: two calls, so that the simulator lets rows change between. */
  public synchronized void tick() {
    workAs(BackgroundJob.COLLECTION);
    if (round != null) {
      finish();
    } else if (commits.failure() == null && !writer.isFailing()) {
      beginIfDue();
    }
  }

  @GuardedBy("this")
  private void workAs(BackgroundJob job) {
    steps = budget.of(job).steps(this::isUrgent);
  }

  /**
   * When the disk is about to fill, failing writes would harm clients more than a delay. That also
   * hurries a rewrite, because the next round waits for it.
   */
  private synchronized boolean isUrgent() {
    return guard.roomBytes() < Math.max(garbageBytes(), bodies.diskBytes() / 16);
  }

  @GuardedBy("this")
  private void beginIfDue() {
    followCopies();
    Range range = dueRewrite();
    if (isDue()) {
      // a little above the average, so that equal files are all taken
      double average = 1 - (double) garbageBytes() / Math.max(1, bodies.diskBytes());
      begin(average + (1 - average) / 16);
    } else if (range != null) {
      workAs(BackgroundJob.COMPRESSION);
      rewriteSome(range);
    } else if (dictionaries.isDue() && knowsAllHeads()) {
      var unused = free(choose(survey(0, file -> false), 0));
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

  /** An automatic rewrite waits for a current dictionary, unless it has to make room for one. */
  private @Nullable Range dueRewrite() {
    Range range = toRewrite.get();
    Dictionaries all = bodies.dictionaries();
    boolean waits = !all.hasCurrent() && all.count() < DictionaryLearner.MAX_DICTIONARIES;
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
    List<BodyLog.Segment> freed = free(choose(survey(0, range::overlaps), guard.roomBytes() / 2));
    if (freed.stream().noneMatch(range::overlaps) && !isCancelled) {
      if (bodies.segments().stream().anyMatch(range::overlaps)) {
        LOG.warn("some values were not compressed anew: the disk is too full, or they are corrupt");
      }
      toRewrite.compareAndSet(range, null);
    }
  }

  /** Frees nearly all garbage. */
  public synchronized void collectAll() {
    workAs(BackgroundJob.COLLECTION);
    begin(IDLE_SHARE);
    finish();
  }

  /** Ends the round in progress early, now and in future. */
  public void cancel() {
    isCancelled = true;
  }

  /** The counts of all rows also show what an earlier process or a FLUSHALL has left. */
  @GuardedBy("this")
  private long garbageBytes() {
    long all = bodies.diskBytes();
    long counted = Math.min(all, correctionBytes + bodies.releasedBytes());
    return Math.max(0, Math.max(counted, all - storedBytes()));
  }

  private long storedBytes() {
    return Math.max(0, counts.bytes() - bodies.usage().savedBytes());
  }

  @GuardedBy("this")
  private boolean isDue() {
    if (!isMeasured && guard.isFull()) {
      return bodies.diskBytes() > 0;
    }
    long garbage = garbageBytes();
    if (garbage <= leftBytes) {
      return false;
    }
    long live = bodies.diskBytes() - garbage;
    long lasting = (long) (LASTING_GARBAGE * live);
    ticksWithGarbage = garbage > lasting ? ticksWithGarbage + 1 : 0;
    long usual = ticksWithGarbage > PATIENT_TICKS ? lasting : GARBAGE_FACTOR * live;
    long allowed = Math.min(usual + 2 * fileBytes, guard.roomBytes());
    // on a full disk, too, a round must free enough to be worth reading all heads
    long worthwhile = Math.max(allowed / 2, Math.max(storedBytes(), fileBytes) / 32);
    return garbage > allowed && garbage - leftBytes > worthwhile;
  }

  @GuardedBy("this")
  private void begin(double maxShare) {
    round = null;

    ticksWithGarbage = 0;
    SparseFiles files = survey(maxShare, file -> false);
    isMeasured = true;
    leftBytes = files.denseGarbageBytes();
    round = choose(files, Long.MAX_VALUE);
  }

  private boolean knowsAllHeads() {
    return unreadable.isWhole(0, Slots.COUNT - 1);
  }

  /** Reads all heads, corrects the estimates, and deletes the dictionaries without rows. */
  @GuardedBy("this")
  private SparseFiles survey(double maxShare, Predicate<BodyLog.Segment> rewritten) {
    long released = bodies.releasedBytes();
    SparseFiles files = new SparseFiles(bodies.segments(), maxShare, rewritten);
    DictionaryCollector.Census census = dictionaries.begin();
    // After this, a head refers to one of these files only if its row in the table does.
    List<Table.Cursor> cursor = new ArrayList<>(1);
    writer.writeThen(
        endGeneration -> {
          census.cut();
          endGeneration.run();
        },
        () -> cursor.add(table.cursor(Family.ROWS, null, true)));
    try (Table.Cursor heads = cursor.get(0)) {
      RowWalk rows = new RowWalk(heads, unreadable);
      IntSupplier rowHash =
          () -> {
            Key physical = rows.key();
            return physical == null ? 0 : mover.rowHashOf(physical);
          };
      for (boolean more = rows.seek(new byte[0]); more && !isCancelled; more = rows.next()) {
        Body body = rows.body();
        if (body != null && body.isLogged()) {
          files.add(body, rowHash);
          census.add(body);
        }
        steps.pause();
      }
    }
    correctionBytes = files.garbageBytes() - released;
    if (knowsAllHeads() && !isCancelled) {
      census.complete();
    }
    return files;
  }

  private List<SparseFiles.Sparse> choose(SparseFiles files, long maxMovedBytes) {
    if (!knowsAllHeads()) {
      LOG.warn("no disk space is freed: the heads in a damaged file may refer to any body");
      return List.of();
    }
    return isCancelled ? List.of() : files.emptiest(Math.min(maxMovedBytes, guard.freeBytes() / 4));
  }

  @GuardedBy("this")
  private void finish() {
    List<SparseFiles.Sparse> ending = round;
    round = null;
    if (ending == null || isCancelled) {
      return;
    }
    long before = correctionBytes;
    var unused = free(ending);
    if (correctionBytes == before) {
      leftBytes = garbageBytes(); // another round would free nothing either
    }
  }

  /** Moves the bodies out of some files, and returns those that it could delete. */
  @GuardedBy("this")
  private List<BodyLog.Segment> free(List<SparseFiles.Sparse> files) {
    List<BodyLog.Segment> freed = new ArrayList<>();
    List<SparseFiles.Sparse> emptied = new ArrayList<>();
    for (SparseFiles.Sparse file : files) {
      if (file.count() == 0) {
        delete(file);
        freed.add(file.segment);
      } else if (empties(file)) {
        emptied.add(file);
        freed.add(file.segment);
      }
    }
    if (!emptied.isEmpty()) {
      // Throws if any commit has failed meanwhile, which may bring back a row that looked replaced.
      writer.writeAll();
      emptied.forEach(this::delete);
    }
    leftBytes = Math.min(leftBytes, garbageBytes());
    return freed;
  }

  @GuardedBy("this")
  private void delete(SparseFiles.Sparse file) {
    bodies.delete(file.segment);
    correctionBytes -= file.garbageBytes();
  }

  /** Moves the bodies out of a file; false if one stays. */
  @GuardedBy("this")
  private boolean empties(SparseFiles.Sparse file) {
    hasCopied |= !file.isRewritten;
    boolean isEmpty = true;
    for (int i = 0; i < file.count() && !isCancelled; i++) {
      isEmpty &= mover.moves(file.position(i), file.length(i), file.rowHash(i), file.isRewritten);
      if ((i + 1) % STEP_BODIES == 0 || i + 1 == file.count()) {
        commits.commitAndWait();
        if (writer.isBehind()) {
          writer.writeAll();
        }
        steps.pause();
      }
    }
    return isEmpty && !isCancelled;
  }
}
