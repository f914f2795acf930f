package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What Spring Session's indexed repository does at startup: it enables keyspace events, and each
 * instance of the application subscribes. Closing restores the servers' setting.
 */
public final class SessionEvents implements AutoCloseable {
  private static final String SETTING = "notify-keyspace-events";
  private static final int SUBSCRIBERS = 3;

  private final Map<ServerAddress, String> previous = new LinkedHashMap<>();
  private final List<RedisConnection> subscribers = new ArrayList<>();
  private final Consumer<String> log;
  private volatile boolean isClosed;

  /** Does nothing for a workload without events. A refusal is logged, and the run continues. */
  public SessionEvents(Workload workload, List<ServerAddress> servers, Consumer<String> log) {
    this.log = log;
    if (workload.mix == Workload.Mix.SPRING_INDEXED || workload.mix == Workload.Mix.LOGIN) {
      try {
        for (int i = 0; i < SUBSCRIBERS; i++) {
          subscribe(servers.get(i % servers.size()), workload.prefix);
        }
        enable(Set.copyOf(servers));
      } catch (IOException e) {
        log.accept("cannot enable keyspace events: " + e.getMessage());
      }
    }
  }

  private void enable(Set<ServerAddress> servers) throws IOException {
    // All are read first, because the nodes of a cluster share the setting.
    for (ServerAddress server : servers) {
      RedisValue value = call(server, "CONFIG", "GET", SETTING).fields().get(SETTING);
      previous.put(server, Objects.toString(value, ""));
    }
    for (ServerAddress server : servers) {
      call(server, "CONFIG", "SET", SETTING, previous.get(server) + "Egx");
    }
  }

  private void subscribe(ServerAddress server, String prefix) throws IOException {
    RedisConnection connection = RedisConnection.open(server);
    subscribers.add(connection);
    connection.call("PSUBSCRIBE", prefix + WebWorkload.CREATED_CHANNEL + "*");
    connection.call("SUBSCRIBE", "__keyevent@0__:del", "__keyevent@0__:expired");
    connection.waitForever();
    Thread.ofVirtual().name("rondo-subscriber").start(() -> discardMessages(connection));
  }

  private void discardMessages(RedisConnection connection) {
    try {
      while (!isClosed) {
        connection.read();
      }
    } catch (IOException e) {
      if (!isClosed) {
        log.accept("a subscriber was disconnected: " + e.getMessage());
      }
    }
  }

  private static RedisValue call(ServerAddress server, String... words) throws IOException {
    try (RedisConnection connection = RedisConnection.open(server)) {
      return connection.call(words);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    subscribers.forEach(RedisConnection::close);
    previous.forEach((server, value) -> {
      try {
        call(server, "CONFIG", "SET", SETTING, value);
      } catch (IOException e) {
        log.accept("cannot restore " + SETTING + " of " + server + ": " + e.getMessage());
      }
    });
  }
}
