package dev.rondo.server.script;

import dev.rondo.server.command.CommandException;
import java.util.function.LongPredicate;

/** Accounts for one script's changes in the memory pool of all scripts. Not thread-safe. */
final class ScriptMemory implements AutoCloseable {
  /** This many bytes are not counted, so that small scripts do not use the shared pool. */
  private static final long FREE_BYTES = 16 << 10;

  /** Memory is taken in steps, because it is shared with other threads. */
  private static final long STEP_BYTES = 64 << 10;

  private final LongPredicate pool;
  private long usedBytes;
  private long takenBytes;

  /**
   * @param pool reserves bytes, or releases them if negative; returns false, and reserves nothing,
   *     if there is no room
   */
  ScriptMemory(LongPredicate pool) {
    this.pool = pool;
  }

  /**
   * Reserves memory, or releases it if the amount is negative.
   *
   * @throws CommandException when there is no room
   */
  void take(long bytes) {
    usedBytes += bytes;
    long missing = usedBytes - FREE_BYTES - takenBytes;
    if (missing > 0) {
      long step = Math.max(STEP_BYTES, missing);
      if (!pool.test(step)) {
        usedBytes -= bytes;
        throw new CommandException("ERR node-memory has no room for the changes of the script");
      }
      takenBytes += step;
    }
  }

  /** Releases all reserved memory. */
  @Override
  public void close() {
    boolean unused = pool.test(-takenBytes);
    usedBytes = 0;
    takenBytes = 0;
  }
}
