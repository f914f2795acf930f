package dev.rondo.storage.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.RandomSeed;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ShortKeysTest {
  @Test
  void ordersAsArraysDoesAtEveryLengthAndPlaceOfADifference() {
    byte[] values = {0, 1, Byte.MAX_VALUE, Byte.MIN_VALUE, -1};
    SplittableRandom random = new SplittableRandom(RandomSeed.get());
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = new byte[40];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = values[random.nextInt(values.length)];
      }
      int from = random.nextInt(10);
      int to = from + random.nextInt(26);
      byte[] key = Arrays.copyOfRange(bytes, from, from + random.nextInt(26));
      for (int changes = random.nextInt(3); changes > 0 && key.length > 0; changes--) {
        key[random.nextInt(key.length)] = values[random.nextInt(values.length)];
      }
      assertThat(Integer.signum(ShortKeys.compare(bytes, from, to, key)))
          .isEqualTo(Integer.signum(Arrays.compareUnsigned(bytes, from, to, key, 0, key.length)));
    }
  }
}
