package dev.rondo.storage.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HintCountsTest {
  @Test
  void countsAsAMapOfAllHintsDoes() {
    long firstSeed = RandomSeed.get();
    for (long seed = firstSeed; seed < firstSeed + Effort.of(8, 50); seed++) {
      Random random = new Random(seed);
      HintCounts counts = new HintCounts();
      TreeMap<Long, Long> model = new TreeMap<>();
      long next = 1;
      for (int step = 0; step < 400; step++) {
        if (random.nextInt(10) > 0) {
          next += random.nextInt(20) == 0 ? random.nextInt(1000) : 0;
          for (int burst = random.nextInt(60); burst >= 0; burst--) {
            counts.add(next, 40);
            model.put(next++, 40L);
          }
        } else {
          long first = model.isEmpty() ? 0 : model.firstKey();
          long upTo = first - 2 + random.nextInt(2000);
          counts.removeUpTo(upTo);
          model.headMap(upTo, true).clear();
        }
        assertThat(counts.count()).as("seed %d", seed).isEqualTo(model.size());
        assertThat(counts.bytes()).isEqualTo(40L * model.size());
        if (!model.isEmpty()) {
          assertThat(counts.first()).isEqualTo(model.firstKey());
          assertThat(counts.last()).isEqualTo(model.lastKey());
        }
      }
    }
  }

  @Test
  void bytesOfUnequalHintsAreExactWhenTheirBlockIsGone() {
    HintCounts counts = new HintCounts();
    Random random = new Random(RandomSeed.get(3));
    long last = 0;
    for (int i = 1; i <= 2000; i++) {
      last = random.nextInt(10_000);
      counts.add(i, last);
    }
    for (int upTo = 7; upTo < 2000; upTo += 13) {
      counts.removeUpTo(upTo);
      assertThat(counts.bytes()).isNotNegative();
    }
    counts.removeUpTo(2000);
    assertThat(counts.count()).isZero();
    assertThat(counts.bytes()).isZero();
    counts.add(5000, last);
    assertThat(counts.bytes()).isEqualTo(last);
  }
}
