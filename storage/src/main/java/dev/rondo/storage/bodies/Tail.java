package dev.rondo.storage.bodies;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The end of the body log that is not in a file yet, in chunks of whole records. Thread-safe. */
final class Tail {

  private static final int CHUNK_BYTES = 128 << 10;

  /** Enough for what an event loop commits at once. */
  private static final int MAX_SPARE = 16;

  /** Records that are written together. */
  static final class Chunk {
    final byte[] bytes;
    long position;
    int length;

    /** Whether it is being written, and takes no more records. */
    private boolean isSealed;

    private Chunk(int capacity) {
      this.bytes = new byte[capacity];
    }
  }

  @GuardedBy("this")
  private final Deque<Chunk> chunks = new ArrayDeque<>();

  @GuardedBy("this")
  private final Deque<Chunk> spare = new ArrayDeque<>();

  // Positions; changed under this object's lock.
  private volatile long start;
  private volatile long end;

  Tail(long position) {
    this.start = position;
    this.end = position;
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  /** Copies a record, and returns its position. */
  synchronized long add(byte[] record, int length) {
    long position = end;
    Chunk last = chunks.peekLast();
    if (last == null || last.isSealed || length > last.bytes.length - last.length) {
      last =
          length > CHUNK_BYTES || spare.isEmpty()
              ? new Chunk(Math.max(length, CHUNK_BYTES))
              : spare.pop();
      last.position = position;
      last.length = 0;
      last.isSealed = false;
      chunks.add(last);
    }
    System.arraycopy(record, 0, last.bytes, last.length, length);
    last.length += length;
    end = position + length;
    return position;
  }

  /** The first chunk, which does not change any more; there must be one. */
  synchronized Chunk sealFirst() {
    Chunk first = chunks.element();
    first.isSealed = true;
    return first;
  }

  synchronized void removeFirst() {
    Chunk first = chunks.remove();
    start = first.position + first.length;
    if (spare.size() < MAX_SPARE) {
      spare.push(first);
    }
  }

  /** A copy of a record; null if it is not here. */
  synchronized byte @Nullable [] copy(long position, int length) {
    for (Chunk chunk : chunks) {
      long offset = position - chunk.position;
      if (offset >= 0 && offset + length <= chunk.length) {
        return Arrays.copyOfRange(chunk.bytes, (int) offset, (int) offset + length);
      }
    }
    return null;
  }
}
