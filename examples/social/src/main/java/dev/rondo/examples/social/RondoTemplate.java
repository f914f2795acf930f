package dev.rondo.examples.social;

import io.lettuce.core.RedisCommandExecutionException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;

/**
 * Repeats a command that was on its way to a node when that failed; the next attempt goes to
 * another one.
 *
 * <p>A command may run twice that way. So this application uses only commands that do no harm then:
 * ZADD rather than LPUSH, for example.
 */
final class RondoTemplate<V> extends RedisTemplate<String, V> {
  /** Errors with which a node says that it cannot serve at the moment. */
  private static final Pattern TRANSIENT = Pattern.compile("(CLUSTERDOWN|TIMEOUT|BUSY|LOADING) .*");

  private static final RetryTemplate REPEATING =
      new RetryTemplate(
          RetryPolicy.builder()
              .predicate(RondoTemplate::isPassing)
              .delay(Duration.ofMillis(50))
              .multiplier(2)
              .maxDelay(Duration.ofMillis(500))
              .maxRetries(20)
              .timeout(Duration.ofSeconds(12))
              .build());

  RondoTemplate(RedisConnectionFactory connections, RedisSerializer<V> values) {
    setConnectionFactory(connections);
    setDefaultSerializer(values);
    setKeySerializer(RedisSerializer.string());
    setHashKeySerializer(RedisSerializer.string());
    afterPropertiesSet();
  }

  @Override
  public <T> @Nullable T execute(
      RedisCallback<T> action, boolean exposeConnection, boolean pipeline) {
    return REPEATING.invoke(() -> super.execute(action, exposeConnection, pipeline));
  }

  private static boolean isPassing(Throwable failure) {
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
    return failure instanceof DataAccessException
        && (!(cause instanceof RedisCommandExecutionException)
            || TRANSIENT.matcher(String.valueOf(cause.getMessage())).matches());
  }
}
