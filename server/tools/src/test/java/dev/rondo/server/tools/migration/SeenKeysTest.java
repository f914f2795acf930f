package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.key.Key;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeenKeysTest {
  private static Key key(int database, int number) {
    return new Key(database, ("session:" + number).getBytes(UTF_8));
  }

  @Test
  void containsExactlyWhatWasAdded() {
    SeenKeys seen = new SeenKeys();
    for (int i = 0; i < 20_000; i += 2) {
      assertThat(seen.add(key(0, i))).isTrue();
    }

    assertThat(IntStream.range(0, 20_000))
        .allMatch(i -> seen.contains(key(0, i)) == (i % 2 == 0) && !seen.contains(key(1, i)));
  }
}
