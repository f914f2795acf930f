package dev.rondo.examples.social;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ClassPathResource;
import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** How long a request waits for a cluster that does not serve. */
class RondoTemplateTest {
  private final AtomicInteger attempts = new AtomicInteger();
  private final RondoTemplate<String> rondo =
      new RondoTemplate<>(
          new LettuceConnectionFactory() {
            @Override
            public RedisConnection getConnection() {
              attempts.incrementAndGet();
              throw new RedisConnectionFailureException("no node is reachable");
            }
          },
          RedisSerializer.string());

  @AfterEach
  void endRequest() {
    RequestContextHolder.resetRequestAttributes();
  }

  private static void beginRequest() {
    RequestContextHolder.setRequestAttributes(
        new ServletRequestAttributes(new MockHttpServletRequest()));
  }

  private int attemptsOfACommand() {
    attempts.set(0);
    assertThatThrownBy(() -> rondo.hasKey("key")).hasMessageContaining("no node is reachable");
    return attempts.get();
  }

  @Test
  void onlyOneCommandOfARequestWaits() {
    beginRequest();
    assertThat(attemptsOfACommand()).isPositive();
    assertThat(attemptsOfACommand()).isZero();

    beginRequest();
    assertThat(attemptsOfACommand()).isPositive();
  }

  @Test
  void lastAttemptEndsWithinFiveSeconds() throws IOException {
    Object timeout =
        new YamlPropertySourceLoader()
            .load("application", new ClassPathResource("application.yaml"))
            .getFirst()
            .getProperty("spring.data.redis.timeout");
    assertThat(RondoTemplate.RETRY_TIME.plus(DurationStyle.detectAndParse(timeout.toString())))
        .isLessThan(Duration.ofSeconds(5));
  }
}
