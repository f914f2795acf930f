package dev.rondo.server.command.scripting.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The known scripts by their SHA-1. Those from EVAL are dropped when there are too many, the least
 * recently used first (Redis command page EVAL, "since 7.4"). Loaded ones stay until they are
 * flushed. Thread-safe.
 */
public final class ScriptCache {
  private static final int MAX_EVALUATED = 500;
  private static final long MAX_EVALUATED_BYTES = 16L << 20;
  private static final long MAX_LOADED_BYTES = 32L << 20;

  @GuardedBy("this")
  private final Map<String, Script> evaluated = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("this")
  private final Map<String, Script> loaded = new LinkedHashMap<>();

  /** One of the known scripts for each length. */
  private final Map<Integer, Script> byLength = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private long evaluatedBytes;

  @GuardedBy("this")
  private long loadedBytes;

  private final Runnable whenEvicted;

  /**
   * @param whenEvicted counts the scripts that are dropped
   */
  public ScriptCache(Runnable whenEvicted) {
    this.whenEvicted = whenEvicted;
  }

  /** The script with a SHA-1, in any case; null when it is not known. */
  public synchronized @Nullable Script find(String sha) {
    String lower = sha.toLowerCase(Locale.ROOT);
    Script script = loaded.get(lower);
    return script == null ? evaluated.get(lower) : script;
  }

  /**
   * The script with a text. Comparing the text is much cheaper than its SHA-1.
   *
   * @throws CommandException when its first line is invalid
   */
  public Script of(byte[] body) {
    Script known = byLength.get(body.length);
    return known != null && Arrays.equals(known.body(), body) ? known : Script.of(body);
  }

  /** Caches a script that may be evicted later. */
  public synchronized void evaluated(Script script) {
    if (loaded.containsKey(script.sha()) || evaluated.get(script.sha()) != null) {
      return;
    }
    evaluated.put(script.sha(), script);
    byLength.put(script.body().length, script);
    evaluatedBytes += script.body().length;
    Iterator<Script> oldest = evaluated.values().iterator();
    while (evaluated.size() > MAX_EVALUATED || evaluatedBytes > MAX_EVALUATED_BYTES) {
      int length = oldest.next().body().length;
      evaluatedBytes -= length;
      byLength.remove(length);
      oldest.remove();
      whenEvicted.run();
    }
  }

  /**
   * Keeps a script until {@link #clear}.
   *
   * @throws CommandException when there are too many
   */
  public synchronized void load(Script script) {
    if (loaded.containsKey(script.sha())) {
      return;
    }
    if (loadedBytes + script.body().length > MAX_LOADED_BYTES) {
      throw CommandException.refusal(
          "ERR the cache of scripts is full, SCRIPT FLUSH makes room for new ones");
    }
    loaded.put(script.sha(), script);
    byLength.put(script.body().length, script);
    loadedBytes += script.body().length;
    if (evaluated.remove(script.sha()) != null) {
      evaluatedBytes -= script.body().length;
    }
  }

  /** How many scripts are known. */
  public synchronized int size() {
    return evaluated.size() + loaded.size();
  }

  /** The size of their texts. */
  public synchronized long bytes() {
    return evaluatedBytes + loadedBytes;
  }

  /** Whether SCRIPT FLUSH accepts the options of a call. */
  public static boolean isValidFlush(byte[][] arguments) {
    Arguments in = new Arguments(arguments, 2);
    var _ = in.take("SYNC") || in.take("ASYNC");
    return !in.hasNext();
  }

  /** Removes all scripts. */
  public synchronized void clear() {
    evaluated.clear();
    loaded.clear();
    byLength.clear();
    evaluatedBytes = 0;
    loadedBytes = 0;
  }
}
