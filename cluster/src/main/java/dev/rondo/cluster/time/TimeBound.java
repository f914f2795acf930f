package dev.rondo.cluster.time;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the file {@code CLOCK}: an upper bound of the hybrid times that a node has used.
 * {@code cluster/TIME.md} has the bytes.
 *
 * @param millis since 1970; {@link #RESERVE_MILLIS} after the hybrid time at which it was saved
 * @param isAhead whether hybrid time was ahead of the cluster's time then
 */
record TimeBound(long millis, boolean isAhead) {
  static final long RESERVE_MILLIS = 30_000;

  private static final byte VERSION = 1;
  private static final int BYTES = 2 + Long.BYTES;

  long savedAtMillis() {
    return millis - RESERVE_MILLIS;
  }

  byte[] encode() {
    return new FieldWriter().u8(VERSION).flag(isAhead).i64(millis).done();
  }

  /** Returns null if the bytes are no bound. */
  static @Nullable TimeBound decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    if (bytes.length != BYTES || in.u8() != VERSION) {
      return null;
    }
    boolean isAhead = in.u8() != 0;
    long millis = in.i64();
    // the range of the times in messages
    return millis >>> 43 == 0 ? new TimeBound(millis, isAhead) : null;
  }
}
