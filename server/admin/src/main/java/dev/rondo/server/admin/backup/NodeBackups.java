package dev.rondo.server.admin.backup;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.admin.backup.BackupWriter.Written;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.engine.CheckpointMoment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's share of backups. It changes its repository for one request at a time. Any thread may
 * call; a method throws a {@link BackupException} if it has started nothing.
 */
public final class NodeBackups {
  /** One writes, and one lists. */
  public static final int THREADS = 2;

  /** Begins the error of a {@link #write} that has stored its part. */
  public static final String RETENTION_FAILED =
      "the part is stored, but old ones were not deleted: ";

  private static final Logger LOG = LoggerFactory.getLogger(NodeBackups.class);

  private final BackupTarget target;
  private final BackupWriter writer;
  private final Executor executor;
  private final Runnable completed;
  private final AtomicBoolean isWriting = new AtomicBoolean();
  private final AtomicBoolean isListing = new AtomicBoolean();
  private volatile @Nullable SnapshotSteps steps;

  /**
   * @param executor has {@link #THREADS} that are used for nothing else
   * @param completed is notified of each successful backup
   */
  public NodeBackups(
      BackupTarget target, BackupWriter writer, Executor executor, Runnable completed) {
    this.target = target;
    this.writer = writer;
    this.executor = executor;
    this.completed = completed;
  }

  /**
   * The options of a request.
   *
   * @param directory see {@link BackupTarget#resolve}
   * @param full whether to copy all files although the previous backup has them
   * @param keep how many backups to keep; 0 to delete none
   * @param daily whether a commit also keeps the last backup of as many days
   */
  public record Options(String directory, boolean full, int keep, boolean daily) {}

  private interface Work<T> {
    T run(Repository repository) throws IOException;
  }

  /** Writes a part without regard to other nodes. */
  public void write(String name, Options options, Completion<Written> done) {
    change(
        name,
        options,
        repository -> {
          Written written = writePart(repository, name, CheckpointMoment.NOW, options);
          completed.run();
          if (options.keep() > 0) {
            try {
              new BackupRetention(repository, written.node()).keepOwnParts(options.keep());
            } catch (IOException e) {
              throw new BackupException(RETENTION_FAILED + BackupException.of(e).getMessage(), e);
            }
          }
          return written;
        },
        done);
  }

  public BackupRing ring() {
    return writer.source().ring();
  }

  /** Whether this node has to stay out of a snapshot, because its rows may be stale. */
  public boolean isRecovering() {
    return writer.source().isRecovering();
  }

  /**
   * Begins this node's part of a snapshot of the cluster.
   *
   * @param done completes without a part when the node is ready for the first {@link #step}
   */
  public void prepare(String name, Options options, Completion<Optional<Written>> done) {
    SnapshotSteps run = new SnapshotSteps(name, done);
    change(
        name,
        options,
        repository -> {
          steps = run;
          return writePart(repository, name, run, options);
        },
        Completions.of(run::succeed, run::fail));
  }

  /**
   * Continues a part that was prepared.
   *
   * @param done has the part after the last step
   */
  public void step(String name, SnapshotSteps.Step step, Completion<Optional<Written>> done) {
    SnapshotSteps run = steps;
    if (run == null || !run.offer(name, step, done)) {
      throw new BackupException(
          "the backup " + name + " was not prepared, or its time has run out");
    }
  }

  private Written writePart(
      Repository repository, String name, CheckpointMoment moment, Options options)
      throws IOException {
    Written written = writer.write(repository, name, moment, options.full());
    LOG.info(
        "backup {}: {} bytes in {} files, of which {} bytes were copied",
        written.location(),
        written.bytes(),
        written.files(),
        written.copiedBytes());
    return written;
  }

  /** Records that all parts of a backup are stored, and then deletes old backups. */
  public void commit(String name, BackupSummary summary, Options options, Completion<Done> done) {
    change(
        name,
        options,
        repository -> {
          String self = writer.source().origin().node();
          String backup = repository.locationOf(name);
          BackupSet.Part part =
              BackupSet.Part.read(repository, backup + "/" + self)
                  .orElseThrow(() -> new BackupException("this node has no part in " + backup));
          String file = backup + "/" + BackupSummary.FILE;
          String text = (part.manifest().isEncrypted() ? summary.withChecksum() : summary).encode();
          // some object stores allow only one write per second to a key
          if (!repository.read(file).equals(Optional.of(text))) {
            repository.write(file, text);
          }
          completed.run();
          if (options.keep() > 0) {
            new BackupRetention(repository, self)
                .keepComplete(name, options.keep(), options.daily() ? options.keep() : 0);
          }
          return Done.DONE;
        },
        done);
  }

  /** Completes with {@link BackupSet#describe} of each backup, the latest first. */
  public void list(Options options, Completion<List<Map<String, Object>>> done) {
    start(
        isListing,
        "the backups are being listed already",
        options,
        repository -> BackupSet.all(List.of(repository)).stream().map(BackupSet::describe).toList(),
        done);
  }

  private <T> void change(String name, Options options, Work<T> work, Completion<T> done) {
    if (!BackupName.isName(name)) {
      throw new BackupException(
          "the name of a backup must be a timestamp, such as 20240131T235959999Z");
    }
    start(isWriting, "a backup is being written already", options, work, done);
  }

  private <T> void start(
      AtomicBoolean busy, String refusal, Options options, Work<T> work, Completion<T> done) {
    String location = target.resolve(options.directory());
    if (!busy.compareAndSet(false, true)) {
      throw new BackupException(refusal);
    }
    try {
      executor.execute(() -> run(location, work, Completions.after(() -> busy.set(false), done)));
    } catch (RejectedExecutionException e) {
      busy.set(false);
      throw new BackupException("the node is stopping", e);
    }
  }

  private <T> void run(String location, Work<T> work, Completion<T> done) {
    T result;
    try (Repository repository = Repository.open(location, target.endpoint())) {
      result = work.run(repository);
    } catch (IOException | BackupException e) {
      BackupException failure = BackupException.of(e);
      LOG.warn("a backup request for {} failed: {}", location, failure.getMessage());
      done.failure(failure);
      return;
    } catch (RuntimeException e) {
      LOG.error("a backup request for {} failed", location, e);
      done.failure(e);
      return;
    }
    done.success(result);
  }
}
