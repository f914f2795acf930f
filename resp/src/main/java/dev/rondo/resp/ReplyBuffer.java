package dev.rondo.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Encoded replies on their way to a client: a list of segments, of which only the last one grows.
 *
 * <p>Small replies share pooled direct buffers of up to 64 KiB, so a burst of them is usually one
 * buffer. A large payload is not copied but referenced, and the connection sends it in pieces as
 * the socket accepts them. After the first megabyte small replies are copied to the heap too, which
 * has much more room for clients that request much and read slowly.
 *
 * <p>The server fills a buffer through a {@link ReplyWriter} and empties it with {@link #poll}. A
 * reply that is finished later is written into its own buffer and appended in its place.
 *
 * <p>One thread at a time may use it.
 */
public final class ReplyBuffer {

  /** The largest segment that replies are copied into. */
  static final int SEGMENT_BYTES = 64 << 10;

  /** Payloads of at least this length are referenced, not copied. */
  public static final int LARGE_BYTES = 32 << 10;

  /** The maximum number of off-heap bytes. */
  static final int MAX_DIRECT_BYTES = 1 << 20;

  /** The longest piece {@link #poll} returns. */
  public static final int MAX_PIECE_BYTES = 128 << 10;

  /**
   * An appended buffer of up to this length is copied, because a segment of its own would cost
   * more.
   */
  private static final int COPY_BYTES = 8 << 10;

  private static final int MIN_SEGMENT_BYTES = 512;

  /** A new segment is at most this many times as large as its first reply. */
  private static final int MAX_HEADROOM = 16;

  private final @Nullable ByteBufAllocator allocator;
  private final HeapUse heapUse;
  private final BooleanSupplier isDirectScarce;

  /** The segments before the tail, each with unread bytes. */
  private final Deque<ByteBuf> sealed = new ArrayDeque<>(2);

  private long sealedBytes;

  /** The capacity of the sealed segments outside the heap. */
  private long sealedDirectBytes;

  /** The length of the arrays that {@link #heapUse} was notified of. */
  private long arrayBytes;

  /** The segment that grows. */
  private @Nullable ByteBuf tail;

  /**
   * The initial size of the next tail: the size that the previous one reached, so that it need not
   * grow.
   */
  private int nextTailBytes = MIN_SEGMENT_BYTES;

  /** Creates an empty buffer; it allocates nothing before the first reply. */
  public ReplyBuffer(ByteBufAllocator allocator) {
    this(allocator, HeapUse.UNCOUNTED);
  }

  /**
   * Creates an empty buffer.
   *
   * @param allocator null to use only the heap
   * @param heapUse is notified of what the replies occupy on the heap
   */
  public ReplyBuffer(@Nullable ByteBufAllocator allocator, HeapUse heapUse) {
    this(allocator, heapUse, () -> false);
  }

  /** Creates an empty buffer that uses the heap whenever the memory outside it is scarce. */
  public ReplyBuffer(
      @Nullable ByteBufAllocator allocator, HeapUse heapUse, BooleanSupplier isDirectScarce) {
    this.isDirectScarce = isDirectScarce;
    this.allocator = allocator;
    this.heapUse = heapUse;
  }

  /** Creates an empty buffer for replies that belong to no connection yet. */
  public static ReplyBuffer pooled() {
    return new ReplyBuffer(ByteBufAllocator.DEFAULT);
  }

  /** As {@link #pooled()}, for replies whose memory is counted. */
  public static ReplyBuffer pooled(HeapUse heapUse) {
    return new ReplyBuffer(ByteBufAllocator.DEFAULT, heapUse);
  }

  /** Creates an empty buffer that need not be released. */
  public static ReplyBuffer onHeap() {
    return new ReplyBuffer(null, HeapUse.UNCOUNTED);
  }

  /** The bytes not yet polled. */
  public long readableBytes() {
    ByteBuf last = tail;
    return last == null ? sealedBytes : sealedBytes + last.readableBytes();
  }

  /** The memory that the buffer takes outside the heap, including unused capacity. */
  public long directBytes() {
    ByteBuf last = tail;
    long inTail = last != null && last.isDirect() ? last.capacity() : 0;
    return sealedDirectBytes + inTail;
  }

  /** The total length of the retained arrays; a partly polled array counts in full. */
  public long arrayBytes() {
    return arrayBytes;
  }

  /** Whether there is nothing to poll. */
  public boolean isEmpty() {
    return readableBytes() == 0;
  }

  /**
   * Removes the next piece, at most {@link #MAX_PIECE_BYTES} long.
   *
   * @return a buffer that the caller has to release, or null when there is nothing left
   */
  public @Nullable ByteBuf poll() {
    sealTail();
    ByteBuf head = sealed.peek();
    if (head == null) {
      return null;
    }
    int bytes = Math.min(head.readableBytes(), MAX_PIECE_BYTES);
    sealedBytes -= bytes;
    if (bytes < head.readableBytes()) {
      return head.readRetainedSlice(bytes);
    }
    sealed.remove();
    endUse(head);
    return head;
  }

  /**
   * Removes everything, in arrays of at most {@link #MAX_PIECE_BYTES}: a long reply takes little
   * more memory while it is copied.
   */
  public List<byte[]> takeParts() {
    List<byte[]> parts = new ArrayList<>();
    for (ByteBuf piece = poll(); piece != null; piece = poll()) {
      parts.add(ByteBufUtil.getBytes(piece));
      piece.release();
    }
    return parts;
  }

  /**
   * Removes everything, in one array.
   *
   * @throws IllegalStateException when there is more than an array holds
   */
  public byte[] takeBytes() {
    if (readableBytes() > Integer.MAX_VALUE - 16) {
      throw new IllegalStateException("too long for an array: " + readableBytes());
    }
    byte[] bytes = new byte[(int) readableBytes()];
    int at = 0;
    for (ByteBuf piece = poll(); piece != null; piece = poll()) {
      int length = piece.readableBytes();
      piece.readBytes(bytes, at, length);
      piece.release();
      at += length;
    }
    return bytes;
  }

  /**
   * As {@link #takeBytes}, but reuses the buffer for the next short reply. Call {@link #release}
   * after the last one.
   */
  public byte[] takeReply() {
    ByteBuf onlySegment = tail;
    if (onlySegment == null || !sealed.isEmpty()) {
      return takeBytes();
    }
    byte[] bytes = new byte[onlySegment.readableBytes()];
    onlySegment.readBytes(bytes).clear();
    return bytes;
  }

  /** Moves the contents of {@code other} to the end of this buffer; {@code other} is empty then. */
  public void appendAll(ReplyBuffer other) {
    if (other == this) {
      throw new IllegalArgumentException("a reply buffer cannot be appended to itself");
    }
    ByteBuf onlySegment = other.tail;
    if (onlySegment != null
        && other.sealed.isEmpty()
        && onlySegment.readableBytes() <= COPY_BYTES) {
      room(onlySegment.readableBytes(), true).writeBytes(onlySegment);
    } else {
      other.sealTail();
      sealTail();
      other.moveSegmentsTo(this);
    }
    other.release();
  }

  /**
   * Adds a part of a reply that has begun, even if the memory for replies is exhausted: the reply
   * can no longer become an error.
   *
   * @param part must not change any more
   */
  public void appendPart(byte[] part) {
    if (part.length <= COPY_BYTES) {
      room(part.length, true).writeBytes(part);
    } else {
      sealTail();
      seal(Unpooled.wrappedBuffer(part));
    }
  }

  private void moveSegmentsTo(ReplyBuffer to) {
    for (ByteBuf head = sealed.peek(); head != null; head = sealed.peek()) {
      to.beginUse(head);
      endUse(head);
      sealed.remove();
      to.sealed.add(head);
      int bytes = head.readableBytes();
      sealedBytes -= bytes;
      to.sealedBytes += bytes;
    }
  }

  private void beginUse(ByteBuf segment) {
    if (segment.isDirect()) {
      sealedDirectBytes += segment.capacity();
    } else {
      heapUse.begin(segment.array());
      arrayBytes += segment.array().length;
    }
  }

  private void endUse(ByteBuf segment) {
    if (segment.isDirect()) {
      sealedDirectBytes -= segment.capacity();
    } else {
      heapUse.end(segment.array());
      arrayBytes -= segment.array().length;
    }
  }

  /** Drops everything. The buffer is empty then, and may be filled again. */
  public void release() {
    ByteBuf last = tail;
    if (last != null) {
      last.release();
      tail = null;
    }
    for (ByteBuf segment : sealed) {
      endUse(segment);
      segment.release();
    }
    sealed.clear();
    sealedBytes = 0;
  }

  /**
   * Drops the beginning of a failed reply, all after {@code bytes}, and makes room for an error.
   */
  public void truncate(long bytes) {
    sealTail();
    while (sealedBytes > bytes) {
      ByteBuf last = sealed.getLast();
      int dropped = (int) Math.min(last.readableBytes(), sealedBytes - bytes);
      sealedBytes -= dropped;
      if (!last.writerIndex(last.writerIndex() - dropped).isReadable()) {
        endUse(sealed.removeLast());
        last.release();
      }
    }
    tail = Unpooled.buffer(0, MIN_SEGMENT_BYTES);
  }

  /** The growing segment, with room for {@code bytes}, which the caller must write at once. */
  ByteBuf room(int bytes) {
    return room(bytes, false);
  }

  /**
   * @param exists whether the bytes are only moved here. Their reply can no longer become an error
   */
  private ByteBuf room(int bytes, boolean exists) {
    ByteBuf last = tail;
    if (last != null && last.maxWritableBytes() >= bytes) {
      return last;
    }
    sealTail();
    last = newSegment(bytes, exists);
    tail = last;
    return last;
  }

  private ByteBuf newSegment(int bytes, boolean exists) {
    // a long reply is likely to fill the segment
    long most = Math.max(Math.max((long) MAX_HEADROOM * bytes, MIN_SEGMENT_BYTES), sealedBytes);
    int initialBytes = (int) Math.max(bytes, Math.min(nextTailBytes, most));
    if (allocator != null
        && sealedDirectBytes < MAX_DIRECT_BYTES
        && !isDirectScarce.getAsBoolean()) {
      return allocator.directBuffer(initialBytes, SEGMENT_BYTES);
    }
    if (!exists && (sealedBytes >= SEGMENT_BYTES || bytes > COPY_BYTES)) {
      heapUse.requireRoom(); // a client that reads its replies always gets short ones, and errors
    }
    return Unpooled.buffer(initialBytes, SEGMENT_BYTES);
  }

  /** Adds a reference to a large payload, whose bytes must not change until it has been sent. */
  void refer(byte[] payload, int offset, int length) {
    heapUse.requireRoom(payload);
    sealTail();
    seal(Unpooled.wrappedBuffer(payload, offset, length));
  }

  private void seal(ByteBuf segment) {
    beginUse(segment);
    sealed.add(segment);
    sealedBytes += segment.readableBytes();
  }

  /** Ends the growing segment, so that {@link HeapUse} counts it while the replies wait. */
  public void sealTail() {
    ByteBuf last = tail;
    if (last != null) {
      seal(last);
      int bytes = last.readableBytes();
      nextTailBytes = Math.max(bytes, MIN_SEGMENT_BYTES);
      tail = null;
    }
  }
}
