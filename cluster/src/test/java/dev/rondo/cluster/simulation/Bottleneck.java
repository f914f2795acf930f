package dev.rondo.cluster.simulation;

import dev.rondo.cluster.network.transport.Frame;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.MessageCodec;

/** A line of limited bandwidth that several links share. Messages wait for it in one queue. */
public final class Bottleneck {
  /** The length of a frame, and the headers of TCP and IP. */
  private static final int HEADER_BYTES = 60;

  private long bytesPerSecond;
  private long busyUntilNanos;
  private long bytes;

  /** Sets the bandwidth for later messages; 0 for no limit. */
  public void limit(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** How many bytes have entered the line. */
  public long bytes() {
    return bytes;
  }

  /** Returns when a message has passed. */
  long pass(Message message, long nowNanos) {
    Frame frame = MessageCodec.frame(message);
    long size = HEADER_BYTES + frame.headBytes() + frame.tailBytes();
    bytes += size;
    busyUntilNanos =
        Math.max(busyUntilNanos, nowNanos)
            + (bytesPerSecond == 0 ? 0 : size * 1_000_000_000 / bytesPerSecond);
    return busyUntilNanos;
  }
}
