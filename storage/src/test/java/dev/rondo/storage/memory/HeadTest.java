package dev.rondo.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Look-ups compare different keys only if their hashes collide, which other tests seldom reach. */
class HeadTest {
  private final RowTable rows =
      new RowTable(new Budget(4 << 20, 4 << 20), (_, _) -> false, 1, true);

  @Test
  void belongsToNoKeyThatDiffersInAByteInLengthOrInDatabase() {
    Random random = new Random(RandomSeed.get());
    for (int length = 0; length <= 40; length++) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      Head head = rows.allocate(1, new Key(3, bytes), 128, null);

      assertThat(head.isOf(new Key(3, bytes.clone()))).isTrue();
      assertThat(head.isOf(new Key(4, bytes))).isFalse();
      assertThat(head.isOf(new Key(3, Arrays.copyOf(bytes, length + 1)))).isFalse();
      for (int i = 0; i < length; i++) {
        byte[] other = bytes.clone();
        other[i] ^= 1;
        assertThat(head.isOf(new Key(3, other))).as("byte %d of %d", i, length).isFalse();
        assertThat(head.isOf(new Key(3, Arrays.copyOf(bytes, i)))).isFalse();
      }
    }
  }
}
