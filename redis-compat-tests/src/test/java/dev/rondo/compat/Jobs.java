package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A long list of items of 10 KB each.
 *
 * @param count a multiple of 100
 */
record Jobs(int count) {
  static String job(int number) {
    return "%010d".formatted(number).repeat(1000);
  }

  void push(RawClient client, String key) {
    for (int i = 0; i < count; i += 100) {
      client.call(
          Stream.concat(Stream.of("RPUSH", key), IntStream.range(i, i + 100).mapToObj(Jobs::job))
              .toArray(String[]::new));
    }
  }

  /** Requests the whole list, and reads only the header of the reply. */
  void request(RawClient from, String key) {
    from.send("LRANGE", key, "0", "-1");
    String header = "*" + count + "\r\n";
    assertThat(new String(from.readExactly(header.length()), StandardCharsets.ISO_8859_1))
        .isEqualTo(header);
  }

  /** Reads and checks the rest of that reply. */
  void expect(RawClient from) {
    for (int i = 0; i < count; i++) {
      assertThat(from.read().string()).isEqualTo(job(i));
    }
  }
}
