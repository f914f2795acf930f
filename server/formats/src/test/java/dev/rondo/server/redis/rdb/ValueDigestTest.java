package dev.rondo.server.redis.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ValueDigestTest {
  private static final HexFormat HEX = HexFormat.of();

  /** The payloads of the other tests: what they hold decides, not how it is encoded. */
  @Test
  void equalValuesAndOnlyTheyHaveEqualDigests() throws IOException {
    Map<String, Long> digests = new HashMap<>();
    Stream<String[]> rows =
        Stream.concat(
            RdbCollectionsTest.payloads().map(row -> row.split(" \\| ", -1)),
            RdbStreamsTest.rows()
                .map(row ->
                    new String[] {
                      row.title(), row.payload(), row.outcome().replaceAll(" active \\d+", "")
                    }));
    rows.filter(row -> !row[2].startsWith("ERR "))
        .forEach(row -> {
          long digest = ValueDigest.of(new RdbPayload().restore(HEX.parseHex(row[1])));
          Long before = digests.putIfAbsent(row[2], digest);
          assertThat(digest).as(row[0]).isEqualTo(before == null ? digest : before);
        });
    assertThat(digests.values()).doesNotHaveDuplicates().hasSizeGreaterThan(20);
  }
}
