package dev.rondo.server.command.scripting.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.request.scratch.ScratchMemory;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.PostponedLines;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.WriteOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction with scripts while it runs, perhaps several times. Used by the thread that runs the
 * attempt; other threads may ask how long it has run, and cancel it until its changes are applied.
 */
public final class Execution {
  /** The reply to a script that was killed (Redis command page SCRIPT KILL). */
  private static final String KILLED = "Script killed by user with SCRIPT KILL...";

  private static final String CLOSING = "the server is shutting down";
  private static final String STALE = "the keys of the script have changed";
  private static final String NO_ROOM =
      "ERR not enough memory: node-memory has no room for the messages of the script";

  /** The {@link #interruption} of a script that exceeds the memory of its interpreter. */
  public static final String TOO_MUCH_MEMORY = "not enough memory";

  /** Why it was cancelled. */
  enum Stop {
    KILLED(Execution.KILLED),
    CLOSING(Execution.CLOSING);

    private final String reason;

    Stop(String reason) {
      this.reason = reason;
    }

    /**
     * The failure of a transaction that was cancelled as a whole. It promises no outcome, so that a
     * pipeline's batch does not run the cancelled script again.
     */
    CommandException failure() {
      return new CommandException("ERR " + reason, WriteOutcome.UNKNOWN);
    }
  }

  /**
   * The running script or function, for other threads.
   *
   * @param name the SHA-1 of a script, or the name of a function
   * @param command the command that runs it, with its arguments
   */
  public record Running(boolean isFunction, String name, List<byte[]> command) {
    public Running {
      command = List.copyOf(command);
    }
  }

  private final LongPredicate mayUse;
  private final Runnable onPoll;
  private final BooleanSupplier isDoomed;

  private volatile Consistency consistency;

  // State of the current attempt.
  private final AfterCommit afterCommit;
  private final PostponedLines lines = new PostponedLines();
  private final Map<Class<?>, Object> attached = new HashMap<>();
  private boolean done;
  private boolean isInline;
  private boolean needsThread;
  private @Nullable Stop stopped;

  private volatile boolean begun;
  private volatile long startedNanos;
  private volatile @Nullable Running running;
  private volatile boolean runsFunction;
  private volatile @Nullable Stop requested;

  @GuardedBy("this")
  private boolean applying;

  /**
   * @param mayUse whether an interpreter may use the given number of bytes
   * @param onPoll runs regularly while a script runs, on its thread
   * @param isDoomed whether the attempt will be repeated in any case
   */
  Execution(
      Consistency consistency,
      LongPredicate mayUse,
      Runnable onPoll,
      BooleanSupplier isDoomed,
      AfterCommit afterCommit) {
    this.consistency = consistency;
    this.isDoomed = isDoomed;
    this.afterCommit = afterCommit;
    this.mayUse = mayUse;
    this.onPoll = onPoll;
  }

  /**
   * One attempt of {@link InlineScripts}. It sends nothing, and stops at its first {@link
   * #interruption}.
   */
  static Execution inline(Consistency consistency) {
    AfterCommit nothing = new AfterCommit(new ScratchMemory(bytes -> bytes <= 0), Runnable::run);
    Execution execution = new Execution(consistency, _ -> true, () -> {}, () -> true, nothing);
    execution.isInline = true;
    return execution;
  }

  /** Whether it must be short, and use only its declared keys. */
  public boolean isInline() {
    return isInline;
  }

  /** Discards an inline attempt. */
  public void requireThread() {
    needsThread = true;
  }

  public boolean needsThread() {
    return needsThread;
  }

  /** A new attempt begins; the last one has changed nothing. */
  void begin(long nowNanos) {
    if (!begun) {
      startedNanos = nowNanos;
      begun = true;
    }
    afterCommit.discard();
    lines.discard();
    attached.clear();
  }

  /** Makes it wait again as if no attempt had begun. A request to cancel it stays. */
  void reset() {
    begun = false;
    stopped = null;
    applying(false);
    afterCommit.discard();
  }

  /** The levels of the transaction. */
  public Consistency consistency() {
    return consistency;
  }

  /** Sets the levels of the next attempt. The caller must let the present one fail. */
  public void raiseTo(Consistency stricter) {
    consistency = stricter;
    needsThread |= isInline;
  }

  /** To be called when a script or a function begins. */
  public void begins(Running now) {
    running = now;
    runsFunction = now.isFunction();
  }

  /** To be called when it has ended. */
  public void ended() {
    running = null;
  }

  /** The running script or function, or null. May be called on any thread. */
  @Nullable Running running() {
    return running;
  }

  /** Whether it runs a function, or did so last. */
  boolean runsFunction() {
    return runsFunction;
  }

  /** Whether an attempt has begun. */
  boolean hasBegun() {
    return begun;
  }

  /** How long ago the first attempt began. */
  long runNanos(long nowNanos) {
    return begun ? nowNanos - startedNanos : 0;
  }

  /**
   * Cancels the transaction soon. Any thread.
   *
   * @return false if it is too late: its changes are being applied
   */
  synchronized boolean request(Stop stop) {
    if (!applying) {
      requested = stop;
    }
    return !applying;
  }

  /**
   * Call with true before applying the changes, and with false if they were not applied.
   *
   * @throws CommandException when the transaction was cancelled
   */
  synchronized void applying(boolean isApplying) {
    Stop stop = requested;
    if (isApplying && stop != null) {
      throw stop.failure();
    }
    applying = isApplying;
  }

  /**
   * Runs a task when the script's changes are applied.
   *
   * @param bytes the memory that it holds until then
   * @throws CommandException when there is no room
   */
  public void afterCommit(Runnable task, long bytes) {
    try {
      afterCommit.add(task, bytes);
    } catch (StoreException noRoom) {
      throw CommandException.limit(NO_ROOM);
    }
  }

  /** Whether something waits for the commit. */
  boolean awaitsCommit() {
    return !afterCommit.isEmpty();
  }

  /**
   * Writes a line of length {@code bytes} when the attempt has succeeded, whether it has changed
   * anything or not.
   */
  public void whenDone(Runnable task, long bytes) {
    if (done) {
      task.run();
    } else {
      lines.add(task, bytes);
    }
  }

  /**
   * To be called when the attempt has succeeded.
   *
   * @param answer runs after all tasks
   */
  void done(Runnable answer) {
    done = true;
    lines.write();
    if (stopped != null) {
      afterCommit.discard();
    }
    afterCommit.run(answer);
  }

  /** To be called when the transaction has failed. */
  void failed() {
    afterCommit.discard();
  }

  /** The object of this type that belongs to this attempt; null for none. */
  public <A> @Nullable A attached(Class<A> type) {
    return type.cast(attached.get(type));
  }

  /** As {@link #attached(Class)}; creates the object when there is none. */
  public <A> A attached(Class<A> type, Supplier<A> first) {
    A there = attached(type);
    if (there == null) {
      there = first.get();
      attached.put(type, there);
    }
    return there;
  }

  /** Why a script was stopped; null when none was. */
  @Nullable Stop stopped() {
    return stopped;
  }

  /** Why the interpreter must stop the script now; null when it may continue. */
  public @Nullable String interruption(long usedBytes) {
    onPoll.run();
    needsThread |= isInline;
    if (!mayUse.test(usedBytes)) {
      return TOO_MUCH_MEMORY;
    }
    stopped = requested;
    if (stopped != null) {
      return stopped.reason;
    }
    return isDoomed.getAsBoolean() ? STALE : null;
  }
}
