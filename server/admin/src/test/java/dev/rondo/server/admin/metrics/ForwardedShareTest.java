package dev.rondo.server.admin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.metrics.ForwardedShare.Counts;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ForwardedShareTest {
  @Test
  void commandsCountForOneMinute() {
    AtomicLong local = new AtomicLong(3);
    ForwardedShare share = new ForwardedShare(local::get, () -> 7);
    for (int i = 1; i < ForwardedShare.WINDOW_TICKS; i++) {
      share.tick();
    }
    assertThat(share.lastMinute()).isEqualTo(new Counts(3, 7));

    local.set(5);
    share.tick();
    assertThat(share.lastMinute()).isEqualTo(new Counts(2, 0));
  }
}
