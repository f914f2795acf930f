package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.ServerInfo;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Follows a server by its keyspace events, where it does not accept replicas: managed services, and
 * Rondo. Not everything has an event, such as FLUSHALL, and events may be lost.
 */
final class EventFeed implements ChangeFeed {
  private static final String SETTING = "notify-keyspace-events";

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
      connection.call("PSUBSCRIBE", EventMessage.pattern(settingOf(connection), "*"));
      connection.waitForever();
      changes.addEverything();
      while (true) {
        EventMessage.of(connection.read().items()).ifPresent(message -> changes.add(message.key()));
      }
    } catch (IOException e) {
      if (!isClosed) {
        refusal = String.valueOf(e.getMessage());
        changes.addEverything();
      }
    }
  }

  private static String settingOf(RedisConnection connection) throws IOException {
    String setting;
    try {
      setting =
          Objects.toString(connection.call("CONFIG", "GET", SETTING).fields().get(SETTING), "");
    } catch (ServerErrorException managed) {
      // the service may still send events
      return "";
    }
    if (!lacking(setting).isEmpty() && ServerInfo.ask(connection).isRondo()) {
      setting = AddedEvents.add(connection, ""); // an export adds letters to the setting's
    }
    if (!lacking(setting).isEmpty()) {
      throw new IOException(SETTING + " lacks the letters " + lacking(setting));
    }
    return setting;
  }

  /** The letters that a setting lacks to publish all events on either kind of channel. */
  private static String lacking(String setting) {
    return (setting.contains("K") || setting.contains("E") ? "" : "K")
        + (setting.contains("A") ? "" : "A");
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
