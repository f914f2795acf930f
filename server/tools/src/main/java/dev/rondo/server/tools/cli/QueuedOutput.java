package dev.rondo.server.tools.cli;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The lines of the server log on their way to a file, which may be slow, or a pipe, which may be
 * full. A thread that must not wait leaves its line in a bounded queue. Any other writes that queue
 * and its own line, so the order holds. Thread-safe.
 */
final class QueuedOutput {
  static final int MAX_WAITING_BYTES = 1 << 20;

  private final Consumer<byte[]> target;
  private final Executor writer;
  private final LongFunction<byte[]> lineOfLoss;
  private final Object writing = new Object();

  @GuardedBy("this")
  private ByteArrayOutputStream waiting = new ByteArrayOutputStream();

  @GuardedBy("this")
  private long dropped;

  @GuardedBy("this")
  private boolean isScheduled;

  /**
   * @param writer runs tasks on a thread that may wait
   * @param lineOfLoss makes the line that reports a number of dropped ones
   */
  QueuedOutput(Consumer<byte[]> target, Executor writer, LongFunction<byte[]> lineOfLoss) {
    this.target = target;
    this.writer = writer;
    this.lineOfLoss = lineOfLoss;
  }

  /** Returns when the line is written. */
  void write(byte[] line) {
    synchronized (writing) {
      writeWaiting();
      target.accept(line);
    }
  }

  /** Returns at once, and drops the line if the queue is full. */
  synchronized void writeLater(byte[] line) {
    if (waiting.size() < MAX_WAITING_BYTES) {
      waiting.writeBytes(line);
    } else {
      dropped++;
    }
    if (!isScheduled) {
      isScheduled = true;
      writer.execute(this::runWriter);
    }
  }

  private void runWriter() {
    synchronized (this) {
      isScheduled = false;
    }
    writeWaiting();
  }

  /** Returns when the queued lines are written. */
  void writeWaiting() {
    synchronized (writing) {
      byte[] lines = take();
      if (lines.length > 0) {
        target.accept(lines);
      }
    }
  }

  private synchronized byte[] take() {
    if (dropped > 0) {
      waiting.writeBytes(lineOfLoss.apply(dropped));
      dropped = 0;
    }
    byte[] lines = waiting.toByteArray();
    waiting = new ByteArrayOutputStream();
    return lines;
  }
}
