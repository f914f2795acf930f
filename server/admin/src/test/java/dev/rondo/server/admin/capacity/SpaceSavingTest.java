package dev.rondo.server.admin.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.RandomSeed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SpaceSavingTest {
  @Test
  void countsExactlyWhileThereIsRoom() {
    SpaceSaving<String> sketch = new SpaceSaving<>(3);
    sketch.add("a", 1);
    sketch.add("b", 5);
    sketch.add("a", 2);
    assertThat(sketch.heaviest(10))
        .containsExactly(
            new SpaceSaving.Estimate<>("b", 5, 0), new SpaceSaving.Estimate<>("a", 3, 0));
    assertThat(sketch.heaviest(1)).hasSize(1);
  }

  @Test
  void theNewcomerTakesThePlaceOfTheLightestAndItsWeight() {
    SpaceSaving<String> sketch = new SpaceSaving<>(2);
    sketch.add("a", 3);
    sketch.add("b", 2);
    sketch.add("c", 1);
    assertThat(sketch.heaviest(10))
        .containsExactlyInAnyOrder(
            new SpaceSaving.Estimate<>("a", 3, 0), new SpaceSaving.Estimate<>("c", 3, 2));
  }

  @Test
  void fadesAndForgets() {
    SpaceSaving<String> sketch = new SpaceSaving<>(2);
    sketch.add("a", 4);
    sketch.add("b", 1);
    sketch.fade(0.5);
    assertThat(sketch.heaviest(2).getFirst().weight()).isEqualTo(2);
    sketch.fade(0.01);
    assertThat(sketch.heaviest(2)).extracting(SpaceSaving.Estimate::item).containsExactly("a");
  }

  /** What the paper proves, on a skewed stream of many more items than there is room for. */
  @Test
  void keepsHeavyItemsAndNeverUnderestimates() {
    long seed = RandomSeed.get();
    Random random = new Random(seed);
    SpaceSaving<Integer> sketch = new SpaceSaving<>(64);
    Map<Integer, Integer> exact = new HashMap<>();
    int total = 100_000;
    for (int i = 0; i < total; i++) {
      int item = random.nextInt(10) < 4 ? random.nextInt(8) : random.nextInt(20_000);
      sketch.add(item, 1);
      exact.merge(item, 1, Integer::sum);
    }
    List<SpaceSaving.Estimate<Integer>> all = sketch.heaviest(1000);
    assertThat(all).as("seed " + seed).hasSizeLessThanOrEqualTo(64);
    for (SpaceSaving.Estimate<Integer> each : all) {
      double truth = exact.getOrDefault(each.item(), 0);
      assertThat(each.weight()).as("seed " + seed).isGreaterThanOrEqualTo(truth);
      assertThat(each.weight() - each.error()).as("seed " + seed).isLessThanOrEqualTo(truth);
    }
    exact.forEach((item, count) -> {
      if (count > total / 64) {
        assertThat(all).as("seed " + seed).anyMatch(each -> each.item().equals(item));
      }
    });
  }
}
