package dev.rondo.examples.social;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.serializer.RedisSerializer;

/** The rate limit in two regions of Rondo. */
class RateLimitTest {
  private static final int MOST = 10;

  /** So long that no attempt leaves it during the test. */
  private static final Duration WINDOW = Duration.ofDays(1);

  private final Cluster cluster = Cluster.ofTwoRegions();
  private final List<LettuceConnectionFactory> connections = new ArrayList<>();

  @AfterEach
  void stop() {
    connections.forEach(LettuceConnectionFactory::destroy);
    cluster.close();
  }

  private RondoTemplate<String> connect(int node) {
    LettuceConnectionFactory factory =
        new LettuceConnectionFactory("127.0.0.1", cluster.port(node));
    factory.afterPropertiesSet();
    connections.add(factory);
    return new RondoTemplate<>(factory, RedisSerializer.string());
  }

  private static boolean allowsLogin(RondoTemplate<String> region) {
    return new RateLimit(region, InstantSource.system())
        .allows("login", UUID.randomUUID().toString(), MOST, WINDOW);
  }

  @Test
  void attemptsOnBothSidesOfACutAddUp() {
    List<RondoTemplate<String>> regions = List.of(connect(1), connect(2));
    cluster.cut();
    for (int i = 0; i < MOST / 2; i++) {
      assertThat(regions).allMatch(RateLimitTest::allowsLogin);
    }

    cluster.heal();

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(regions)
                .map(region -> region.opsForZSet().size("limit:login"))
                .containsOnly((long) MOST));
    assertThat(regions).noneMatch(RateLimitTest::allowsLogin);
  }
}
