package dev.rondo.server.admin.backup;

import dev.rondo.server.admin.backup.Manifest.Origin;
import dev.rondo.storage.Completion;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this node's parts of backups, one at a time, and only below the configured directory. Any
 * thread may call.
 */
public final class NodeBackups {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBackups.class);

  private final String allowed;
  private final BackupWriter writer;
  private final Supplier<Origin> origin;
  private final Executor executor;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile Runnable listener = () -> {};

  /**
   * @param allowed the setting {@code backup-dir}: backups are written there or below; empty for
   *     none
   * @param origin the present identity of the node
   * @param executor writes them; used for nothing else
   */
  public NodeBackups(
      String allowed, BackupWriter writer, Supplier<Origin> origin, Executor executor) {
    this.allowed = allowed;
    this.writer = writer;
    this.origin = origin;
    this.executor = executor;
  }

  /** Sets the listener that is notified of each complete part, on the executor's thread. */
  public void whenWritten(Runnable newListener) {
    listener = newListener;
  }

  /**
   * What to write.
   *
   * @param directory where to, relative to the allowed directory or absolute; empty for that itself
   * @param name of the backup, see {@link BackupName}
   * @param full see {@link BackupWriter#write}
   * @param keep see {@link BackupWriter#write}
   */
  public record Wanted(String directory, String name, boolean full, int keep) {}

  /**
   * Starts to write a part.
   *
   * @param done called on the executor's thread
   * @throws BackupException when nothing was started
   */
  public void start(Wanted wanted, Completion<BackupWriter.Written> done) {
    Path base = base(wanted.directory());
    if (!BackupName.isName(wanted.name())) {
      throw new BackupException(
          "the name of a backup must be a timestamp, such as 20240131T235959999Z");
    }
    if (!busy.compareAndSet(false, true)) {
      throw new BackupException("a backup is being written already");
    }
    try {
      executor.execute(() -> run(base, wanted, done));
    } catch (RejectedExecutionException e) {
      busy.set(false);
      throw new BackupException("the node is stopping", e);
    }
  }

  private Path base(String directory) {
    if (allowed.isEmpty()) {
      throw new BackupException("this node writes no backups: its setting backup-dir is empty");
    }
    Path root = Path.of(allowed).toAbsolutePath().normalize();
    Path base = root.resolve(directory).normalize();
    if (!base.startsWith(root)) {
      throw new BackupException(
          "backups of this node go to " + root + " or below, as its setting backup-dir says");
    }
    return base;
  }

  private void run(Path base, Wanted wanted, Completion<BackupWriter.Written> done) {
    BackupWriter.Written written;
    try {
      written = writer.write(base, wanted.name(), origin.get(), wanted.full(), wanted.keep());
    } catch (RuntimeException e) {
      LOG.error("a backup failed", e);
      busy.set(false);
      done.failure(e);
      return;
    }
    LOG.info(
        "backup {}: {} bytes in {} files, of which {} bytes were copied",
        written.directory(),
        written.bytes(),
        written.files(),
        written.copiedBytes());
    listener.run();
    busy.set(false);
    done.success(written);
  }
}
