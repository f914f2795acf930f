package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A key in the target that shows that a migration is incomplete. From it, the next attempt knows
 * that the target's keys came from the same source, and may be deleted if the source no longer has
 * them.
 */
final class Marker {
  private static final String NAME = "rondo:import";
  private static final Key KEY = new Key(0, NAME.getBytes(UTF_8));

  private Marker() {}

  static boolean is(Key key) {
    return key.equals(KEY);
  }

  /**
   * What a marker says.
   *
   * @param source as the user has named it
   * @param options those that decide which keys are written and deleted
   * @param history the source's replication ID, which survives a failover; empty if unknown
   */
  record Attempt(String source, String options, String history) {
    /** The first line is for people. */
    String text() {
      return "from " + source + options + (history.isEmpty() ? "" : "\n" + history + options);
    }

    /**
     * Whether this copy continues the one that wrote a text.
     *
     * @param formerHistory the source's replication ID before its last failover
     */
    boolean resumes(String text, String formerHistory) {
      List<String> lines = text.lines().toList();
      return lines.contains("from " + source + options)
          || (!history.isEmpty()
              && (lines.contains(history + options) || lines.contains(formerHistory + options)));
    }
  }

  /** What the marker says, if there is one. */
  static Optional<String> read(Server target) throws IOException {
    RedisValue text = target.call(KEY, "GET", NAME);
    return text instanceof RedisValue.Nil ? Optional.empty() : Optional.of(text.toString());
  }

  static void write(Server target, String text) throws IOException {
    target.call(KEY, "SET", NAME, text);
  }

  static void delete(Server target) throws IOException {
    target.call(KEY, "DEL", NAME);
  }
}
