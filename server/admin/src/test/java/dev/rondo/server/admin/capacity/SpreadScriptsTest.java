package dev.rondo.server.admin.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SpreadScriptsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final SpreadScripts scripts = new SpreadScripts(nanos::get);

  @Test
  void busiestScriptIsRememberedUntilAWholeMinuteHasPassed() {
    List.of("a", "b", "b").forEach(scripts::ran);
    nanos.set(TimeUnit.SECONDS.toNanos(119));
    assertThat(scripts.busiest()).contains(new SpreadScripts.Runs("b", 2));

    nanos.set(TimeUnit.SECONDS.toNanos(120));
    assertThat(scripts.busiest()).isEmpty();
  }
}
