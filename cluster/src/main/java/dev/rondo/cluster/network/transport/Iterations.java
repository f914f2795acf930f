package dev.rondo.cluster.network.transport;

import java.time.Duration;

/**
 * The iterations of a node's event loops. In each, a loop reads its sockets and runs the requests
 * that have arrived. Then it commits all changes at once, and sends what depends on them. After
 * many bytes it also commits before the end of the iteration. Thread-safe.
 */
public interface Iterations {
  /** The loop number of a thread that is no event loop. */
  int NO_LOOP = -1;

  /**
   * Output that leaves the node once the changes of an iteration are committed. Called on its loop.
   */
  interface Departure {
    /** Called when the commit begins; it does not include later changes. */
    default void seal() {}

    /** Whether it depends on the changes; if not, it may leave before they are committed. */
    default boolean needsCommit() {
      return true;
    }

    /** The changes are committed. */
    void leave();

    /** Called when the commit has failed, so the changes may be undone. */
    void drop();
  }

  /** How many event loops there are. */
  int loops();

  /** The number of the calling thread's event loop, or {@link #NO_LOOP}. */
  int currentLoop();

  /** Runs a task on an event loop. All tasks of one calling thread run on the same loop. */
  void execute(Runnable task);

  /** Runs a task on this event loop after some time. */
  void later(Duration delay, Runnable task);

  /** Adds a departure to the current iteration; must be called on an event loop. */
  void atEnd(Departure departure);

  /** Runs a task that needs no commit when the present iteration ends; on an event loop. */
  default void beforeCommit(Runnable task) {
    atEnd(
        new Departure() {
          @Override
          public void seal() {
            task.run();
          }

          @Override
          public boolean needsCommit() {
            return false;
          }

          @Override
          public void leave() {}

          @Override
          public void drop() {}
        });
  }
}
