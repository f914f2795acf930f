package dev.rondo.server.redis.client;

import io.netty.handler.codec.redis.ArrayHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringRedisContent;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.LastBulkStringRedisContent;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Joins Netty's messages into the shortened replies of a {@link ClientLoop}. */
final class ReplyOutline {
  private final byte[] beginning = new byte[ClientLoop.KEPT_BYTES];
  private int kept;
  private long missingValues = 1;
  private @Nullable RedisValue outermost;

  /** Returns the reply that a message completes, or null. */
  @Nullable RedisValue add(RedisMessage message) {
    if (message instanceof BulkStringHeaderRedisMessage) {
      return null;
    } else if (message instanceof BulkStringRedisContent part) {
      int length = Math.min(beginning.length - kept, part.content().readableBytes());
      part.content().readBytes(beginning, kept, length);
      kept += length;
      if (!(part instanceof LastBulkStringRedisContent)) {
        return null;
      }
    } else if (message instanceof ArrayHeaderRedisMessage array) {
      missingValues += Math.max(0, array.length());
    }
    RedisValue reply = outermost == null ? valueOf(message) : outermost;
    if (--missingValues > 0) {
      outermost = reply;
      return null;
    }
    outermost = null;
    missingValues = 1;
    kept = 0;
    return reply;
  }

  private RedisValue valueOf(RedisMessage message) {
    if (message instanceof ErrorRedisMessage error) {
      return new RedisValue.Failure(error.content());
    } else if (message instanceof IntegerRedisMessage number) {
      return new RedisValue.Whole(number.value());
    } else if (message instanceof ArrayHeaderRedisMessage array) {
      return new RedisValue.Whole(array.length());
    } else if (message instanceof SimpleStringRedisMessage text) {
      return new RedisValue.Text(text.content());
    }
    return message instanceof FullBulkStringRedisMessage whole && whole.isNull()
        ? new RedisValue.Nil()
        : new RedisValue.Text(Arrays.copyOf(beginning, kept));
  }
}
