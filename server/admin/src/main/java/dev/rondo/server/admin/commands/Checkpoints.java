package dev.rondo.server.admin.commands;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.files.Directories;
import dev.rondo.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of the data in a directory of their own, each named after its time in UTC ({@code
 * 20240131T235959999Z}); a node can be started on a copy of one. The newest {@value #KEPT} are
 * kept. One that is being written has the ending {@value #UNFINISHED}, so all others are complete.
 *
 * <p>One at a time is written, on the executor. Thread-safe.
 */
public final class Checkpoints {
  static final int KEPT = 2;
  static final String UNFINISHED = ".unfinished";

  private static final String LOG_REWRITE = "log-rewrite" + UNFINISHED;

  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern COMPLETE = Pattern.compile("\\d{8}T\\d{9}Z");

  /**
   * The status of checkpointing.
   *
   * @param inProgress whether one is being written
   * @param lastSavedMillis when the last checkpoint or backup completed, in milliseconds since
   *     1970; initially the node's start time
   * @param lastSucceeded false when the last attempt failed
   * @param lastTookMillis how long the last attempt took, -1 before the first
   * @param startedMillis when the current checkpoint started, -1 if none is in progress
   * @param saves how many were completed since the node was started
   * @param failuresInARow how many attempts have failed since the last success
   */
  public record Status(
      boolean inProgress,
      long lastSavedMillis,
      boolean lastSucceeded,
      long lastTookMillis,
      long startedMillis,
      long saves,
      long failuresInARow) {}

  /**
   * What BGREWRITEAOF did.
   *
   * @param count how many rewrites were started since the node was started
   * @param failuresInARow how many have failed since the last success
   */
  public record LogRewrites(boolean inProgress, long count, long failuresInARow) {}

  /** A step before a checkpoint. */
  public interface Preparation {
    void run() throws IOException;
  }

  private final Path directory;
  private final Consumer<Path> copier;
  private final LongSupplier changes;
  private final InstantSource clock;
  private final Executor executor;
  private volatile Preparation preparation = () -> {};
  private volatile long savedChanges;

  @GuardedBy("this")
  private Status status;

  @GuardedBy("this")
  private LogRewrites rewrites = new LogRewrites(false, 0, 0);

  /**
   * @param directory where the checkpoints go; made when it is missing
   * @param copier writes a copy of the data into a directory that does not exist yet, see {@link
   *     dev.rondo.storage.store.Store#checkpoint}
   * @param changes how often the data has changed since the node was started
   * @param executor writes them
   */
  public Checkpoints(
      Path directory,
      Consumer<Path> copier,
      LongSupplier changes,
      InstantSource clock,
      Executor executor) {
    this.directory = directory;
    this.copier = copier;
    this.changes = changes;
    this.clock = clock;
    this.executor = executor;
    this.status = new Status(false, clock.millis(), true, -1, -1, 0, 0);
  }

  /** Sets what runs before each checkpoint. If it fails, so does the checkpoint. */
  public void beforeEach(Preparation first) {
    preparation = first;
  }

  public synchronized Status status() {
    return status;
  }

  public synchronized LogRewrites logRewrites() {
    return rewrites;
  }

  /** How often the data has changed since the last complete checkpoint was begun. */
  public long unsavedChanges() {
    long saved = savedChanges; // first, so that the difference is never negative
    return changes.getAsLong() - saved;
  }

  /**
   * Moves the time of the last save after a backup. Not during BGSAVE, whose client takes a change
   * of LASTSAVE for its end.
   */
  public synchronized void backedUp() {
    if (!status.inProgress()) {
      status =
          new Status(
              false,
              clock.millis(),
              status.lastSucceeded(),
              status.lastTookMillis(),
              status.startedMillis(),
              status.saves(),
              status.failuresInARow());
    }
  }

  /** Counts saves and failures from zero again, as CONFIG RESETSTAT does. */
  public synchronized void resetCounts() {
    rewrites = new LogRewrites(rewrites.inProgress(), 0, 0);
    status =
        new Status(
            status.inProgress(),
            status.lastSavedMillis(),
            status.lastSucceeded(),
            status.lastTookMillis(),
            status.startedMillis(),
            0,
            0);
  }

  /**
   * Starts to write a checkpoint, unless one is being written.
   *
   * @param done called on the executor's thread when it is complete or has failed
   * @return false when one is being written; then nothing happens
   */
  public boolean start(Consumer<@Nullable RuntimeException> done) {
    long nowMillis = clock.millis();
    synchronized (this) {
      if (status.inProgress()) {
        return false;
      }
      status =
          new Status(
              true,
              status.lastSavedMillis(),
              status.lastSucceeded(),
              status.lastTookMillis(),
              nowMillis,
              status.saves(),
              status.failuresInARow());
    }
    try {
      executor.execute(() -> run(done));
    } catch (RuntimeException e) {
      finished(false);
      throw e;
    }
    return true;
  }

  /**
   * Starts to truncate the commit log, for BGREWRITEAOF. Writing a checkpoint flushes all data to
   * table files and starts a new log; the checkpoint is then deleted. Waits for a checkpoint in
   * progress.
   *
   * @return false if a rewrite is already running
   */
  public boolean startLogRewrite() {
    synchronized (this) {
      if (rewrites.inProgress()) {
        return false;
      }
      rewrites = new LogRewrites(true, rewrites.count() + 1, rewrites.failuresInARow());
    }
    try {
      executor.execute(this::rewriteLog);
    } catch (RuntimeException e) {
      rewriteFinished(false);
      throw e;
    }
    return true;
  }

  private void rewriteLog() {
    Path scratch = directory.resolve(LOG_REWRITE);
    boolean succeeded = false;
    try {
      Files.createDirectories(directory);
      if (Files.exists(scratch)) {
        Directories.delete(scratch);
      }
      copier.accept(scratch);
      Directories.delete(scratch);
      succeeded = true;
      LOG.info("the commit log was truncated");
    } catch (IOException | RuntimeException e) {
      LOG.error("the commit log could not be truncated", e);
    } finally {
      rewriteFinished(succeeded);
    }
  }

  private synchronized void rewriteFinished(boolean succeeded) {
    rewrites =
        new LogRewrites(false, rewrites.count(), succeeded ? 0 : rewrites.failuresInARow() + 1);
  }

  private void run(Consumer<@Nullable RuntimeException> done) {
    @Nullable RuntimeException failure = null;
    try {
      long changesBefore = changes.getAsLong();
      Path written = write();
      savedChanges = changesBefore;
      LOG.info("checkpoint {} is complete", written);
    } catch (IOException e) {
      failure = StoreException.cannot("write a checkpoint to " + directory, e);
    } catch (RuntimeException e) {
      failure = e;
    }
    if (failure != null) {
      LOG.error("a checkpoint failed", failure);
    }
    finished(failure == null);
    done.accept(failure);
  }

  private synchronized void finished(boolean succeeded) {
    long nowMillis = clock.millis();
    status =
        new Status(
            false,
            succeeded ? nowMillis : status.lastSavedMillis(),
            succeeded,
            nowMillis - status.startedMillis(),
            -1,
            status.saves() + (succeeded ? 1 : 0),
            succeeded ? 0 : status.failuresInARow() + 1);
  }

  private Path write() throws IOException {
    preparation.run();
    DurableFiles.createDirectories(directory);
    for (Path abandoned : children(name -> name.endsWith(UNFINISHED))) {
      Directories.delete(abandoned);
    }
    Path target = freeName();
    Path unfinished = directory.resolve(target.getFileName() + UNFINISHED);
    copier.accept(unfinished);
    DurableFiles.forceDirectories(unfinished);
    DurableFiles.move(unfinished, target);
    List<Path> complete = children(name -> COMPLETE.matcher(name).matches());
    for (Path old : complete.subList(0, Math.max(0, complete.size() - KEPT))) {
      Directories.delete(old);
    }
    return target;
  }

  /** An unused name that sorts after all existing ones. */
  private Path freeName() throws IOException {
    List<Path> complete = children(name -> COMPLETE.matcher(name).matches());
    Instant time = clock.instant();
    Path target = directory.resolve(NAME.format(time));
    while (!complete.isEmpty() && target.compareTo(complete.getLast()) <= 0) {
      Path newest = complete.getLast();
      time = NAME.parse(newest.getFileName().toString(), Instant::from).plusMillis(1);
      target = directory.resolve(NAME.format(time));
    }
    return target;
  }

  private interface NameFilter {
    boolean accepts(String name);
  }

  /** What the directory holds, sorted by name. */
  private List<Path> children(NameFilter filter) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(path -> filter.accepts(path.getFileName().toString())).sorted().toList();
    }
  }
}
