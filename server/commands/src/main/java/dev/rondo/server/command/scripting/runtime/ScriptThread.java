package dev.rondo.server.command.scripting.runtime;

import dev.rondo.server.command.scripting.runtime.ScriptQueue.Task;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.server.redis.lua.LuaState;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs scripts one after the other with its own interpreter, which is created with
 * the first script.
 */
public final class ScriptThread {
  private static final Logger LOG = LoggerFactory.getLogger(ScriptThread.class);

  private final String name;
  private final Supplier<Dialect> dialect;
  private final RandomGenerator seeds;
  private @Nullable LuaState lua;
  private volatile @Nullable Execution execution;
  private volatile @Nullable Thread thread;
  private volatile long usedBytes;

  ScriptThread(String name, Supplier<Dialect> dialect, RandomGenerator seeds) {
    this.name = name;
    this.dialect = dialect;
    this.seeds = seeds;
  }

  /**
   * Starts a daemon thread, so that an endless native call cannot prevent the process from exiting.
   */
  void start(ScriptThreads scriptThreads) {
    Thread started = new Thread(null, () -> run(scriptThreads), name, LuaState.STACK_BYTES);
    started.setDaemon(true);
    thread = started;
    started.start();
  }

  private void run(ScriptThreads scriptThreads) {
    for (Task task = scriptThreads.take(this); task != null; task = scriptThreads.take(this)) {
      execution = task.execution();
      try {
        dropIfOutdated();
        task.run();
      } catch (RuntimeException | Error e) {
        LOG.error("a script thread failed", e);
      } finally {
        execution = null;
        scriptThreads.ended(task);
      }
    }
    LuaState last = lua;
    if (last != null) {
      last.close();
    }
  }

  /** Runs the work of another execution within the running task. */
  void runAs(Execution other, Runnable work) {
    Execution own = execution;
    execution = other;
    try {
      work.run();
    } finally {
      execution = own;
    }
  }

  /** The dialect is a constant of the interpreter, so another one needs a new interpreter. */
  private void dropIfOutdated() {
    LuaState state = lua;
    if (state != null && !state.dialect().equals(dialect.get())) {
      lua = null;
      state.close();
    }
  }

  /** Whether the caller is running on this thread. */
  boolean isRunningHere() {
    return thread == Thread.currentThread();
  }

  /** The interpreter; only on its thread. */
  public LuaState lua() {
    LuaState state = lua;
    if (state != null && state.isUnusable()) {
      state.close();
      state = null;
    }
    if (state == null) {
      state = new LuaState(dialect.get(), seeds);
      lua = state;
    }
    return state;
  }

  /** What runs on this thread; null for nothing. */
  public @Nullable Execution execution() {
    return execution;
  }

  /** The interpreter's last measured memory use. */
  long usedBytes() {
    return usedBytes;
  }

  void usedBytes(long bytes) {
    usedBytes = bytes;
  }
}
