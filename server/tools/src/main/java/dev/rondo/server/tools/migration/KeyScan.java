package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.client.Server;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/** Scans the keys of some databases. Its cursor stays valid when the connections are replaced. */
final class KeyScan {
  private static final String KEYS_AT_ONCE = "1000";
  private static final String START = "0";

  private final List<Integer> databases;
  private final int masters;
  private final long size;

  /** How many pairs of a master and a database are complete. */
  private int completed;

  private String cursor = START;

  /** Receives keys. */
  interface ChunkHandler {
    void accept(List<Key> keys) throws IOException;
  }

  /**
   * @throws IOException if a wanted database cannot be read
   */
  KeyScan(Server server, IntPredicate wanted) throws IOException {
    Map<Integer, Long> sizes = server.sizes(wanted);
    this.databases = List.copyOf(sizes.keySet());
    this.masters = server.masters();
    this.size = sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** The number of keys at the start. */
  long size() {
    return size;
  }

  boolean isDone() {
    return completed == masters * databases.size();
  }

  /** Passes on the next keys, maybe none. After a failure, the same chunk is read again. */
  void next(Server server, ChunkHandler handler) throws IOException {
    int database = databases.get(completed % databases.size());
    List<RedisValue> answer =
        server
            .connection(completed / databases.size(), database)
            .call("SCAN", cursor, "COUNT", KEYS_AT_ONCE)
            .items();
    List<Key> keys = new ArrayList<>();
    for (RedisValue key : answer.get(1).items()) {
      keys.add(new Key(database, key.bytes()));
    }
    handler.accept(keys);
    cursor = answer.get(0).toString();
    completed += cursor.equals(START) ? 1 : 0;
  }
}
