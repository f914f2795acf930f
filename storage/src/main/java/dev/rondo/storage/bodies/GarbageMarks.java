package dev.rondo.storage.bodies;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.key.Key;
import java.util.BitSet;

/**
 * Marks bodies of one file that their rows have lost, with a few bits for each. A bit stands for a
 * point of a grid over the file, and so for the one record that covers this point. A record between
 * two points cannot be marked.
 *
 * <p>A mark can be wrong: a head whose file was lost names a position that another key has got
 * since. So the marks have a checksum of their keys, and a reader that skips marked records {@link
 * #take takes} their marks. It may trust them only if it {@link #isBalanced ends balanced}. Not
 * thread-safe.
 */
public final class GarbageMarks {
  private static final int MIN_GRID_BYTES = 16;

  private final long fileStart;
  private final long gridBytes;
  private final BitSet points;
  private long checksum;

  /**
   * @param usualBytes the usual length of a record
   */
  GarbageMarks(long fileStart, long usualBytes) {
    this(fileStart, Math.max(MIN_GRID_BYTES, usualBytes / 3), new BitSet(), 0);
  }

  private GarbageMarks(long fileStart, long gridBytes, BitSet points, long checksum) {
    this.fileStart = fileStart;
    this.gridBytes = gridBytes;
    this.points = points;
    this.checksum = checksum;
  }

  /** No marks. */
  public static GarbageMarks none() {
    return new GarbageMarks(0, Integer.MAX_VALUE);
  }

  GarbageMarks copy() {
    return new GarbageMarks(fileStart, gridBytes, BitSet.valueOf(points.toLongArray()), checksum);
  }

  void add(Key physical, Body body) {
    int point = pointOf(body);
    if (point >= 0 && !points.get(point)) {
      points.set(point);
      checksum += checksumOf(physical, body);
    }
  }

  /** Returns whether a record of the file is marked, and if so, takes it out of the checksum. */
  public boolean take(Key physical, Body body) {
    int point = pointOf(body);
    boolean isMarked = point >= 0 && points.get(point);
    checksum -= isMarked ? checksumOf(physical, body) : 0;
    return isMarked;
  }

  /** Whether the records that were taken are exactly those that were marked. */
  public boolean isBalanced() {
    return checksum == 0;
  }

  long heapBytes() {
    return points.size() / Byte.SIZE;
  }

  /** The first point that a record covers; -1 for none. */
  private int pointOf(Body body) {
    long offset = body.id() - fileStart;
    long point = (offset + gridBytes - 1) / gridBytes;
    return point * gridBytes < offset + body.recordBytes() ? (int) point : -1;
  }

  private static long checksumOf(Key physical, Body body) {
    return SplitMix.mix(SplitMix.mix(body.id()) + physical.hashCode());
  }
}
