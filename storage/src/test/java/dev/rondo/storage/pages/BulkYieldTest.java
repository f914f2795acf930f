package dev.rondo.storage.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BulkYieldTest {
  private long requests = 7;
  private int yields;
  private final BulkYield bulk = new BulkYield(() -> requests, () -> yields++);

  private void work(int pages) {
    IntStream.range(0, pages).forEach(_ -> bulk.countPage());
  }

  @Test
  void shortWorkDoesNotYield() {
    for (int i = 0; i < BulkYield.FREE_PAGES; i++) {
      requests++;
      work(1);
    }
    assertThat(yields).isZero();
  }

  @Test
  void longWorkYieldsForAWhileAfterAnotherRequest() {
    work(10_000);
    assertThat(yields).isZero();

    requests++;
    work(10_000);

    assertThat(yields).isEqualTo(BulkYield.PAGES_AFTER_REQUEST / BulkYield.PAGES_PER_TURN);
  }
}
