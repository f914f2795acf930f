package dev.rondo.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * CLIENT PAUSE: holds commands back until a deadline. Also wakes the commands that wait for
 * eviction to catch up, or for the end of the node's start. Thread-safe.
 */
public final class ClientPause {
  /** Which commands are held back. */
  public enum Mode {
    NONE,
    /** Commands that write, or may write. */
    WRITE,
    ALL
  }

  private final InstantSource clock;
  private volatile Mode mode = Mode.NONE;
  private volatile long untilMillis;
  private volatile boolean awaitsEviction;
  private volatile boolean awaitsStart;
  private volatile boolean awaitsUsers;

  @GuardedBy("this")
  private final List<Runnable> waiting = new ArrayList<>();

  public ClientPause(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Starts or lengthens a pause. As in Redis, a pause that is going on is never shortened, and ALL
   * is never weakened to WRITE.
   */
  public synchronized void pause(Mode newMode, long newUntilMillis) {
    boolean active = mode() != Mode.NONE;
    mode = active && mode == Mode.ALL ? Mode.ALL : newMode;
    untilMillis = active ? Math.max(untilMillis, newUntilMillis) : newUntilMillis;
  }

  /** Ends the pause for all clients. */
  public void unpause() {
    mode = Mode.NONE;
    resumeWaiting();
  }

  /** What is held back now. */
  public Mode mode() {
    return mode == Mode.NONE || clock.millis() >= untilMillis ? Mode.NONE : mode;
  }

  /** When the pause ends by itself, milliseconds since 1970. */
  public long untilMillis() {
    return untilMillis;
  }

  /**
   * Starts or stops delaying commands until eviction catches up. Which commands are delayed is
   * decided elsewhere.
   */
  public void awaitEviction(boolean begins) {
    awaitsEviction = begins;
    if (!begins) {
      resumeWaiting();
    }
  }

  /** Starts or stops delaying commands on keys until the node can serve them. */
  public void awaitStart(boolean begins) {
    awaitsStart = begins;
    tick();
  }

  /** During the start: starts or stops delaying logins until the node knows the cluster's users. */
  public void awaitUsers(boolean begins) {
    awaitsUsers = begins;
    resumeWaiting();
  }

  public boolean awaitsUsers() {
    return awaitsUsers;
  }

  /** Whether commands on keys are delayed until the node can serve them. */
  public boolean awaitsStart() {
    return awaitsStart;
  }

  /** Runs a task once nothing holds commands back; it may be called at once. */
  public void whenOver(Runnable task) {
    synchronized (this) {
      if (holdsBack()) {
        waiting.add(task);
        return;
      }
    }
    task.run();
  }

  /** Called periodically: resumes the clients whose pause has ended. */
  public void tick() {
    if (!holdsBack()) {
      resumeWaiting();
    }
  }

  private boolean holdsBack() {
    return mode() != Mode.NONE || awaitsEviction || awaitsStart || awaitsUsers;
  }

  /** How many clients wait. */
  public synchronized int waitingCount() {
    return waiting.size();
  }

  private void resumeWaiting() {
    List<Runnable> resumed;
    synchronized (this) {
      if (waiting.isEmpty()) {
        return;
      }
      resumed = List.copyOf(waiting);
      waiting.clear();
    }
    resumed.forEach(Runnable::run);
  }
}
