package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Versions of Redis that are older or newer than those of the other tests, with fixed replies. */
final class ValueReaderTest {
  private record Read(String payload, long expireAtMillis) {}

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private static Read read(String version, Map<String, String> ofKey) throws Exception {
    Map<String, String> replies = new HashMap<>(ofKey);
    replies.put("PING", "+PONG\r\n");
    replies.put("INFO", bulk("redis_version:" + version + "\r\n"));
    List<Read> reads = new ArrayList<>();
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<Void> redis = new FutureTask<>(() -> answer(port, replies));
      new Thread(redis).start();
      try (Server server =
          Server.open(new ServerAddress("127.0.0.1", port.getLocalPort(), "", "", null, 30_000))) {
        new ValueReader(server)
            .read(
                List.of(new Key(0, new byte[] {'k'})),
                (_, payload, expiry) ->
                    reads.add(new Read(new String(payload, ISO_8859_1), expiry)));
      }
      redis.get();
    }
    assertThat(reads).hasSize(1);
    return reads.getFirst();
  }

  private static Void answer(ServerSocket port, Map<String, String> replies) throws IOException {
    try (Socket client = port.accept()) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        client.getOutputStream().write(replies.getOrDefault(line, "").getBytes(ISO_8859_1));
      }
      return null;
    }
  }

  @Test
  void expiryOnRedis6IsTheServersTimePlusTheTtl() throws Exception {
    String time = "*2\r\n" + bulk("1700000000") + bulk("250999");

    Read read = read("6.2.14", Map.of("TIME", time, "PTTL", ":5000\r\n", "DUMP", bulk("\0\1v")));

    assertThat(read.expireAtMillis()).isEqualTo(1_700_000_005_250L);
  }

  @Test
  void templateHashIsReadAsAnOrdinaryOne() throws Exception {
    String fields = "*2\r\n" + bulk("f") + bulk("v");

    Read read =
        read(
            "8.10.0",
            Map.of(
                "PEXPIRETIME",
                ":77\r\n",
                "DUMP",
                bulk("\035" + "\0".repeat(20)),
                "HGETALL",
                fields));

    assertThat(read.expireAtMillis()).isEqualTo(77);
    assertThat(read.payload()).as("a hash with one field").startsWith("\4\1\1f\1v");
  }
}
