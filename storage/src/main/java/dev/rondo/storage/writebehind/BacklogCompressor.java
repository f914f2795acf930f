package dev.rondo.storage.writebehind;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.rows.BodyMover;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the live bodies of the {@link CompressionBacklog} with compressed copies, the oldest
 * first. Bodies that do not shrink stay where they are. The {@link BodyCollector} frees the space.
 * Thread-safe; not for event loops.
 */
public final class BacklogCompressor {
  private static final Logger LOG = LoggerFactory.getLogger(BacklogCompressor.class);

  /** About a millisecond of work, which is committed together. */
  private static final int STEP_BYTES = 64 << 10;

  /** Emptier files are left to the collector, which compresses the bodies that it moves. */
  private static final double MAX_GARBAGE_SHARE = 0.95;

  private final CompressionBacklog backlog;
  private final BodyLog bodies;
  private final BodyMover mover;
  private final BodyCollector collector;
  private final CommitQueue commits;
  private final TableWriter writer;
  private final JobAccount account;
  private final long fileBytes;
  private volatile boolean isCancelled;

  /** The start of the file of the last step. */
  @GuardedBy("this")
  private long begunFile;

  /**
   * @param fileBytes about how long a file of the body log gets
   */
  public BacklogCompressor(
      CompressionBacklog backlog,
      BodyLog bodies,
      BodyMover mover,
      BodyCollector collector,
      CommitQueue commits,
      TableWriter writer,
      JobAccount account,
      long fileBytes) {
    this.backlog = backlog;
    this.bodies = bodies;
    this.mover = mover;
    this.collector = collector;
    this.commits = commits;
    this.writer = writer;
    this.account = account;
    this.fileBytes = fileBytes;
  }

  /** Works until the backlog is empty, or has to wait. */
  public synchronized void tick() {
    backlog.saveIfMoved();
    if (!isDue()) {
      return;
    }
    JobSteps steps = account.steps();
    long start = backlog.start();
    long end = backlog.end();
    commits.commitAndWait(); // so that the files have the whole range
    while (backlog.start() < end && isDue()) {
      long next = step(backlog.start());
      commits.commitAndWait();
      if (bodies.dictionaries().hasCurrent()) { // otherwise the step may have left some plain
        backlog.advance(next == 0 ? end : Math.min(next, end));
      }
      backlog.saveIfMoved();
      if (writer.isBehind()) {
        writer.writeAll();
      }
      steps.pause();
    }
    if (backlog.start() - start >= fileBytes) {
      collector.deleteEmptyFiles();
    }
  }

  /** Returns where to continue; 0 at the end of the log. */
  @GuardedBy("this")
  private long step(long position) {
    BodyLog.Segment file = bodies.fileFrom(position);
    if (file != null && file.start() != begunFile) { // later, its own moves would empty the file
      begunFile = file.start();
      if (bodies.garbage().bytesOf(file) > MAX_GARBAGE_SHARE * file.bytes()) {
        return file.start() + file.bytes();
      }
    }
    try {
      return bodies.readInOrder(position, STEP_BYTES, mover::compress);
    } catch (StoreException e) {
      if (file == null || e.kind() != StoreException.Kind.IO || commits.failure() != null) {
        throw e;
      }
      LOG.warn("the values of one file stay uncompressed, because it cannot be read", e);
      return file.start() + file.bytes();
    }
  }

  private boolean isDue() {
    return !isCancelled && backlog.isDue() && commits.failure() == null && !writer.isFailing();
  }

  /** Ends the work in progress early, now and in future. */
  public void cancel() {
    isCancelled = true;
  }
}
