package dev.rondo.server.tools.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.reply.ServerAddress;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads a string in parts, so that the test needs no heap for all of it. */
class BlockingChannelTest {
  private static final int MEGABYTES = 513;

  @Test
  @Tag("heavy")
  void aStringMayBeLongerThanNettyAllows() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        BlockingChannel link =
            new BlockingChannel(
                new ServerAddress("127.0.0.1", listener.getLocalPort(), "", "", null, 60_000));
        Socket server = listener.accept()) {
      FutureTask<Long> sent = new FutureTask<>(() -> answer(server.getOutputStream()));
      new Thread(sent).start();

      assertThat(((IntegerRedisMessage) link.read()).value()).isEqualTo(1);
      assertThat(((BulkStringHeaderRedisMessage) link.read()).bulkStringLength())
          .isEqualTo(MEGABYTES << 20);
      CRC32C checksum = new CRC32C();
      BlockingChannel.Part part;
      do {
        part = (BlockingChannel.Part) link.read();
        checksum.update(part.bytes());
      } while (!part.isLast());
      assertThat(checksum.getValue()).isEqualTo(sent.get());
      assertThat(((IntegerRedisMessage) link.read()).value()).isEqualTo(2);
    }
  }

  /** Sends the string between two numbers, and returns its checksum. */
  private static long answer(OutputStream out) throws IOException {
    byte[] megabyte = new byte[1 << 20];
    new Random(1).nextBytes(megabyte);
    CRC32C checksum = new CRC32C();
    out.write((":1\r\n$" + (MEGABYTES << 20) + "\r\n").getBytes(US_ASCII));
    for (int i = 0; i < MEGABYTES; i++) {
      out.write(megabyte);
      checksum.update(megabyte);
    }
    out.write("\r\n:2\r\n".getBytes(US_ASCII));
    return checksum.getValue();
  }
}
