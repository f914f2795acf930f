package dev.rondo.server.command;

import java.util.ArrayList;
import java.util.List;

/**
 * The lines for MONITOR and the log that a run of a transaction has produced. They wait for its
 * end, because a run that is discarded runs again. One thread at a time.
 */
public final class PostponedLines {
  /** A script may call commands without end. Beyond this, lines are written early. */
  private static final long MAX_BYTES = 8 << 20;

  private static final long TASK_BYTES = 64;

  private final List<Runnable> lines = new ArrayList<>(0);
  private long bytes;

  /** Adds a task that writes a line of so many bytes. */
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
