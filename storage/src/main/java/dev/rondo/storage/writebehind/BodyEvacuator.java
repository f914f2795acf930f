package dev.rondo.storage.writebehind;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyLog.Segment;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.bodies.GarbageMarks;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rows.BodyMover;
import dev.rondo.storage.rows.BodyMover.Recoder;
import dev.rondo.storage.rows.RowLookup.Loaded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the live bodies out of files of the body log, and deletes these. It reads a file in order,
 * and the heads of the records that are not marked as garbage, so a file costs the same in a store
 * of any size.
 *
 * <p>No count decides a deletion. A file is deleted when all of this holds:
 *
 * <ul>
 *   <li>Each of its records was moved, or has a head that names another body, or has a verified
 *       {@linkplain GarbageMarks mark}; or a complete census found no head for it. No head returns
 *       to a body that it has left, except in a rollback.
 *   <li>No commit has failed since the first head was read, so there was no rollback.
 *   <li>The table has all these heads, so no crash brings an older one back.
 * </ul>
 *
 * <p>A reader that finds its file deleted reads the head again, and a checkpoint has its own links.
 * Thread-safe, and evacuations may overlap; not for event loops.
 */
public final class BodyEvacuator {
  private static final Logger LOG = LoggerFactory.getLogger(BodyEvacuator.class);

  /** Heads that are read together. A thread waits for the log once for all their moves. */
  private static final int BATCH_BODIES = 256;

  /** Moves that are committed together. */
  private static final int STEP_BODIES = 64;

  /**
   * A body that may be live.
   *
   * @param record null if it was not read
   */
  private record Candidate(Key key, Body body, @Nullable BodyRecord record) {}

  private final BodyLog bodies;
  private final BodyMover mover;
  private final HeadCensus census;
  private final TableWriter writer;
  private final CommitQueue commits;

  /**
   * All bodies that a census has found in a file, if there were none or the file cannot be read in
   * order. No head comes to an ended file, so one census is enough.
   */
  private final Map<Segment, List<Candidate>> listed = new ConcurrentHashMap<>();

  private volatile boolean isCancelled;

  public BodyEvacuator(
      BodyLog bodies, BodyMover mover, HeadCensus census, TableWriter writer, CommitQueue commits) {
    this.bodies = bodies;
    this.mover = mover;
    this.census = census;
    this.writer = writer;
    this.commits = commits;
  }

  /**
   * Begins to empty some files.
   *
   * @param account is charged for the work
   * @param isUrgent whether the work must not wait for the budget
   * @param maxBytes about how much may be appended to the body log
   */
  Evacuation begin(JobAccount account, BooleanSupplier isUrgent, Recoder recoder, long maxBytes) {
    return new Evacuation(account, isUrgent, recoder, maxBytes);
  }

  /** A complete census has found no head for a file that ended before it, so nobody reads it. */
  void foundUnused(Segment file) {
    listed.put(file, List.of());
    if (!bodies.has(file)) {
      listed.remove(file);
    }
  }

  /** Ends each evacuation early, now and in future. */
  public void cancel() {
    isCancelled = true;
    census.cancel();
  }

  /** Files that are deleted together, because that writes the table. */
  final class Evacuation {
    private final JobAccount account;
    private final BooleanSupplier isUrgent;
    private final Recoder recoder;
    private final int failures = commits.failures();

    /** A failure is counted before its rollback, so this is read after the count. */
    private final boolean beganHealthy = commits.failure() == null;

    private final Set<Segment> emptied = ConcurrentHashMap.newKeySet();
    private final AtomicLong leftBytes;

    private Evacuation(
        JobAccount account, BooleanSupplier isUrgent, Recoder recoder, long maxBytes) {
      this.account = account;
      this.isUrgent = isUrgent;
      this.recoder = recoder;
      this.leftBytes = new AtomicLong(maxBytes);
    }

    /** Whether the live bodies of a file may still be appended, if its count is right. */
    boolean hasRoomFor(Segment file) {
      return file.bytes() - bodies.garbage().bytesOf(file) <= leftBytes.get();
    }

    /** As {@link #empty} for each file. One thread cannot follow the writes of a large node. */
    List<Boolean> emptyAll(List<Segment> files) {
      return account.reads().runAll(files, this::empty);
    }

    /**
     * Moves the live bodies out of a file; false if one stays.
     *
     * @param file one of {@link BodyLog#segments}
     */
    boolean empty(Segment file) {
      commits.skipEarlierFailures(); // finish() notices those that matter
      JobSteps steps = account.steps(isUrgent);
      boolean isEmpty =
          !mustStop()
              && census.knowsAllHeads()
              && (listed.containsKey(file)
                  ? emptyListed(file, steps)
                  : scan(file, bodies.garbage().marksOf(file), steps));
      if (isEmpty) {
        emptied.add(file);
      }
      return isEmpty;
    }

    private boolean scan(Segment file, GarbageMarks marks, JobSteps steps) {
      List<Candidate> batch = new ArrayList<>();
      byte[] buffer = new byte[(int) Math.min(BodyLog.PART_BYTES, file.bytes())];
      boolean isEmpty = true;
      for (long offset = 0; offset < file.bytes(); ) {
        int passed = readPart(file, offset, buffer, marks, batch);
        if (passed == 0) {
          return bodies.has(file) && emptyListed(file, steps);
        }
        offset += passed;
        if (batch.size() >= BATCH_BODIES || offset == file.bytes()) {
          isEmpty &= moveAll(batch, steps);
          batch.clear();
        }
        if (mustStop()) {
          return false;
        }
        steps.pause();
      }
      return isEmpty && (marks.isBalanced() || scan(file, GarbageMarks.none(), steps));
    }

    /** Adds the unmarked records at an offset to a batch. Returns the bytes passed; 0 at damage. */
    private int readPart(
        Segment file, long offset, byte[] buffer, GarbageMarks marks, List<Candidate> batch) {
      try {
        return bodies.readPart(
            file,
            offset,
            buffer,
            marks::take,
            (record, position) ->
                batch.add(new Candidate(record.key(), record.at(position), record)));
      } catch (StoreException e) {
        requireDamage(e);
        LOG.warn("the body log cannot be read at position {}", file.start() + offset, e);
        return 0;
      }
    }

    /** Rethrows any failure other than a damaged or unreadable part of a file. */
    private static void requireDamage(StoreException failure) {
      if (failure.kind() != StoreException.Kind.CORRUPT
          && failure.kind() != StoreException.Kind.IO) {
        throw failure;
      }
    }

    private boolean mustStop() {
      return isCancelled || leftBytes.get() < 0;
    }

    /** Only the heads know where the records after a damaged or torn one begin. */
    private boolean emptyListed(Segment file, JobSteps steps) {
      List<Candidate> known = listed.get(file);
      List<Candidate> all = known != null ? known : list(file, steps);
      if (all == null) {
        return false;
      }
      listed.put(file, all);
      boolean isEmpty = true;
      for (int from = 0; from < all.size() && !mustStop(); from += BATCH_BODIES) {
        isEmpty &= moveAll(all.subList(from, Math.min(all.size(), from + BATCH_BODIES)), steps);
      }
      return isEmpty && !mustStop();
    }

    /** The bodies of a file that have a head; null if some heads cannot be read. */
    private @Nullable List<Candidate> list(Segment file, JobSteps steps) {
      List<Candidate> found = new ArrayList<>();
      boolean isComplete =
          census.read(
              steps,
              () -> {},
              (row, body) -> {
                Key physical = file.contains(body.id()) ? row.key() : null;
                if (physical != null) {
                  found.add(new Candidate(physical, body, null));
                }
              });
      return isComplete ? found : null;
    }

    private boolean moveAll(List<Candidate> batch, JobSteps steps) {
      List<Loaded> heads = account.reads().readAll(batch, each -> mover.head(each.key()));
      boolean isEmpty = true;
      for (int i = 0; i < batch.size() && !mustStop(); i++) {
        Candidate each = batch.get(i);
        BodyRecord record = each.record() != null ? each.record() : readOrNull(each);
        isEmpty &=
            mover.moves(
                heads.get(i),
                each.body().id(),
                record,
                recoder,
                length -> leftBytes.addAndGet(-length));
        if ((i + 1) % STEP_BODIES == 0) {
          commits.commitSoon();
          steps.pause();
        }
      }
      commits.commitAndWait();
      if (writer.isBehind()) {
        writer.writeAll();
      }
      return isEmpty && !mustStop();
    }

    private @Nullable BodyRecord readOrNull(Candidate wanted) {
      long position = wanted.body().id();
      try {
        BodyRecord record = bodies.read(position, wanted.body().recordBytes());
        return record != null && record.key().equals(wanted.key()) ? record : null;
      } catch (StoreException e) {
        requireDamage(e);
        LOG.warn(
            "the body at position {} is damaged; its file stays until its key changes", position);
        return null;
      }
    }

    /** Deletes the files that were emptied, on any thread, and returns them. */
    List<Segment> finish() {
      if (emptied.isEmpty()) {
        return List.of();
      }
      writer.writeAll();
      if (!beganHealthy || commits.failures() != failures) {
        return List.of(); // a rollback may have brought back a row that looked replaced
      }
      List<Segment> files =
          emptied.stream().sorted(Comparator.comparingLong(Segment::start)).toList();
      for (Segment file : files) {
        bodies.delete(file);
        listed.remove(file);
      }
      return files;
    }
  }
}
