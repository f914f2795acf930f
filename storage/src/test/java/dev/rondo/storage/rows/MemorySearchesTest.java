package dev.rondo.storage.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemorySearchesTest {
  private final MemorySearches searches = new MemorySearches();

  /** How many of so many searches are made, each with this outcome. */
  private long made(int count, boolean hadAnswer) {
    return IntStream.range(0, count)
        .filter(_ -> {
          boolean made = searches.isWorthwhile();
          if (made) {
            searches.ended(hadAnswer);
          }
          return made;
        })
        .count();
  }

  @Test
  void searchesSeldomWhileItIsInVain() {
    assertThat(made(1000, true)).isEqualTo(1000);
    assertThat(made(10_000, false)).isBetween(600L, 800L);
  }

  @Test
  void searchesAgainWhenRowsAreInMemory() {
    made(10_000, false);
    made(5000, true);
    assertThat(made(1000, true)).isEqualTo(1000);
  }
}
