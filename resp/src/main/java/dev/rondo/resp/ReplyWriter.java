package dev.rondo.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Writes replies into a {@link ReplyBuffer}, in the protocol version of the connection.
 *
 * <p>Callers use the types of RESP3. In RESP2 a map becomes a flat array, a set an array, a double
 * a bulk string, and so on, as in Redis. The method for an aggregate writes only its header: the
 * caller then writes as many elements as it announced.
 *
 * <p>Small replies allocate nothing. A payload of 32 KiB or more is referenced, not copied, so the
 * array must not change after it was written.
 *
 * <p>One thread at a time may use it.
 */
public final class ReplyWriter {

  private static final byte[] OK = ascii("+OK\r\n");
  private static final byte[] NULL = ascii("_\r\n");
  private static final byte[] NULL_BULK = ascii("$-1\r\n");
  private static final byte[] NULL_ARRAY = ascii("*-1\r\n");
  private static final byte[] TRUE = ascii("#t\r\n");
  private static final byte[] FALSE = ascii("#f\r\n");

  /** Carriage return and line feed. */
  private static final int LINE_END = '\r' << 8 | '\n';

  private static final int LINE_END_BYTES = 2;

  /** A type byte, a sign, 19 digits and the line end. */
  private static final int MAX_HEADER_BYTES = 23;

  /** The line of such a number has at most eight bytes, which are written at once. */
  private static final int MAX_SHORT_NUMBER = 99_999;

  /** The longest payload that is copied word by word, which starts sooner than a bulk copy. */
  private static final int MAX_SHORT_BYTES = 48;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int VERBATIM_FORMAT_BYTES = 3;

  private final ReplyBuffer out;

  /** Long numbers are assembled here, at the end. */
  private final byte[] digits = new byte[MAX_HEADER_BYTES];

  private RespVersion version;

  /** Creates a writer that appends to {@code out}. */
  public ReplyWriter(ReplyBuffer out, RespVersion version) {
    this.out = out;
    this.version = version;
  }

  /** The buffer this writes into. */
  public ReplyBuffer buffer() {
    return out;
  }

  /** The version in which the next reply will be written. */
  public RespVersion version() {
    return version;
  }

  /** Changes the version, as {@code HELLO} does. */
  public void version(RespVersion newVersion) {
    if (version != newVersion) { // the collector makes the store cost more than the test
      version = newVersion;
    }
  }

  /** {@code +OK}. */
  public void ok() {
    copy(OK);
  }

  /** A status such as {@code +PONG}. Line ends in it become blanks. */
  public void simple(String text) {
    line('+', text.getBytes(UTF_8));
  }

  /**
   * An error; {@code text} begins with its code ({@code ERR}). Line ends become blanks, except
   * those at the end, which are left out.
   */
  public void error(String text) {
    errorLine(text.getBytes(UTF_8));
  }

  /** Like {@link #error(String)}, for a text that contains bytes of a client unchanged. */
  public void error(byte[] text) {
    errorLine(text.clone());
  }

  /** The answer to an invalid request. */
  public void error(ProtocolException e) {
    errorLine(e.replyText().getBytes(ISO_8859_1));
  }

  private void errorLine(byte[] text) {
    int length = text.length;
    while (length > 0 && (text[length - 1] == '\r' || text[length - 1] == '\n')) {
      length--;
    }
    line('-', text, length);
  }

  /** An integer: {@code :n}. */
  public void integer(long value) {
    number(':', value);
  }

  /** A bulk string. */
  public void bulk(byte[] payload) {
    bulk(payload, 0, payload.length);
  }

  /** A bulk string of {@code length} bytes of {@code payload}, starting at {@code offset}. */
  public void bulk(byte[] payload, int offset, int length) {
    if (length <= MAX_SHORT_BYTES) {
      shortBulk(payload, offset, length);
      return;
    }
    if (length < ReplyBuffer.LARGE_BYTES) {
      out.room(MAX_HEADER_BYTES + length); // a new segment need not grow between the two parts
    }
    number('$', length);
    payload(payload, offset, length);
  }

  private void shortBulk(byte[] payload, int offset, int length) {
    ByteBuf room = roomFor(Long.BYTES + length + Long.BYTES);
    int at = setLine(room, '$', length);
    int end = offset + length;
    int from = offset;
    for (; from <= end - Long.BYTES; from += Long.BYTES, at += Long.BYTES) {
      room.setLong(at, (long) WORD.get(payload, from));
    }
    long rest = 0;
    for (int i = end - 1; i >= from; i--) {
      rest = prepend(payload[i], rest);
    }
    room.setLong(at, rest);
    at += end - from;
    room.setShort(at, LINE_END).writerIndex(at + LINE_END_BYTES);
  }

  /** A bulk string, encoded in UTF-8. */
  public void bulk(String text) {
    // Shorter than LARGE_BYTES even if each character takes three bytes, so no array is needed.
    if (text.length() > ReplyBuffer.LARGE_BYTES / 3) {
      bulk(text.getBytes(UTF_8));
      return;
    }
    int length = ByteBufUtil.utf8Bytes(text);
    number('$', length);
    ByteBuf room = out.room(length + LINE_END_BYTES);
    if (length == text.length()) {
      ByteBufUtil.writeAscii(room, text);
    } else {
      // writeUtf8 would demand room for three bytes per character
      ByteBufUtil.reserveAndWriteUtf8(room, text, length);
    }
    room.writeShort(LINE_END);
  }

  /** The absent value: RESP2 {@code $-1}, RESP3 {@code _}. */
  public void nil() {
    copy(version == RespVersion.RESP3 ? NULL : NULL_BULK);
  }

  /** The absent value in place of an array: RESP2 {@code *-1}, RESP3 {@code _}. */
  public void nilArray() {
    copy(version == RespVersion.RESP3 ? NULL : NULL_ARRAY);
  }

  /** The header of an array; {@code size} elements follow. */
  public void array(int size) {
    aggregate('*', size);
  }

  /** An array without elements. */
  public void emptyArray() {
    array(0);
  }

  /**
   * The header of a map; {@code pairs} keys follow, each with its value. RESP2: an array of both.
   */
  public void map(int pairs) {
    if (version == RespVersion.RESP3) {
      aggregate('%', pairs);
    } else {
      aggregate('*', Math.multiplyExact(pairs, 2));
    }
  }

  /** The header of a set; {@code size} elements follow. RESP2: an array. */
  public void set(int size) {
    aggregate(version == RespVersion.RESP3 ? '~' : '*', size);
  }

  /**
   * The header of a message that is not a reply, such as one of pub/sub; {@code size} elements
   * follow. RESP2: an array.
   */
  public void push(int size) {
    aggregate(version == RespVersion.RESP3 ? '>' : '*', size);
  }

  /**
   * The header of attributes of the next reply; {@code pairs} keys follow, each with its value, and
   * then the reply.
   *
   * @throws IllegalStateException in RESP2, which has no attributes: the caller has to leave them
   *     out
   */
  public void attribute(int pairs) {
    if (version != RespVersion.RESP3) {
      throw new IllegalStateException("RESP2 has no attributes");
    }
    aggregate('|', pairs);
  }

  /** A boolean. RESP2: the integer 1 or 0. */
  public void bool(boolean value) {
    if (version == RespVersion.RESP3) {
      copy(value ? TRUE : FALSE);
    } else {
      integer(value ? 1 : 0);
    }
  }

  /** A floating point number, formatted by {@link RealFormat}. RESP2: a bulk string. */
  public void real(double value) {
    if (!RealFormat.isWhole(value)) {
      real(RealFormat.format(value));
    } else if (version == RespVersion.RESP3) {
      number(',', (long) value);
    } else {
      int start = assemble((long) value);
      shortBulk(digits, start, digits.length - start);
    }
  }

  /** A floating point number that the caller has formatted. RESP2: a bulk string. */
  public void real(String formatted) {
    lineOrBulk(',', formatted);
  }

  /** An integer of any size in decimal digits. RESP2: a bulk string. */
  public void bigNumber(String digits) {
    lineOrBulk('(', digits);
  }

  /**
   * Text for people to read.
   *
   * @param format three characters: {@code txt}, or {@code mkd} for Markdown; RESP2 leaves it out
   */
  public void verbatim(String format, String text) {
    if (format.length() != VERBATIM_FORMAT_BYTES) {
      throw new IllegalArgumentException("a format has three characters: " + format);
    }
    if (version == RespVersion.RESP3) {
      byte[] payload = (format + ':' + text).getBytes(UTF_8);
      number('=', payload.length);
      payload(payload, 0, payload.length);
    } else {
      bulk(text);
    }
  }

  /**
   * Replies, or elements of one, that are already encoded for the version of this writer.
   *
   * @param replies must not change any more
   */
  public void encoded(byte[] replies) {
    encoded(replies, 0, replies.length);
  }

  /** Like {@link #encoded(byte[])}, for {@code length} bytes starting at {@code offset}. */
  public void encoded(byte[] replies, int offset, int length) {
    if (length >= ReplyBuffer.LARGE_BYTES) {
      out.refer(replies, offset, length);
    } else {
      out.room(length).writeBytes(replies, offset, length);
    }
  }

  private void aggregate(char type, int size) {
    if (size < 0) {
      throw new IllegalArgumentException("negative size: " + size);
    }
    number(type, size);
  }

  private void lineOrBulk(char type, String text) {
    if (version == RespVersion.RESP3) {
      line(type, text.getBytes(US_ASCII));
    } else {
      bulk(text);
    }
  }

  private void line(char type, byte[] text) {
    line(type, text, text.length);
  }

  /**
   * Writes a line with the first {@code length} bytes of a text; replaces line ends in that array.
   */
  private void line(char type, byte[] text, int length) {
    for (int i = 0; i < length; i++) {
      if (text[i] == '\r' || text[i] == '\n') {
        text[i] = ' ';
      }
    }
    out.room(1).writeByte(type);
    payload(text, 0, length);
  }

  /** Writes {@code type}, the number in decimal and a line end. */
  private void number(char type, long value) {
    ByteBuf room = roomFor(MAX_HEADER_BYTES);
    if (value >= 0 && value <= MAX_SHORT_NUMBER) {
      room.writerIndex(setLine(room, type, (int) value));
    } else {
      int start = assemble(value);
      digits[--start] = (byte) type;
      room.writeBytes(digits, start, digits.length - start).writeShort(LINE_END);
    }
  }

  /** The buffer's growing segment, in which {@code bytes} after the writer index may be set. */
  private ByteBuf roomFor(int bytes) {
    return out.room(bytes).ensureWritable(bytes);
  }

  /** Sets the line of a short number at the writer index, and returns where the line ends. */
  private static int setLine(ByteBuf room, char type, int value) {
    long line = (long) LINE_END << (Long.SIZE - Short.SIZE);
    int length = 1 + LINE_END_BYTES;
    int rest = value;
    do {
      line = prepend('0' + rest % 10, line);
      length++;
      rest /= 10;
    } while (rest != 0);
    int at = room.writerIndex();
    room.setLong(at, prepend(type, line));
    return at + length;
  }

  /** Puts a number at the end of {@link #digits}, and returns where it begins. */
  private int assemble(long value) {
    int start = digits.length;
    // Negative, because that range is larger by one.
    long rest = value < 0 ? value : -value;
    do {
      digits[--start] = (byte) ('0' - rest % 10);
      rest /= 10;
    } while (rest != 0);
    if (value < 0) {
      digits[--start] = '-';
    }
    return start;
  }

  private static long prepend(int character, long line) {
    return (long) character << (Long.SIZE - Byte.SIZE) | line >>> Byte.SIZE;
  }

  /** Writes bytes and a line end. */
  private void payload(byte[] payload, int offset, int length) {
    if (length >= ReplyBuffer.LARGE_BYTES) {
      out.refer(payload, offset, length);
      out.room(LINE_END_BYTES).writeShort(LINE_END);
    } else {
      out.room(length + LINE_END_BYTES).writeBytes(payload, offset, length).writeShort(LINE_END);
    }
  }

  private void copy(byte[] reply) {
    out.room(reply.length).writeBytes(reply);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }
}
