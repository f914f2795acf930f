package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProbesTest {
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private Service service = Service.FULL;
  private boolean isDiskWritable = true;
  private final Probes probes = new Probes(() -> service, () -> isDiskWritable, List.of(loop));

  @AfterEach
  void stop() {
    loop.shutdown();
  }

  private List<String> passing() {
    return probes.byPath().entrySet().stream()
        .filter(probe -> probe.getValue().get().healthy())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  @Test
  void aNodeWithAFullDiskStaysReady() {
    assertThat(passing()).containsExactly("/health", "/live", "/ready");

    isDiskWritable = false;

    assertThat(passing()).containsExactly("/live", "/ready");
  }

  @Test
  void aNodeThatMissesOtherNodesStaysLive() {
    service = new Service(true, false, "reads only");
    assertThat(passing()).containsExactly("/live", "/ready");

    service = new Service(false, false, "nothing");
    assertThat(passing()).containsExactly("/live");
  }

  @Test
  void aNodeIsNotLiveWhileAnEventLoopHangs() {
    Semaphore release = new Semaphore(0);
    loop.execute(release::acquireUninterruptibly);
    boolean wasLive = probes.live().healthy();
    release.release();

    assertThat(wasLive).isFalse();
    assertThat(probes.live().healthy()).isTrue();
  }
}
