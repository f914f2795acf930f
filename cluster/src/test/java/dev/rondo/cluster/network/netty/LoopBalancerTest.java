package dev.rondo.cluster.network.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.netty.LoopBalancer.Kind;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopBalancerTest {
  private static final double LIMIT = 0.6;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(4, LocalIoHandler.newFactory());
  private final LoopBalancer balancer = new LoopBalancer(loops);

  @AfterEach
  void close() {
    loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private void sample(int times, double limit, double... loads) {
    for (int i = 0; i < times; i++) {
      balancer.sample(loads, limit);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "0.12, 1", "0.14, 2", "0.3, 3", "0.59, 4"})
  void calmPeriodLeavesTheLoopsThatTheLoadNeeds(double each, int needed) {
    sample(LoopBalancer.CALM_SAMPLES - 1, LIMIT, each, each, each, each);
    assertThat(balancer.inUse()).isEqualTo(4);

    sample(1, LIMIT, each, each, each, each);
    assertThat(balancer.inUse()).isEqualTo(needed);
  }

  @Test
  void oneBusySampleBringsInAllLoopsForAWholeCalmPeriod() {
    sample(2 * LoopBalancer.CALM_SAMPLES - 1, LIMIT, 0.59, 0, 0, 0);
    sample(1 + LoopBalancer.CALM_SAMPLES, LIMIT, 0.1, 0, 0, 0);
    sample(LoopBalancer.CALM_SAMPLES + 1, LIMIT, 0.59, 0, 0, 0);
    assertThat(balancer.inUse()).isEqualTo(1);

    sample(1, LIMIT, 0.6, 0, 0, 0);
    sample(LoopBalancer.CALM_SAMPLES - 1, LIMIT, 0, 0, 0, 0);
    assertThat(balancer.inUse()).isEqualTo(4);
  }

  @Test
  void limitOfZeroKeepsAllLoopsInUse() {
    sample(LoopBalancer.CALM_SAMPLES, 0, 0, 0, 0, 0);
    assertThat(balancer.inUse()).isEqualTo(4);
  }

  @Test
  void clientsDoNotTakeTheTurnsOfPeers() {
    Set<EventLoop> ofPeers = new HashSet<>();
    for (int i = 0; i < 4; i++) {
      ofPeers.add(balancer.next(Kind.PEER, 2));
      balancer.next(Kind.CLIENT, 2);
    }
    assertThat(ofPeers).hasSize(2);
  }
}
