package dev.rondo.server.tools.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.DefaultBulkStringRedisContent;
import io.netty.handler.codec.redis.LastBulkStringRedisContent;
import io.netty.handler.codec.redis.RedisCodecException;
import java.util.List;

/**
 * Stands before Netty's decoder, which refuses a bulk string of more than 512 MB; the DUMP of a
 * collection may be longer. Such a string becomes the messages that Netty makes of a shorter one.
 * All other bytes pass unchanged, also malformed ones.
 */
final class LongStringDecoder extends ByteToMessageDecoder {
  static final int NETTY_MAX_BYTES = 512 << 20;

  /** The longest array. */
  static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private static final int MAX_HEADER_BYTES = ("$" + MAX_BYTES + "\r\n").length();
  private static final int END_BYTES = 2;
  private static final short END = '\r' << 8 | '\n';

  /** What is left of the current string, with its end of line. */
  private int remaining;

  private boolean isInLongString;

  /** Whether the current line is no string's header, and its end has not arrived. */
  private boolean isInOtherLine;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (isInLongString) {
      decodeContent(in, out);
      return;
    }
    int start = in.readerIndex();
    skipToLongString(in);
    if (in.readerIndex() > start) {
      out.add(in.retainedSlice(start, in.readerIndex() - start));
    }
    if (isInLongString) {
      in.readerIndex(lineEnd(in));
      out.add(new BulkStringHeaderRedisMessage(remaining - END_BYTES));
    }
  }

  /** Stops before the header of a long string, or before a header that is incomplete. */
  private void skipToLongString(ByteBuf in) {
    while (in.isReadable()) {
      if (remaining > 0) {
        int skipped = Math.min(remaining, in.readableBytes());
        in.skipBytes(skipped);
        remaining -= skipped;
        continue;
      }
      int end = lineEnd(in);
      boolean isHeader = !isInOtherLine && in.getByte(in.readerIndex()) == '$';
      if (isHeader && end < 0 && in.readableBytes() < MAX_HEADER_BYTES) {
        return;
      }
      int length = isHeader && end >= 0 ? length(in, end) : -1;
      remaining = length < 0 ? 0 : length + END_BYTES;
      isInLongString = length > NETTY_MAX_BYTES;
      if (isInLongString) {
        return;
      }
      isInOtherLine = end < 0;
      in.readerIndex(end < 0 ? in.writerIndex() : end);
    }
  }

  /** The index after the next line feed; -1 if there is none. */
  private static int lineEnd(ByteBuf in) {
    int lineFeed = in.indexOf(in.readerIndex(), in.writerIndex(), (byte) '\n');
    return lineFeed < 0 ? -1 : lineFeed + 1;
  }

  /** The length in a header; -1 if it is negative, too large or malformed. */
  private static int length(ByteBuf in, int end) {
    long length = 0;
    for (int i = in.readerIndex() + 1; i < end - END_BYTES; i++) {
      int digit = in.getByte(i) - '0';
      length = 10 * length + digit;
      if (digit < 0 || digit > 9 || length > MAX_BYTES) {
        return -1;
      }
    }
    return in.getShort(end - END_BYTES) == END ? (int) length : -1;
  }

  private void decodeContent(ByteBuf in, List<Object> out) {
    if (remaining > END_BYTES) {
      int part = Math.min(remaining - END_BYTES, in.readableBytes());
      remaining -= part;
      out.add(new DefaultBulkStringRedisContent(in.readRetainedSlice(part)));
    } else if (in.isReadable(END_BYTES)) {
      remaining = 0;
      isInLongString = false;
      if (in.readShort() != END) {
        throw new RedisCodecException("a string is longer than its header says");
      }
      out.add(LastBulkStringRedisContent.EMPTY_LAST_CONTENT);
    }
  }
}
