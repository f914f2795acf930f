package dev.rondo.server.redis.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts as a script thread does, and kills the long ones. Commands answer with themselves.
 */
public final class LimitedScripts implements ScriptHost, AutoCloseable {
  private static final Dialect DIALECT = new Dialect("8.4.0");

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(task -> {
        Thread made = new Thread(null, task, "script", LuaState.STACK_BYTES);
        made.setDaemon(true);
        return made;
      });
  private final long maxBytes;
  private int maxLooks;
  private LuaState lua = new LuaState(DIALECT, new Random(1));
  private int looks;
  private long mostBytes;

  /**
   * @param maxLooks how often a script may ask whether to go on before it is killed
   */
  public LimitedScripts(long maxBytes, int maxLooks) {
    this.maxBytes = maxBytes;
    this.maxLooks = maxLooks;
  }

  /** Sets another limit for the next scripts. */
  void killAfter(int looks) {
    maxLooks = looks;
  }

  /** Runs a script, which must compile. */
  public LuaOutcome run(String script, String... arguments) {
    List<byte[]> bytes = Arrays.stream(arguments).map(text -> text.getBytes(ISO_8859_1)).toList();
    return CompletableFuture.supplyAsync(() -> run(script.getBytes(ISO_8859_1), bytes), thread)
        .join();
  }

  private LuaOutcome run(byte[] source, List<byte[]> arguments) {
    if (lua.isUnusable()) {
      lua.close();
      lua = new LuaState(DIALECT, new Random(1));
    }
    looks = 0;
    mostBytes = 0;
    String id = LuaState.sha1(source);
    String mistake = lua.compile(id, source);
    if (mistake != null) {
      throw new IllegalArgumentException(mistake);
    }
    return lua.run(id, List.of(), arguments, this);
  }

  /** The most memory that the last script has reported. */
  long mostBytes() {
    return mostBytes;
  }

  @Override
  public LuaData call(byte[][] command, CopyBudget budget) {
    return LuaData.listOf(Arrays.stream(command).map(LuaData::of).toList());
  }

  @Override
  public boolean mayRun(byte[][] command) {
    return true;
  }

  @Override
  public void respVersion(int version) {}

  @Override
  public void log(int level, String message) {}

  @Override
  public @Nullable String interruption(long usedBytes) {
    mostBytes = Math.max(mostBytes, usedBytes);
    if (usedBytes > maxBytes) {
      return "not enough memory";
    }
    looks++;
    return looks > maxLooks ? "killed" : null;
  }

  @Override
  public void close() {
    thread.execute(() -> lua.close());
    thread.shutdown();
  }
}
