package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a command's keys using the server's COMMAND reply, which also covers newer, renamed and
 * module commands. Not thread-safe.
 */
final class KeyPositions implements Closeable {
  private final Map<String, Row> rows = new HashMap<>();
  private final ServerAddress address;
  private @Nullable RedisConnection open;

  /**
   * A command.
   *
   * @param first position of the first key; 0 for none
   * @param last position of the last one; negative ones count from the end
   * @param isMovable whether only the server finds all keys
   */
  private record Row(int first, int last, int step, boolean isWrite, boolean isMovable) {}

  /**
   * @param address the server, which is asked for the keys of some commands, too
   */
  KeyPositions(ServerAddress address) throws IOException {
    this.address = address;
    for (RedisValue command : connection().call("COMMAND").items()) {
      add(command.items());
    }
  }

  private RedisConnection connection() throws IOException {
    RedisConnection connection = open;
    if (connection == null) {
      connection = RedisConnection.openAndPing(address);
      open = connection;
    }
    return connection;
  }

  private void add(List<RedisValue> parts) throws IOException {
    List<String> flags = parts.get(2).items().stream().map(RedisValue::toString).toList();
    rows.put(
        parts.get(0).toString().toLowerCase(Locale.ROOT),
        new Row(
            (int) parts.get(3).number(),
            (int) parts.get(4).number(),
            (int) parts.get(5).number(),
            flags.contains("write"),
            flags.contains("movablekeys")));
    // since Redis 7.0: subcommands, with names like "xgroup|create"
    if (parts.size() > 9) {
      for (RedisValue part : parts.get(9).items()) {
        add(part.items());
      }
    }
  }

  /** The names of all commands. */
  Set<String> names() {
    return rows.keySet();
  }

  /**
   * The keys that a command may have changed.
   *
   * @param words the command with its arguments
   * @param everything is run if it may have changed any key
   */
  List<byte[]> of(List<byte[]> words, Runnable everything) {
    String name = word(words, 0);
    Row row = rows.get(name);
    Row part = words.size() > 1 ? rows.get(name + "|" + word(words, 1)) : null;
    if (part != null) {
      row = part;
    }
    if (row == null) {
      everything.run();
      return List.of();
    }
    if (row.isMovable()) {
      return ask(words, everything);
    }
    if (row.first() == 0) {
      if (row.isWrite()) {
        everything.run();
      }
      return List.of();
    }
    List<byte[]> keys = new ArrayList<>();
    int last = row.last() < 0 ? words.size() + row.last() : row.last();
    for (int i = row.first(); i <= last && i < words.size(); i += Math.max(1, row.step())) {
      keys.add(words.get(i));
    }
    return Collections.unmodifiableList(keys);
  }

  private List<byte[]> ask(List<byte[]> words, Runnable everything) {
    byte[][] question = new byte[words.size() + 2][];
    question[0] = "COMMAND".getBytes(UTF_8);
    question[1] = "GETKEYS".getBytes(UTF_8);
    for (int i = 0; i < words.size(); i++) {
      question[i + 2] = words.get(i);
    }
    try {
      connection().send(question);
      connection().flush();
      List<byte[]> keys = new ArrayList<>();
      for (RedisValue key : connection().read().items()) {
        keys.add(key.bytes());
      }
      return Collections.unmodifiableList(keys);
    } catch (ServerErrorException scriptThatNamesNoKeys) {
      everything.run();
    } catch (IOException _) {
      close();
      everything.run();
    }
    return List.of();
  }

  @Override
  public void close() {
    RedisConnection connection = open;
    open = null;
    if (connection != null) {
      connection.close();
    }
  }

  private static String word(List<byte[]> words, int position) {
    return new String(words.get(position), UTF_8).toLowerCase(Locale.ROOT);
  }
}
