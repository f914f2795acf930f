package dev.rondo.examples.social;

import static org.springframework.web.context.request.RequestAttributes.SCOPE_REQUEST;

import io.lettuce.core.RedisCommandExecutionException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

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

  /** Longer than a failover. With one more command timeout, it is less than five seconds. */
  static final Duration RETRY_TIME = Duration.ofMillis(3500);

  private static final String FAILURE = RondoTemplate.class.getName() + ".failure";

  private static final RetryTemplate REPEATING =
      new RetryTemplate(
          RetryPolicy.builder()
              .predicate(RondoTemplate::isPassing)
              .delay(Duration.ofMillis(50))
              .multiplier(2)
              .maxDelay(Duration.ofMillis(500))
              .maxRetries(20)
              .timeout(RETRY_TIME)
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
    // A failed request still loads or saves its session, and each command would wait again.
    RequestAttributes request = RequestContextHolder.getRequestAttributes();
    if (request != null && request.getAttribute(FAILURE, SCOPE_REQUEST) instanceof Exception e) {
      throw new DataAccessResourceFailureException("Already failed: " + e.getMessage(), e);
    }
    try {
      return REPEATING.invoke(() -> super.execute(action, exposeConnection, pipeline));
    } catch (DataAccessException e) {
      if (request != null && isPassing(e)) {
        request.setAttribute(FAILURE, e, SCOPE_REQUEST);
      }
      throw e;
    }
  }

  private static boolean isPassing(Throwable failure) {
    Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
    return failure instanceof DataAccessException
        && (!(cause instanceof RedisCommandExecutionException)
            || TRANSIENT.matcher(String.valueOf(cause.getMessage())).matches());
  }
}
