package dev.rondo.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Short runs of the fuzzers: what the long runs have found, and seeds with random damage. {@code
 * -Drondo.seed=} chooses other damage.
 */
final class FuzzTest {
  private static final byte[] EDGES = {0, 1, 0x7f, (byte) 0x80, -1, '9', '-', ' ', '\n'};

  @ParameterizedTest
  @CsvSource({
    "scripts, 150",
    "requests, 100",
    "dumps, 500",
    "settings, 300",
    "messages, 5000",
    "files, 1000"
  })
  void inputIsUsedOrRefused(String kind, int rounds, @TempDir Path directory) throws IOException {
    Random random = new Random(RandomSeed.get());
    try (FuzzTarget target = FuzzTarget.open(kind, directory)) {
      for (String line : Inputs.lines("fuzz/findings")) {
        if (line.startsWith(kind + " ")) {
          run(target, HexFormat.of().parseHex(line.substring(kind.length() + 1)));
        }
      }
      List<byte[]> seeds = target.seeds();
      assertThat(seeds).isNotEmpty();
      for (int i = 0; i < Effort.of(rounds / 3, rounds); i++) {
        run(target, damaged(seeds.get(random.nextInt(seeds.size())), random));
      }
    }
  }

  private static void run(FuzzTarget target, byte[] input) {
    assertThatCode(() -> target.run(input))
        .as(() -> HexFormat.of().formatHex(input))
        .doesNotThrowAnyException();
  }

  /** Replaces a few bytes by as many or fewer others, up to three times. */
  private static byte[] damaged(byte[] seed, Random random) {
    byte[] bytes = seed;
    for (int damages = random.nextInt(4); damages > 0 && bytes.length > 1; damages--) {
      int from = 1 + random.nextInt(bytes.length - 1);
      int to = Math.min(bytes.length, from + 1 + random.nextInt(3));
      byte other =
          random.nextBoolean() ? EDGES[random.nextInt(EDGES.length)] : (byte) random.nextInt();
      bytes =
          ByteBuffer.allocate(bytes.length - (to - from) + 1)
              .put(bytes, 0, from)
              .put(other)
              .put(bytes, to, bytes.length - to)
              .array();
    }
    return bytes;
  }
}
