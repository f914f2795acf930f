package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Adds the letters that an export needs to {@code notify-keyspace-events} until it is closed. The
 * application's letters stay, because it may depend on its events.
 */
public final class EventSetting implements AutoCloseable {
  private static final String NAME = "notify-keyspace-events";

  private final ServerAddress server;
  private final Consumer<String> warnings;
  private String before = "";
  private String after = "";

  /** Changes nothing yet. */
  public EventSetting(ServerAddress server, Consumer<String> warnings) {
    this.server = server;
    this.warnings = warnings;
  }

  static String read(RedisConnection connection) throws IOException {
    return Objects.toString(connection.call("CONFIG", "GET", NAME).fields().get(NAME), "");
  }

  /** The letters that a value lacks to publish a class of events on either kind of channel. */
  static String lacking(String value, String eventClass) {
    return (value.contains("K") || value.contains("E") ? "" : "K")
        + (value.contains("A") || value.contains(eventClass) ? "" : eventClass);
  }

  /**
   * Makes the server publish a class of events. A sufficient value is not written back, because
   * CONFIG GET omits some letters after A.
   */
  public void add(String eventClass) throws IOException {
    try (RedisConnection connection = RedisConnection.openAndPing(server)) {
      String value = read(connection);
      String lacking = lacking(value, eventClass);
      if (!lacking.isEmpty()) {
        connection.call("CONFIG", "SET", NAME, value + lacking);
        after = read(connection);
        before = value;
      }
    }
  }

  /** Restores the previous value, unless someone else has changed the setting meanwhile. */
  @Override
  public void close() {
    if (before.equals(after)) {
      return;
    }
    try (RedisConnection connection = RedisConnection.openAndPing(server)) {
      if (read(connection).equals(after)) {
        connection.call("CONFIG", "SET", NAME, before);
      }
    } catch (IOException e) {
      warnings.accept("%s was not set back to '%s': %s".formatted(NAME, before, e.getMessage()));
    }
  }
}
