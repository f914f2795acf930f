package dev.rondo.server.redis.rdb;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The file has payloads, in hexadecimal digits, made by DUMP of redis-server 7.0, or out of such by
 * hand, and what XINFO STREAM FULL then says they hold, or that they are refused.
 */
class RdbStreamsTest {
  private static final HexFormat HEX = HexFormat.of();

  /**
   * A row of the file.
   *
   * @param payload in hexadecimal digits
   */
  record Row(String title, String payload, String outcome) {
    static Row of(String line) {
      String[] parts = line.split(" \\| | ~ ", 3);
      return new Row(parts[0], parts[1], parts[2]);
    }
  }

  static Stream<Row> rows() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(RdbStreamsTest.class.getResourceAsStream("streams.payloads"))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
          .lines().map(Row::of).toList().stream();
    }
  }

  @ParameterizedTest
  @MethodSource("rows")
  void restoresAsRedis(Row row) {
    String outcome;
    try {
      outcome = shown(new RdbPayload().restore(HEX.parseHex(row.payload())));
    } catch (BadPayloadException e) {
      outcome = String.valueOf(e.getMessage());
    }
    assertThat(outcome).isEqualTo(row.outcome());
  }

  /** What Redis 7.0 has made of entries that were only added comes back as it was. */
  @ParameterizedTest
  @MethodSource("rows")
  void writesWhatRedisWrites(Row row) {
    if (row.title().endsWith("as Redis 7.0")) {
      RdbPayload payloads = new RdbPayload(RdbPayload.REDIS_7_0_VERSION);
      RestoredValue value = payloads.restore(HEX.parseHex(row.payload()));
      assertThat(HEX.formatHex(payloads.dump(value))).isEqualTo(row.payload());
    }
  }

  /** Whatever a client sends under a right checksum is a stream or refused, and never a fault. */
  @Test
  void damagedStreamsAreRefusedOrRead() throws IOException {
    List<byte[]> payloads = rows().map(row -> HEX.parseHex(row.payload())).toList();
    long seed = RandomSeed.get();
    Random random = new Random(seed);
    int read = 0;
    int refused = 0;
    for (int i = 0; i < Effort.of(1_500, 20_000); i++) {
      byte[] body = payloads.get(random.nextInt(payloads.size()));
      byte[] damaged = Arrays.copyOf(body, body.length - 10);
      for (int flips = random.nextInt(3); flips >= 0; flips--) {
        damaged[1 + random.nextInt(damaged.length - 1)] = (byte) random.nextInt(256);
      }
      try {
        RestoredValue value = new RdbPayload().restore(RdbPayloadTest.framed(damaged, 10));
        assertThat(shown(new RdbPayload().restore(new RdbPayload().dump(value)))).isNotEmpty();
        read++;
      } catch (BadPayloadException _) {
        refused++;
      }
    }
    assertThat(read).as("seed %d", seed).isPositive();
    assertThat(refused).as("seed %d", seed).isPositive();
  }

  private static String shown(RestoredValue value) {
    StreamValue stream = (StreamValue) value;
    return "stream "
        + stream.entries().stream().map(RdbStreamsTest::entry).collect(joining(" "))
        + " | last %s added %d deleted %s"
            .formatted(
                stream.metadata().lastId(),
                stream.metadata().entriesAdded(),
                stream.metadata().maxDeletedId())
        + stream.groups().stream().map(RdbStreamsTest::group).collect(joining());
  }

  private static String entry(Map.Entry<StreamId, List<byte[]>> entry) {
    return entry.getKey()
        + ":"
        + entry.getValue().stream().map(RdbStreamsTest::hex).collect(joining(","));
  }

  private static String group(StreamValue.Group group) {
    return " | group %s at %s read %d%s%s"
        .formatted(
            hex(group.name()),
            group.state().lastDeliveredId(),
            group.state().entriesRead(),
            group.pending().stream().map(RdbStreamsTest::pending).collect(joining()),
            group.consumers().stream().map(RdbStreamsTest::consumer).collect(joining()));
  }

  private static String pending(Map.Entry<StreamId, StreamDelivery> pending) {
    StreamDelivery delivery = pending.getValue();
    return " %s=%s,%d,%d"
        .formatted(
            pending.getKey(),
            hex(delivery.consumer()),
            delivery.deliveredMillis(),
            delivery.deliveries());
  }

  private static String consumer(Map.Entry<byte[], StreamConsumer> consumer) {
    return " (%s seen %d active %d)"
        .formatted(
            hex(consumer.getKey()),
            consumer.getValue().seenMillis(),
            consumer.getValue().activeMillis());
  }

  private static String hex(byte[] bytes) {
    return bytes.length == 0 ? "\"\"" : HEX.formatHex(bytes);
  }
}
