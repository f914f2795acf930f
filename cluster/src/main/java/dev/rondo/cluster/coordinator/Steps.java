package dev.rondo.cluster.coordinator;

import dev.rondo.storage.Completion;

/**
 * Runs numbered asynchronous steps, a limited number at a time. Steps that complete at once do not
 * deepen the stack, so a transaction may have a step for each of its keys. Thread-safe.
 */
final class Steps implements Completion<Boolean> {
  interface Step {
    void start(int number, Completion<Boolean> done);
  }

  private final int count;
  private final int maxOpen;
  private final Step step;
  private final Completion<Boolean> done;

  // Guarded by this.
  private int started;
  private int open;
  private boolean isStarting;
  private boolean hasFailed;

  private Steps(int count, int maxOpen, Step step, Completion<Boolean> done) {
    this.count = count;
    this.maxOpen = maxOpen;
    this.step = step;
    this.done = done;
  }

  /**
   * Runs the steps from 0 on.
   *
   * @param count at least 1
   * @param done completes after all steps, or with the first failure; no step starts after that
   */
  static void run(int count, int maxOpen, Step step, Completion<Boolean> done) {
    new Steps(count, maxOpen, step, done).startMore();
  }

  private void startMore() {
    synchronized (this) {
      if (isStarting) {
        return;
      }
      isStarting = true;
    }
    while (true) {
      int number;
      synchronized (this) {
        if (hasFailed || started == count || open == maxOpen) {
          isStarting = false;
          return;
        }
        number = started++;
        open++;
      }
      step.start(number, this);
    }
  }

  @Override
  public void success(Boolean unused) {
    boolean isLast;
    synchronized (this) {
      open--;
      isLast = open == 0 && started == count; // a failed step stays open
    }
    if (isLast) {
      done.success(true);
    } else {
      startMore();
    }
  }

  @Override
  public void failure(Throwable cause) {
    synchronized (this) {
      if (hasFailed) {
        return;
      }
      hasFailed = true;
    }
    done.failure(cause);
  }
}
