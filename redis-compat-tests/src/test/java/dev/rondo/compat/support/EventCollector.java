package dev.rondo.compat.support;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A client that subscribed to events of keys, and all it received. */
public final class EventCollector implements AutoCloseable {
  private final RedisClient client;
  private final StatefulRedisPubSubConnection<String, String> connection;
  private final Queue<String> told = new ConcurrentLinkedQueue<>();

  /** Subscribes to {@code __keyevent@0__:<pattern>} on one server. */
  public static EventCollector on(RedisUnderTest server, String eventPattern) {
    return new EventCollector(server, "__keyevent@0__:" + eventPattern);
  }

  private EventCollector(RedisUnderTest server, String pattern) {
    client = RedisClient.create(RedisURI.create(server.address().getHostString(), server.port()));
    connection = client.connectPubSub();
    connection.addListener(
        new RedisPubSubAdapter<String, String>() {
          @Override
          public void message(String matched, String channel, String message) {
            told.add(channel.substring(channel.indexOf(':') + 1) + " " + message);
          }
        });
    connection.sync().psubscribe(pattern);
  }

  /** Each event as its name and its key, in the order in which they came. */
  public List<String> told() {
    return List.copyOf(told);
  }

  /** How often each event came. */
  public Map<String, Long> counts() {
    return told.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
  }

  @Override
  public void close() {
    connection.close();
    client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
  }
}
