package dev.rondo.server.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.client.RedisConnection;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Scans all keys of a server. Its cursor stays valid when the connections are replaced. */
final class KeyScan {
  private static final byte[] SCAN = "SCAN".getBytes(UTF_8);
  private static final byte[] COUNT = "COUNT".getBytes(UTF_8);
  private static final byte[] KEYS_AT_ONCE = "1000".getBytes(UTF_8);
  private static final byte[] START = "0".getBytes(UTF_8);

  private final List<Integer> databases;
  private int connection;
  private int database;
  private byte[] cursor = START;

  /**
   * @param databases whose keys are wanted
   */
  KeyScan(List<Integer> databases) {
    this.databases = databases;
  }

  /** Whether the scan is complete. */
  boolean isDone(Server server) {
    return databases.isEmpty() || connection == server.masters();
  }

  /** The next keys, maybe none. Call {@link #advance} when they are done. */
  Page next(Server server) throws IOException {
    RedisConnection from = server.connection(connection, databases.get(database));
    from.send(SCAN, cursor, COUNT, KEYS_AT_ONCE);
    from.flush();
    List<RedisValue> answer = from.read().items();
    List<Key> keys = new ArrayList<>();
    for (RedisValue key : answer.get(1).items()) {
      keys.add(new Key(databases.get(database), key.bytes()));
    }
    return new Page(keys, answer.get(0).bytes());
  }

  /**
   * A page of keys.
   *
   * @param next the cursor of the next page
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Page(List<Key> keys, byte[] next) {}

  /** Moves the cursor past a page. */
  void advance(Page page) {
    cursor = page.next();
    if (cursor.length == 1 && cursor[0] == '0') {
      database++;
      if (database == databases.size()) {
        database = 0;
        connection++;
      }
    }
  }
}
