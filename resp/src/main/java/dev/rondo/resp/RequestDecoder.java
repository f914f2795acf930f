package dev.rondo.resp;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the bytes a client sends into requests: a state machine with one method a state, for all
 * that {@link WholeRequests} leaves.
 *
 * <pre>
 *  START --"*2\r\n"--&gt; LENGTH --"$3\r\n"--&gt; BULK ------"GET\r\n"------&gt; LENGTH ... COMPLETE
 *    |                         \--"$99999\r\n"--&gt; LARGE_BULK -&gt; LARGE_BULK_END --/     |
 *     \--"GET key\r\n" (inline)-------------------------------------------------------/
 * </pre>
 *
 * <p>What was not consumed stays in the caller's buffer, which must begin with it at the next call.
 * That is little: an incomplete line (at most 64 KiB), an incomplete bulk string shorter than 32
 * KiB, or the first 16 KiB of a longer one. A longer one is received piece by piece in its final
 * array.
 *
 * <p>The announced length alone never causes an allocation: arrays grow with the data that has
 * arrived. A request that takes more than {@link #UNRESERVED_BYTES} reserves memory from a {@link
 * PayloadBudget} first, and returns it before the request is passed on, or in {@link #close}. If
 * the budget refuses, the rest of the request is skipped, and the connection stays usable.
 *
 * <p>One instance serves one connection; one thread at a time may call it.
 */
public final class RequestDecoder implements AutoCloseable {

  /** The longest line without its line end: an inline command or a length header. */
  static final int MAX_LINE_BYTES = 64 << 10;

  /** Bulk strings of at least this length are received piece by piece. */
  static final int LARGE_BULK_BYTES = 32 << 10;

  /** How much of a large bulk string must have arrived before an array is allocated for it. */
  static final int FIRST_PIECE_BYTES = 16 << 10;

  /**
   * The array for a large bulk string is at most this many times as long as the part that has
   * arrived.
   */
  private static final int GROWTH = 16;

  /** A request may take this much without a reservation, and reserves in steps of this size. */
  static final int UNRESERVED_BYTES = 8 << 10;

  /** The array header plus its reference in the argument list, on a 64-bit JVM. */
  static final int ARGUMENT_OVERHEAD_BYTES = 24;

  private static final int INITIAL_ARGUMENTS = 16;
  private static final int LINE_END_BYTES = 2;

  /** How many arguments a client may send before it has authenticated, as in Redis. */
  private static final int MAX_UNAUTHENTICATED_ARGUMENTS = 10;

  private static final int MAX_UNAUTHENTICATED_BULK_BYTES = 16 << 10;

  /** The longest array a JVM allocates. */
  private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

  private static final byte[] NO_BYTES = {};

  /** What is expected next in the input. */
  private enum State {
    /** The first line of a request: {@code *<count>}, or an inline command. */
    START,
    /** {@code $<length>}. */
    LENGTH,
    /** The bytes of a bulk string that is taken as a whole, and its line end. */
    BULK,
    /** The bytes of a bulk string that is taken piece by piece. */
    LARGE_BULK,
    /** The line end after it. */
    LARGE_BULK_END,
    /** Nothing: the request is complete and goes to the sink. */
    COMPLETE,
    /** Nothing: input is ignored after an error or {@link #close}. */
    CLOSED
  }

  private final Supplier<RequestLimits> limits;
  private final PayloadBudget budget;
  private boolean authenticated;

  private State state = State.START;

  /** How much of the current line was searched for its end, so that no byte is searched twice. */
  private int searchedBytes;

  private int expectedArguments;
  private int receivedArguments;

  /** Null between requests, and while one is skipped. */
  private byte @Nullable [][] arguments;

  private int bulkBytes;
  private byte[] largeBulk = NO_BYTES;
  private int largeBulkReceived;

  /** How much memory the request will take when the announced arguments have arrived. */
  private long announcedBytes;

  private long allocatedBytes;
  private long reservedBytes;

  /**
   * Creates a decoder for a connection that has not authenticated.
   *
   * @param limits read again for each header, so that a changed setting takes effect at once
   */
  public RequestDecoder(Supplier<RequestLimits> limits, PayloadBudget budget) {
    this.limits = limits;
    this.budget = budget;
  }

  /**
   * Sets whether the client may send more than 10 arguments and more than 16 KiB per argument, from
   * the next header on. This is allowed once it has authenticated, or if no password is required.
   */
  public void authenticated(boolean authenticated) {
    this.authenticated = authenticated;
  }

  /**
   * Decodes as much of {@code in} as possible and passes each complete request to {@code sink},
   * until the sink pauses; another call continues there. After an error or {@link #close} all input
   * is discarded.
   *
   * @throws ProtocolException when the client violated the protocol or a limit; the requests before
   *     that have been passed on
   */
  public void decode(ByteBuf in, RequestSink sink) {
    try {
      boolean goesOn = true;
      while (goesOn) {
        byte[][] whole = state == State.START && searchedBytes == 0 ? readWhole(in) : null;
        goesOn = whole != null ? sink.onRequest(whole) : step(in, sink);
      }
    } catch (ProtocolException e) {
      close();
      throw e;
    }
  }

  /** Drops a partly received request and returns its reservation. May be called repeatedly. */
  @Override
  public void close() {
    clear();
    largeBulk = NO_BYTES;
    largeBulkReceived = 0;
    state = State.CLOSED;
  }

  /** Takes a request that is below every limit, and needs no reservation. */
  private byte @Nullable [][] readWhole(ByteBuf in) {
    RequestLimits current = limits.get();
    long maxBytes =
        Math.min(UNRESERVED_BYTES - 1, Math.min(current.maxBulkBytes(), current.maxRequestBytes()));
    int maxArguments = authenticated ? Integer.MAX_VALUE : MAX_UNAUTHENTICATED_ARGUMENTS;
    return WholeRequests.read(in, Math.min(maxArguments, current.maxArguments()), maxBytes);
  }

  /** Takes a step; false when it needs more input, or the sink paused. */
  private boolean step(ByteBuf in, RequestSink sink) {
    State next =
        switch (state) {
          case START -> readStart(in);
          case LENGTH -> readLength(in);
          case BULK -> readBulk(in);
          case LARGE_BULK -> readLargeBulk(in);
          case LARGE_BULK_END -> readLargeBulkEnd(in);
          case COMPLETE -> handOver(sink);
          case CLOSED -> discard(in);
        };
    if (next != null) {
      state = next;
    }
    return next != null;
  }

  private @Nullable State readStart(ByteBuf in) {
    if (!in.isReadable()) {
      return null;
    }
    return in.getByte(in.readerIndex()) == '*' ? readCount(in) : readInline(in);
  }

  private @Nullable State readInline(ByteBuf in) {
    int length = lineLength(in, '\n', 0, "too big inline request");
    if (length < 0) {
      return null;
    }
    byte[] line = new byte[length];
    in.readBytes(line).skipBytes(1);
    // The splitter treats a carriage return at the end as a blank.
    byte[][] words = InlineArguments.split(line);
    arguments = words;
    return words.length > 0 ? State.COMPLETE : State.START;
  }

  private @Nullable State readCount(ByteBuf in) {
    int length = lineLength(in, '\r', 1, "too big mbulk count string");
    if (length < 0) {
      return null;
    }
    long count = readNumber(in, length, "invalid multibulk length");
    if (count > limits.get().maxArguments()) {
      throw ProtocolException.malformed("invalid multibulk length");
    }
    if (count > MAX_UNAUTHENTICATED_ARGUMENTS && !authenticated) {
      throw ProtocolException.malformed("unauthenticated multibulk length");
    }
    if (count <= 0) {
      return State.START;
    }
    expectedArguments = (int) count;
    arguments = new byte[Math.min(expectedArguments, INITIAL_ARGUMENTS)][];
    return State.LENGTH;
  }

  private @Nullable State readLength(ByteBuf in) {
    int length = lineLength(in, '\r', 1, "too big bulk count string");
    if (length < 0) {
      return null;
    }
    byte type = in.getByte(in.readerIndex());
    if (type != '$') {
      throw ProtocolException.malformed("expected '$', got '" + (char) (type & 0xFF) + "'");
    }
    long bytes = readNumber(in, length, "invalid bulk length");
    RequestLimits current = limits.get();
    if (bytes < 0 || bytes > Math.min(current.maxBulkBytes(), MAX_ARRAY_BYTES)) {
      throw ProtocolException.malformed("invalid bulk length");
    }
    if (bytes > MAX_UNAUTHENTICATED_BULK_BYTES && !authenticated) {
      throw ProtocolException.malformed("unauthenticated bulk length");
    }
    announcedBytes += bytes + ARGUMENT_OVERHEAD_BYTES;
    if (announcedBytes > current.maxRequestBytes()) {
      throw ProtocolException.requestTooLarge();
    }
    bulkBytes = (int) bytes;
    return bulkBytes < LARGE_BULK_BYTES ? State.BULK : State.LARGE_BULK;
  }

  private @Nullable State readBulk(ByteBuf in) {
    if (in.readableBytes() < bulkBytes + LINE_END_BYTES) {
      return null;
    }
    if (!mayAllocate(bulkBytes + ARGUMENT_OVERHEAD_BYTES)) {
      in.skipBytes(bulkBytes + LINE_END_BYTES);
      return addArgument(NO_BYTES);
    }
    byte[] bulk = new byte[bulkBytes];
    in.readBytes(bulk).skipBytes(LINE_END_BYTES);
    return addArgument(bulk);
  }

  private @Nullable State readLargeBulk(ByteBuf in) {
    int available = Math.min(in.readableBytes(), bulkBytes - largeBulkReceived);
    if (largeBulkReceived + available < FIRST_PIECE_BYTES) {
      return null;
    }
    if (growLargeBulk(largeBulkReceived + available)) {
      in.readBytes(largeBulk, largeBulkReceived, available);
    } else {
      in.skipBytes(available);
    }
    largeBulkReceived += available;
    return largeBulkReceived < bulkBytes ? null : State.LARGE_BULK_END;
  }

  private @Nullable State readLargeBulkEnd(ByteBuf in) {
    if (in.readableBytes() < LINE_END_BYTES) {
      return null;
    }
    in.skipBytes(LINE_END_BYTES);
    byte[] bulk = largeBulk;
    largeBulk = NO_BYTES;
    largeBulkReceived = 0;
    return addArgument(bulk);
  }

  private @Nullable State handOver(RequestSink sink) {
    byte[][] complete = arguments;
    long bytes = announcedBytes;
    clear();
    state = State.START;
    // the sink may close this decoder
    return (complete == null ? sink.onRefused(bytes) : sink.onRequest(complete)) ? state : null;
  }

  private static @Nullable State discard(ByteBuf in) {
    in.skipBytes(in.readableBytes());
    return null;
  }

  /**
   * The length of the line at the start of {@code in}, up to {@code terminator}; -1 when the
   * terminator, or one of the {@code trailing} bytes after it, has not arrived.
   */
  private int lineLength(ByteBuf in, char terminator, int trailing, String tooLong) {
    int start = in.readerIndex();
    int end = in.indexOf(start + searchedBytes, in.writerIndex(), (byte) terminator);
    int length = (end < 0 ? in.writerIndex() : end) - start;
    if (length > MAX_LINE_BYTES) {
      throw ProtocolException.malformed(tooLong);
    }
    if (end < 0 || end + trailing >= in.writerIndex()) {
      searchedBytes = length;
      return -1;
    }
    searchedBytes = 0;
    return length;
  }

  /**
   * Consumes a header line of {@code length} bytes and returns the number after its type byte. Like
   * Redis it accepts only the shortest form of a number: no plus sign, no leading zeros, no blanks.
   * The line end is a carriage return and any byte.
   */
  private static long readNumber(ByteBuf in, int length, String invalid) {
    int start = in.readerIndex() + 1;
    int end = in.readerIndex() + length;
    boolean negative = start < end && in.getByte(start) == '-';
    int first = negative ? start + 1 : start;
    int digits = end - first;
    boolean zeroInFront = digits > 0 && in.getByte(first) == '0' && (digits > 1 || negative);
    if (digits < 1 || digits > 19 || zeroInFront) {
      throw ProtocolException.malformed(invalid);
    }
    // Added up as a negative number, whose range is larger by one; 19 digits that overflow become
    // positive.
    long sum = 0;
    for (int i = first; i < end; i++) {
      int digit = in.getByte(i) - '0';
      if (digit < 0 || digit > 9) {
        throw ProtocolException.malformed(invalid);
      }
      sum = sum * 10 - digit;
    }
    if (sum > 0 || (sum == Long.MIN_VALUE && !negative)) {
      throw ProtocolException.malformed(invalid);
    }
    in.skipBytes(length + LINE_END_BYTES);
    return negative ? sum : -sum;
  }

  private State addArgument(byte[] argument) {
    byte[][] all = arguments;
    if (all != null) {
      if (receivedArguments == all.length) {
        all = Arrays.copyOf(all, (int) Math.min(expectedArguments, 2L * all.length));
        arguments = all;
      }
      all[receivedArguments] = argument;
    }
    return ++receivedArguments == expectedArguments ? State.COMPLETE : State.LENGTH;
  }

  /**
   * Grows the array to hold the first {@code arrived} bytes, plus proportional spare capacity.
   *
   * @return false if the request is skipped
   */
  private boolean growLargeBulk(int arrived) {
    if (arrived > largeBulk.length) {
      int capacity = (int) Math.min(bulkBytes, (long) GROWTH * arrived);
      largeBulk =
          mayAllocate(capacity - largeBulk.length) ? Arrays.copyOf(largeBulk, capacity) : NO_BYTES;
    }
    return arguments != null;
  }

  /** Reserves memory for larger requests. If there is none, the request is skipped from here on. */
  private boolean mayAllocate(int bytes) {
    allocatedBytes += bytes;
    if (arguments != null && allocatedBytes >= UNRESERVED_BYTES && allocatedBytes > reservedBytes) {
      long step = Math.max(allocatedBytes - reservedBytes, UNRESERVED_BYTES);
      if (budget.tryReserve(step)) {
        reservedBytes += step;
      } else {
        arguments = null;
        releaseReservation();
      }
    }
    return arguments != null;
  }

  /** Forgets the current request. */
  private void clear() {
    searchedBytes = 0;
    expectedArguments = 0;
    receivedArguments = 0;
    arguments = null;
    bulkBytes = 0;
    announcedBytes = 0;
    allocatedBytes = 0;
    releaseReservation();
  }

  private void releaseReservation() {
    if (reservedBytes > 0) {
      budget.release(reservedBytes);
      reservedBytes = 0;
    }
  }
}
