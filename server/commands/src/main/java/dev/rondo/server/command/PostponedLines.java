package dev.rondo.server.command;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds the lines for MONITOR and the log until a run of a transaction ends, because a discarded
 * run is repeated and would produce them again. Used by one thread at a time.
 */
public final class PostponedLines {
  /** Above this size lines are written early, because a script may call commands without end. */
  private static final long MAX_BYTES = 8 << 20;

  private static final long TASK_BYTES = 64;

  private final List<Runnable> lines = new ArrayList<>(0);
  private long bytes;

  /** Adds a task that writes a line of {@code lineBytes} bytes. */
  public void add(Runnable line, long lineBytes) {
    lines.add(line);
    bytes += TASK_BYTES + lineBytes;
    if (bytes > MAX_BYTES) {
      write();
    }
  }

  /** Writes the lines in their order. */
  public void write() {
    lines.forEach(Runnable::run);
    discard();
  }

  public void discard() {
    lines.clear();
    bytes = 0;
  }
}
