package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.key.Key;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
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

  /** Slow runs in a row that start a backoff: one may come from a pause of the JVM or machine. */
  private static final int MAX_SLOW_RUNS = 3;

  /** The duration of a run that no pause explains. */
  private static final long VERY_SLOW_NANOS = 200_000_000;

  /** A script's run in a transaction. */
  public interface Work<T> {
    T run(Transaction.View view, LuaState lua, Execution execution);
  }

  /** What is known of a script. Threads may race, which only changes when it is tried. */
  private static final class History {
    /** How many calls use the threads before the script is tried inline again. */
    int backoffCalls = 1;

    int slowRuns;

    void ran(long nanos) {
      slowRuns = nanos > SLOW_NANOS ? slowRuns + 1 : 0;
      if (slowRuns >= MAX_SLOW_RUNS || nanos > VERY_SLOW_NANOS) {
        backoffCalls = BACKOFF_CALLS;
      }
    }
  }

  private final ScriptThreads threads;
  private final Supplier<Dialect> dialect;
  private final RandomGenerator seeds;

  private final Map<String, History> histories = new ConcurrentHashMap<>();

  /** At most one for each thread that runs transactions. */
  private final Deque<LuaState> idle = new ConcurrentLinkedDeque<>();

  private volatile boolean isClosed;

  InlineScripts(ScriptThreads threads, Supplier<Dialect> dialect, RandomGenerator seeds) {
    this.threads = threads;
    this.dialect = dialect;
    this.seeds = seeds;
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
    History history = historyOf(name);
    if (history.backoffCalls > 0) {
      history.backoffCalls--;
      return false;
    }
    return !threads.usesSlot(keys.getFirst().slot());
  }

  private History historyOf(String name) {
    History known = histories.get(name);
    if (known != null) {
      return known;
    }
    if (histories.size() >= MAX_KNOWN) {
      histories.clear();
    }
    return histories.computeIfAbsent(name, _ -> new History());
  }

  /** One call of a script, to be passed to a keyspace as both the work and its completion. */
  public final class Run<T> implements Transaction<T>, Completion<T> {
    private final History history;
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
      this.history = historyOf(name);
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
        history.ran(threads.nanoTime() - begunNanos);
      }
    }

    @Override
    public void success(T result) {
      Objects.requireNonNull(last).done(() -> done.success(result));
    }

    @Override
    public void enters(Stage stage) {
      done.enters(stage);
    }

    @Override
    public void failure(Throwable cause) {
      if (last != null && last.needsThread()) {
        history.backoffCalls = BACKOFF_CALLS;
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
    return lua == null ? new LuaState(wanted, seeds, true) : lua;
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
