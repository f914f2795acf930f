package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs short scripts as MULTI runs its commands: on the calling event loop, under the locks of
 * their keys. A run that may take long, or needs more than its declared keys, is discarded, and the
 * script runs on the {@link ScriptThreads}. Thread-safe.
 */
public final class InlineScripts {
  /** Longer sources take too long to compile. */
  private static final int MAX_SOURCE_BYTES = 8 << 10;

  private static final int MAX_REQUEST_BYTES = 64 << 10;
  private static final int MAX_KEYS = 16;
  private static final int MAX_KNOWN = 1000;

  /** A discarded run may cost a new interpreter, which takes as long as about 200 short scripts. */
  private static final int BACKOFF_CALLS = 10_000;

  /** A few instructions or commands may take long on large values. */
  private static final long SLOW_NANOS = 2_000_000;

  /**
   * After a slow run, one call uses the threads for each such time. A pause of the JVM costs
   * little.
   */
  private static final long NANOS_PER_BACKOFF_CALL = 200_000;

  /** A script's run in a transaction. */
  public interface Work<T> {
    T run(Transaction.View view, LuaState lua, Execution execution);
  }

  private final ScriptThreads threads;
  private final Supplier<Dialect> dialect;

  /** For each script, the number of calls that use the threads before it is tried here. */
  private final Map<String, AtomicInteger> backoffs = new ConcurrentHashMap<>();

  /** At most one for each thread that runs transactions. */
  private final Deque<LuaState> idle = new ConcurrentLinkedDeque<>();

  private volatile boolean isClosed;

  InlineScripts(ScriptThreads threads, Supplier<Dialect> dialect) {
    this.threads = threads;
    this.dialect = dialect;
  }

  /**
   * Whether a call is tried here. The first call of a script is not, because many are called only
   * once. In a cluster, the threads let scripts over several keys share their commits.
   */
  public boolean admits(
      String name, int sourceBytes, long requestBytes, List<Key> keys, Keyspace keyspace) {
    if (sourceBytes > MAX_SOURCE_BYTES
        || requestBytes > MAX_REQUEST_BYTES
        || keys.isEmpty()
        || keys.size() > (keyspace.isLocal() ? MAX_KEYS : 1)) {
      return false;
    }
    AtomicInteger backoff = backoffs.get(name);
    if (backoff == null) {
      backOff(name, 0);
      return false;
    }
    return (backoff.get() <= 0 || backoff.decrementAndGet() < 0)
        && !threads.usesSlot(keys.get(0).slot());
  }

  private void backOff(String name, int calls) {
    if (backoffs.size() >= MAX_KNOWN) {
      backoffs.clear();
    }
    backoffs.put(name, new AtomicInteger(calls));
  }

  /** One call of a script, to be passed to a keyspace as both the work and its completion. */
  public final class Run<T> implements Transaction<T>, Completion<T> {
    private final String name;
    private final Consistency consistency;
    private final Work<T> work;
    private final Completion<T> done;
    private final Runnable onThreads;
    private @Nullable Execution last;

    private Run(
        String name,
        Consistency consistency,
        Work<T> work,
        Completion<T> done,
        Runnable onThreads) {
      this.name = name;
      this.consistency = consistency;
      this.work = work;
      this.done = done;
      this.onThreads = onThreads;
    }

    @Override
    public T run(View view) {
      Execution execution = Execution.inline(consistency);
      last = execution;
      LuaState lua = borrow();
      long begunNanos = threads.nanoTime();
      try {
        T result = work.run(view, lua, execution);
        if (execution.needsThread()) {
          throw new CancellationException("the script needs a thread");
        }
        return result;
      } finally {
        release(lua);
        long tookNanos = threads.nanoTime() - begunNanos;
        if (tookNanos > SLOW_NANOS) {
          backOff(name, (int) Math.min(BACKOFF_CALLS, tookNanos / NANOS_PER_BACKOFF_CALL));
        }
      }
    }

    @Override
    public void success(T result) {
      Objects.requireNonNull(last).done(() -> done.success(result));
    }

    @Override
    public void failure(Throwable cause) {
      if (last != null && last.needsThread()) {
        backOff(name, BACKOFF_CALLS);
        onThreads.run();
      } else {
        done.failure(cause);
      }
    }
  }

  /**
   * Prepares a call that was {@linkplain #admits admitted}.
   *
   * @param onThreads runs instead of {@code done} if the run is discarded
   */
  public <T> Run<T> newRun(
      String name, Consistency consistency, Work<T> work, Completion<T> done, Runnable onThreads) {
    return new Run<>(name, consistency, work, done, onThreads);
  }

  private LuaState borrow() {
    Dialect wanted = dialect.get();
    LuaState lua = idle.pollFirst();
    if (lua != null && !lua.dialect().equals(wanted)) {
      lua.close();
      lua = null;
    }
    return lua == null ? new LuaState(wanted, true) : lua;
  }

  private void release(LuaState lua) {
    if (lua.isUnusable()) {
      lua.close();
    } else {
      idle.addFirst(lua);
    }
    if (isClosed) {
      close();
    }
  }

  void close() {
    isClosed = true;
    for (LuaState lua = idle.poll(); lua != null; lua = idle.poll()) {
      lua.close();
    }
  }
}
