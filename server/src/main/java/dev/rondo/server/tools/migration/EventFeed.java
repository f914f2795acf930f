package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.ServerInfo;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows a server by its keyspace events, where it does not accept replicas: managed services, and
 * Rondo. Not everything has an event, such as FLUSHALL, and events may be lost.
 */
final class EventFeed implements ChangeFeed {
  private static final String PATTERN = "__keyspace@*__:*";
  private static final String PREFIX = "__keyspace@";
  private static final String AFTER_DATABASE = "__:";

  private final ServerAddress server;
  private final DirtyKeys changes;
  private volatile String refusal = "";
  private volatile boolean isClosed;
  private volatile @Nullable RedisConnection open;

  EventFeed(ServerAddress server, DirtyKeys changes) {
    this.server = server;
    this.changes = changes;
  }

  @Override
  public void start() {
    Thread.ofVirtual().name("rondo-import-changes").start(this::follow);
  }

  private void follow() {
    try (RedisConnection connection = RedisConnection.openAndPing(server)) {
      open = connection;
      checkThatThereAreEvents(connection);
      connection.call("PSUBSCRIBE", PATTERN);
      connection.waitForever();
      changes.addEverything();
      while (true) {
        receive(connection.read().items());
      }
    } catch (IOException e) {
      if (!isClosed) {
        refusal = String.valueOf(e.getMessage());
        changes.addEverything();
      }
    }
  }

  private static void checkThatThereAreEvents(RedisConnection connection) throws IOException {
    List<RedisValue> setting;
    try {
      setting = connection.call("CONFIG", "GET", "notify-keyspace-events").items();
    } catch (ServerErrorException managed) {
      // the service may still send events
      return;
    }
    String kinds = setting.size() < 2 ? "" : setting.get(1).toString();
    if (!kinds.contains("K") || !kinds.contains("A")) {
      throw new IOException("notify-keyspace-events is not KA");
    }
  }

  /** A message is "pmessage", the pattern, the channel and the event. */
  private void receive(List<RedisValue> message) throws IOException {
    if (message.size() != 4) {
      return;
    }
    byte[] channel = message.get(2).bytes();
    int end =
        new String(channel, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf(AFTER_DATABASE);
    int database =
        Integer.parseInt(new String(channel, PREFIX.length(), end - PREFIX.length(), UTF_8));
    int from = end + AFTER_DATABASE.length();
    byte[] key = new byte[channel.length - from];
    System.arraycopy(channel, from, key, 0, key.length);
    changes.add(new Key(database, key));
  }

  @Override
  public String refusal() {
    return refusal;
  }

  @Override
  public boolean isComplete() {
    return false;
  }

  /** Always true: events cannot confirm this, so all keys are compared at the end. */
  @Override
  public boolean hasReached(ServerInfo then) {
    return true;
  }

  @Override
  public void close() {
    isClosed = true;
    RedisConnection connection = open;
    if (connection != null) {
      connection.close();
    }
  }
}
