package dev.rondo.server.tools.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.BulkStringRedisContent;
import io.netty.handler.codec.redis.LastBulkStringRedisContent;
import io.netty.handler.codec.redis.RedisCodecException;
import io.netty.util.ReferenceCountUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which bytes are left to Netty's decoder, however they arrive. */
class LongStringDecoderTest {
  private static final byte[] MEGABYTE = new byte[1 << 20];

  private final EmbeddedChannel channel = new EmbeddedChannel(new LongStringDecoder());

  /** The bytes that have passed; for a long string its announced and its real length. */
  private final StringBuilder seen = new StringBuilder();

  private long contentBytes;

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void receive(String text, int partBytes) {
    for (int from = 0; from < text.length(); from += partBytes) {
      String part = text.substring(from, Math.min(text.length(), from + partBytes));
      receive(Unpooled.copiedBuffer(part, ISO_8859_1));
    }
  }

  private void receive(ByteBuf bytes) {
    channel.writeInbound(bytes);
    for (Object message; (message = channel.readInbound()) != null; ) {
      if (message instanceof ByteBuf passed) {
        seen.append(passed.toString(ISO_8859_1));
      } else if (message instanceof BulkStringHeaderRedisMessage header) {
        seen.append('<').append(header.bulkStringLength());
        contentBytes = 0;
      } else {
        contentBytes += ((BulkStringRedisContent) message).content().readableBytes();
        if (message instanceof LastBulkStringRedisContent) {
          seen.append(' ').append(contentBytes).append('>');
        }
      }
      ReferenceCountUtil.release(message);
    }
  }

  private void receiveZeros(int count) {
    for (int left = count; left > 0; left -= MEGABYTE.length) {
      receive(Unpooled.wrappedBuffer(MEGABYTE, 0, Math.min(left, MEGABYTE.length)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 7, 1000})
  void onlyLongStringsAreDecoded(int partBytes) {
    String before = "*7\r\n+$600000000\r\n$14\r\n\r\n$600000000\r\n\r\n$-1\r\n$0\r\n\r\n";
    receive(before + "$536870913\r\na", partBytes);
    receiveZeros(LongStringDecoder.NETTY_MAX_BYTES - 1);
    receive("z\r\n$2147483639\r\n", partBytes);
    receiveZeros(LongStringDecoder.MAX_BYTES);
    receive("\r\n:1\r\n", partBytes);

    assertThat(seen).hasToString(before + "<536870913 536870913><2147483639 2147483639>:1\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$536870912\r\nabc",
        "$2147483640\r\n",
        "$99999999999999999999999",
        "$60000000x\r\n",
        "$6000000000\n",
        "$\n"
      })
  void otherHeadersPass(String bytes) {
    receive(bytes, 1);

    assertThat(seen).hasToString(bytes);
  }

  @Test
  void aLongStringMustEndWithItsLine() {
    receive("$600000000\r\n", 100);
    receiveZeros(600_000_000);

    assertThatThrownBy(() -> receive("xy", 2)).hasCauseInstanceOf(RedisCodecException.class);
  }
}
