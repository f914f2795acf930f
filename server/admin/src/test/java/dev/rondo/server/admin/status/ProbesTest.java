package dev.rondo.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.region.RegionLag;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.Layouts;
import dev.rondo.server.admin.metrics.AdminServer.Health;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProbesTest {
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private Service service = Service.FULL;
  private boolean isDiskWritable = true;
  private boolean isAtMaxClients;

  private boolean isCold;
  private List<RegionLag> lags = List.of();
  private Layout layout = Layouts.of(1, "0c 1u 2u");
  private final Probes probes =
      new Probes(
          () -> service,
          () -> isDiskWritable,
          () -> isAtMaxClients,
          () -> layout,
          List.of(loop),
          () -> isCold,
          () -> lags);

  @AfterEach
  void stop() {
    loop.shutdown();
  }

  private List<String> passing() {
    return probes.byPath().entrySet().stream()
        .filter(probe -> probe.getValue().apply("").healthy())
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

  @ParameterizedTest
  @CsvSource({
    "0u 1d 2u, true",
    "0c 1u 2u, false",
    "0j 0d 1u 2u, false",
    "0c 1c 2c, true",
    "3j 0u 1u 2u, true"
  })
  void aDisruptionBudgetCountsOnlyNodesThatQuorumsCanRelyOn(String nodes, boolean counts) {
    layout = Layouts.of(1, nodes);
    assertThat(probes.up().healthy()).isEqualTo(counts);
    assertThat(probes.ready().healthy()).isTrue();
  }

  @Test
  void aNodeAtMaxclientsIsOnlyLive() {
    layout = Layouts.of(1, "0u 1u 2u");
    isAtMaxClients = true;
    assertThat(passing()).containsExactly("/live");
  }

  @Test
  void aLoadBalancerCanAskForTheLagBehindOneRegion() {
    lags = List.of(lag("east", 900), lag("far north", 60_000));

    assertThat(probes.ready("max-lag=5").healthy()).isFalse();
    assertThat(probes.ready("max-lag=5&from=east").healthy()).isTrue();
    assertThat(probes.ready("from=east&max-lag=0.5").healthy()).isFalse();
    assertThat(probes.ready("max-lag=5&from=east&from=far%20north").healthy()).isFalse();
    assertThat(probes.ready("max-lag=61&from=far+north").healthy()).isTrue();
    assertThat(probes.ready("max-lag=5&from=west"))
        .isEqualTo(new Health(false, "from must name another region: east, far north"));
    assertThat(probes.ready("max-lag=5&from=%").healthy()).isFalse();
  }

  private static RegionLag lag(String region, long millis) {
    NodeId self = new NodeId(1);
    Ring ring =
        new TokenAllocator(self)
            .create(
                List.of(
                    new RingNode(self, 100, "", "here"),
                    new RingNode(new NodeId(2), 100, "", region)),
                1);
    return new RegionLag(Regions.of(ring, "here").others().getFirst(), millis);
  }

  @Test
  void aColdNodeIsHealthyAndGetsNoClients() {
    layout = Layouts.of(1, "0u 1u 2u");
    isCold = true;
    assertThat(passing()).containsExactly("/health", "/live");
  }
}
