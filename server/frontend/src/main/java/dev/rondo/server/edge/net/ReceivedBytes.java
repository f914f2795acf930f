package dev.rondo.server.edge.net;

import dev.rondo.server.session.ClientMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Received bytes of a client that were not decoded yet: those that the decoder works on, and later
 * ones, which wait on the heap. Used only on the connection's event loop.
 */
final class ReceivedBytes {
  private static final int CHUNK_BYTES = 64 << 10;

  private final ByteBufAllocator allocator;
  private final ClientMemory memory;
  private @Nullable ByteBuf next;

  /** The part of {@link #next} that {@link #memory} counts. */
  private long nextHeapBytes;

  /** Created when bytes must wait, which is rare. */
  private @Nullable Deque<ByteBuf> later;

  private long laterBytes;

  ReceivedBytes(ByteBufAllocator allocator, ClientMemory memory) {
    this.allocator = allocator;
    this.memory = memory;
  }

  /** Takes bytes that can be decoded now. */
  void add(ByteBuf bytes) {
    if (laterBytes > 0) {
      addLater(bytes);
      return;
    }
    ByteBuf before = next;
    next = before == null ? bytes : join(before, bytes);
    countNext();
  }

  /** Takes bytes that have to wait. */
  void addLater(ByteBuf bytes) {
    Deque<ByteBuf> chunks = later;
    if (chunks == null) {
      chunks = new ArrayDeque<>();
      later = chunks;
    }
    laterBytes += bytes.readableBytes();
    while (bytes.isReadable()) {
      ByteBuf last = chunks.peekLast();
      if (last == null || last.maxWritableBytes() == 0) {
        last = Unpooled.buffer(0, CHUNK_BYTES);
        chunks.add(last);
      }
      int capacity = last.capacity();
      last.writeBytes(bytes, Math.min(bytes.readableBytes(), last.maxWritableBytes()));
      if (last.capacity() != capacity) {
        memory.changed(last.capacity() - capacity);
      }
    }
    bytes.release();
  }

  /** The bytes to decode, or null. Undecoded bytes must stay at the beginning. */
  @Nullable ByteBuf next() {
    return next == null ? more() : next;
  }

  /**
   * Appends the next waiting chunk to the bytes to decode, and returns them; null if none waits.
   */
  @Nullable ByteBuf more() {
    ByteBuf chunk = later == null ? null : later.poll();
    if (chunk == null) {
      return null;
    }
    laterBytes -= chunk.readableBytes();
    memory.changed(-chunk.capacity());
    ByteBuf rest = next;
    if (rest != null && !rest.isReadable()) {
      rest.release();
      rest = null;
    }
    next = rest == null ? chunk : join(rest, chunk);
    countNext();
    return next;
  }

  /**
   * Adds bytes to an incomplete request. Decoded bytes are dropped first, because requests need not
   * end where received pieces do.
   */
  private ByteBuf join(ByteBuf part, ByteBuf more) {
    return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, part.discardReadBytes(), more);
  }

  /** To be called after decoding: gives back what is not needed any more. */
  void releaseDecoded() {
    ByteBuf decoded = next;
    if (decoded != null && !decoded.isReadable()) {
      decoded.release();
      next = null;
      countNext();
    }
  }

  private void countNext() {
    ByteBuf now = next;
    long heapBytes = now == null || now.isDirect() ? 0 : now.capacity();
    if (heapBytes != nextHeapBytes) {
      memory.changed(heapBytes - nextHeapBytes);
      nextHeapBytes = heapBytes;
    }
  }

  boolean isEmpty() {
    return next == null && laterBytes == 0;
  }

  /** The number of undecoded bytes. */
  long readableBytes() {
    ByteBuf first = next;
    return (first == null ? 0 : first.readableBytes()) + laterBytes;
  }

  /** The memory that the undecoded bytes take outside the heap. */
  long directBytes() {
    ByteBuf first = next;
    return first != null && first.isDirect() ? first.capacity() : 0;
  }

  /** Drops everything. */
  void release() {
    if (next != null) {
      next.release();
      next = null;
      countNext();
    }
    if (later != null) {
      for (ByteBuf chunk : later) {
        memory.changed(-chunk.capacity());
        chunk.release();
      }
      later = null;
      laterBytes = 0;
    }
  }
}
