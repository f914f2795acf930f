package dev.rondo.server.admin.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.CheckpointMoment;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes a node's checkpoint in steps that {@code rondo backup} sends to all nodes, so that their
 * checkpoints are one snapshot: {@code server/BACKUP.md}. A step that is late or out of order
 * abandons the checkpoint.
 */
public final class SnapshotSteps implements CheckpointMoment {
  /** The longest time for which clients' writes wait. */
  private static final long HOLD_MILLIS = 500;

  /** The longest time for which the table is not written, at each of the other steps. */
  private static final long READY_MILLIS = 5000;

  /** The steps after BACKUP PREPARE. */
  public enum Step {
    /** Pauses all changes. */
    HOLD,
    /** Fixes the contents of the checkpoint, and ends the pause. */
    CUT,
    /** Writes the part. */
    WRITE,
    /** Abandons it. */
    CANCEL
  }

  private record Request(Step step, Completion<Optional<BackupWriter.Written>> done) {}

  private final String name;
  private final BlockingQueue<Request> requests = new ArrayBlockingQueue<>(1);

  @GuardedBy("this")
  private boolean hasEnded;

  /** The request that is being worked on. Used only by the thread that writes the part. */
  private @Nullable Completion<Optional<BackupWriter.Written>> unanswered;

  /**
   * @param prepared completes when the store is ready for the first step
   */
  SnapshotSteps(String name, Completion<Optional<BackupWriter.Written>> prepared) {
    this.name = name;
    this.unanswered = prepared;
  }

  /** Passes on a step, from any thread; false if this backup does not wait for one. */
  synchronized boolean offer(
      String backup, Step step, Completion<Optional<BackupWriter.Written>> done) {
    return !hasEnded && name.equals(backup) && requests.offer(new Request(step, done));
  }

  @Override
  public void choose(Control store) {
    await(Step.HOLD, READY_MILLIS);
    store.pause();
    await(Step.CUT, HOLD_MILLIS);
    store.cut();
    await(Step.WRITE, READY_MILLIS);
  }

  private void await(Step step, long millis) {
    answer(Optional.empty());
    Request request;
    try {
      request = requests.poll(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("the node is stopping", e);
    }
    if (request == null) {
      throw new BackupException("the step %s did not come within %d ms".formatted(step, millis));
    }
    unanswered = request.done();
    if (request.step() != step) {
      throw new BackupException("the backup was cancelled before the step " + step);
    }
  }

  private void answer(Optional<BackupWriter.Written> result) {
    Completion<Optional<BackupWriter.Written>> done = unanswered;
    unanswered = null;
    if (done != null) {
      done.success(result);
    }
  }

  void succeed(BackupWriter.Written written) {
    answer(Optional.of(written));
    fail(new BackupException("the backup has ended"));
  }

  /** Fails all requests that have no answer yet. */
  void fail(Throwable cause) {
    synchronized (this) {
      hasEnded = true;
    }
    if (unanswered != null) {
      unanswered.failure(cause);
    }
    Request late = requests.poll();
    if (late != null) {
      late.done().failure(cause);
    }
  }
}
