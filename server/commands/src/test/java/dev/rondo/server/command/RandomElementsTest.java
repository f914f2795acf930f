package dev.rondo.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.RandomSeed;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RandomElementsTest {
  private final SplittableRandom random = new SplittableRandom(RandomSeed.get(1));

  @Test
  void aFewOfAHugeCollectionTakeNoMemoryForTheOthers() {
    assertThat(RandomElements.draw(3, Integer.MAX_VALUE, Long.MAX_VALUE, random))
        .hasSize(3)
        .doesNotHaveDuplicates();
  }

  @Test
  void allButOneAreDistinct() {
    assertThat(RandomElements.draw(999, 1000, 0, random)).hasSize(999).doesNotHaveDuplicates();
  }
}
