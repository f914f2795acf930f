package dev.rondo.cluster.data.keyspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the two-phase commits that this node executes, and lets a flush pause new ones.
 * Thread-safe.
 */
public final class OpenCommits {
  /**
   * The commits that wait for the end of the pause. The list is bounded, because the number of open
   * transactions is.
   */
  @GuardedBy("this")
  private final List<Runnable> waiting = new ArrayList<>();

  @GuardedBy("this")
  private int open;

  @GuardedBy("this")
  private boolean isPaused;

  /** Starts a commit, at once or after the pause. The commit must call {@link #end}. */
  public void begin(Runnable commit) {
    synchronized (this) {
      if (isPaused) {
        waiting.add(commit);
        return;
      }
      open++;
    }
    commit.run();
  }

  public synchronized void end() {
    open--;
  }

  public synchronized boolean isIdle() {
    return open == 0;
  }

  public synchronized void pause() {
    isPaused = true;
  }

  /** Ends the pause, and returns the commits that the caller has to start. */
  public synchronized List<Runnable> resume() {
    List<Runnable> due = List.copyOf(waiting);
    waiting.clear();
    open += due.size();
    isPaused = false;
    return due;
  }
}
