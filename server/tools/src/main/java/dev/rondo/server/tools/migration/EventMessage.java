package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A keyspace event, from a channel of either kind. */
record EventMessage(Key key, String event) {
  private static final String BY_KEY = "__keyspace@";
  private static final String BY_EVENT = "__keyevent@";
  private static final String AFTER_DATABASE = "__:";

  /**
   * The channels to subscribe to.
   *
   * @param setting the value of {@code notify-keyspace-events}
   * @param events a glob pattern; other events may arrive, too
   */
  static String pattern(String setting, String events) {
    return setting.contains("E") ? BY_EVENT + "*__:" + events : BY_KEY + "*__:*";
  }

  /** Parses "pmessage", the pattern, the channel and the text. Empty for any other reply. */
  static Optional<EventMessage> of(List<RedisValue> reply) throws IOException {
    if (reply.size() != 4) {
      return Optional.empty();
    }
    String channel = new String(reply.get(2).bytes(), ISO_8859_1);
    int end = channel.indexOf(AFTER_DATABASE);
    int database = Integer.parseInt(channel.substring(BY_KEY.length(), end));
    String rest = channel.substring(end + AFTER_DATABASE.length());
    RedisValue text = reply.get(3);
    return Optional.of(
        channel.startsWith(BY_KEY)
            ? new EventMessage(new Key(database, rest.getBytes(ISO_8859_1)), text.toString())
            : new EventMessage(new Key(database, text.bytes()), rest));
  }
}
