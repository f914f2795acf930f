package dev.rondo.server.edge.net;

import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyMemoryException;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.session.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one connection, in the order of its requests. A reply is written to the outgoing
 * buffer if all earlier ones were; otherwise it is kept until then. Used only on the connection's
 * event loop.
 */
final class ReplyQueue {
  /**
   * The longest encoded reply that waits without being copied. Longer ones are put into buffers,
   * which count their memory exactly.
   */
  private static final int MAX_UNCOPIED_BYTES = 8 << 10;

  /** Encoded replies that leave together. */
  record Chunk(ReplyBuffer buffer) {
    void release() {
      buffer.release();
    }
  }

  /** The position of a request whose reply is missing, or must wait for earlier ones. */
  static final class Place {

    private boolean silent;
    private boolean given;
    private @Nullable ReplyBuffer early;

    /** A short reply that another node has encoded; used instead of {@link #early}. */
    private @Nullable Reply encoded;

    /** Whether the reply comes in parts. */
    private boolean streams;

    /** Called when the next part of the reply may follow. */
    private @Nullable Consumer<Boolean> nextPart;

    /** Makes the reply be sent regardless of CLIENT REPLY. */
    void unmute() {
      silent = false;
    }
  }

  private final Supplier<ReplyBuffer> buffers;
  private final Session session;
  private final Deque<Place> places = new ArrayDeque<>();

  private long earlyBytes;
  private long earlyDirectBytes;
  private ReplyWriter writer;

  ReplyQueue(Supplier<ReplyBuffer> buffers, Session session) {
    this.buffers = buffers;
    this.session = session;
    this.writer = new ReplyWriter(buffers.get(), session.respVersion());
  }

  /** The number of requests without a reply. */
  int pending() {
    return places.size();
  }

  /** Writes the reply of a request that is answered at once. */
  void give(Reply reply, boolean silent) {
    if (silent) {
      discard(reply);
    } else if (places.isEmpty()) {
      writeOrError(reply, writer);
    } else {
      Place place = new Place();
      place.given = true;
      keepApart(place, orError(reply));
      places.add(place);
    }
  }

  /** Keeps a position for a request without a reply. */
  void reserve(Place place, boolean silent) {
    place.silent = silent;
    places.add(place);
  }

  /** Writes the reply of a request with a position, and all later ones that waited for it. */
  void give(Place place, Reply reply) {
    place.given = true;

    if (place.silent) {
      discard(reply);
    } else if (places.peek() == place) {
      writeOrError(reply, writer);
    } else if (reply.encodedBytes() >= 0 && reply.encodedBytes() <= MAX_UNCOPIED_BYTES) {
      place.encoded = reply;
      countEarly(reply.encodedBytes(), reply.encodedBytes()); // the reply will leave the heap soon
    } else {
      keepApart(place, orError(reply));
    }
    for (Place head = places.peek(); head != null && head.given; head = places.peek()) {
      places.remove();
      if (head.early != null) {
        countEarly(-head.early.readableBytes(), -head.early.directBytes());
        writer.buffer().appendAll(head.early);
        head.early = null;
      } else if (head.encoded != null) {
        countEarly(-head.encoded.encodedBytes(), -head.encoded.encodedBytes());
        writeOrError(head.encoded, writer);
      }
    }
  }

  /** Writes a message that is not a reply, after everything written so far. */
  void push(Reply message) {
    if (isStreaming() || session.subscriptions().awaitsConfirmation()) {
      pushBehindReplies(message);
    } else {
      write(message, writer);
    }
  }

  /** See {@link dev.rondo.server.command.replies.StreamTarget#deliverPart}. */
  void givePart(Place place, Reply part, Consumer<Boolean> next) {
    place.streams = true;
    place.nextPart = next;
    if (!place.silent) {
      write(part, writer);
    }
  }

  /** Whether a reply in parts is being sent, which no message may interrupt. */
  boolean isStreaming() {
    Place head = places.peek();
    return head != null && head.streams;
  }

  /**
   * Requests the next part of the reply that is being streamed, unless it was already requested.
   */
  void requestPart() {
    continueStream(places.element(), true);
  }

  private static void continueStream(Place place, boolean isConnected) {
    Consumer<Boolean> next = place.nextPart;
    if (next != null) {
      place.nextPart = null;
      next.accept(isConnected);
    }
  }

  /**
   * Writes a message that is not a reply, after the replies to all requests in flight. A blocking
   * command has the last position; its reply is not waited for unless others are before it.
   */
  void pushBehindReplies(Reply message) {
    if (places.isEmpty() || (session.blocked() && places.size() == 1)) {
      write(message, writer);
    } else if (places.getLast().early != null) {
      // a buffer for each of many short messages would be mostly empty
      ReplyBuffer early = Objects.requireNonNull(places.getLast().early);
      countEarly(-early.readableBytes(), -early.directBytes());
      write(message, new ReplyWriter(early, session.respVersion()));
      countEarly(early.readableBytes(), early.directBytes());
    } else {
      Place place = new Place();
      place.given = true;
      keepApart(place, message);
      places.add(place);
    }
  }

  /** The bytes of all replies, both ready and waiting ones. */
  long heldBytes() {
    return writer.buffer().readableBytes() + earlyBytes;
  }

  /** The part of {@link #heldBytes} that lies outside the heap; large payloads do not. */
  long directBytes() {
    return writer.buffer().directBytes() + earlyDirectBytes;
  }

  /** The bytes that are ready to be sent. */
  long readableBytes() {
    return writer.buffer().readableBytes();
  }

  /** The buffer of what may leave now; to be drained at once. */
  ReplyBuffer buffer() {
    return writer.buffer();
  }

  /** Removes what may be sent now; later replies go to another buffer. */
  Chunk take() {
    writer.buffer().sealTail();
    Chunk chunk = new Chunk(writer.buffer());
    writer = new ReplyWriter(buffers.get(), session.respVersion());
    return chunk;
  }

  void release() {
    writer.buffer().release();
    for (Place place : places) {
      continueStream(place, false);
      if (place.early != null) {
        place.early.release();
        place.early = null;
      }
    }
    places.clear();
    earlyBytes = 0;
    earlyDirectBytes = 0;
  }

  private void keepApart(Place place, Reply reply) {
    ReplyBuffer early = encodeApart(reply);
    place.early = early;
    countEarly(early.readableBytes(), early.directBytes());
  }

  private void countEarly(long bytes, long directBytes) {
    earlyBytes += bytes;
    earlyDirectBytes += directBytes;
  }

  private void write(Reply reply, ReplyWriter into) {
    into.version(session.respVersion());
    reply.writeTo(into);
  }

  /** Writes a reply, or an error in its place if it does not fit the memory. */
  private void writeOrError(Reply reply, ReplyWriter into) {
    long before = into.buffer().readableBytes();
    try {
      write(reply, into);
    } catch (ReplyMemoryException e) {
      into.buffer().truncate(before);
      into.error(ErrorReplies.textOf(e));
    }
  }

  private Reply orError(Reply reply) {
    return out -> writeOrError(reply, out);
  }

  private ReplyBuffer encodeApart(Reply reply) {
    ReplyBuffer buffer = buffers.get();
    try {
      write(reply, new ReplyWriter(buffer, session.respVersion()));
    } catch (RuntimeException e) {
      buffer.release();
      throw e;
    }
    return buffer;
  }

  private void discard(Reply reply) {
    encodeApart(orError(reply)).release();
  }
}
