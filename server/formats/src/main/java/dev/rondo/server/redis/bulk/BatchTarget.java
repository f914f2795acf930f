package dev.rondo.server.redis.bulk;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.storage.key.Key;
import java.io.IOException;

/** Where a {@link BatchWriter} sends its commands. */
public interface BatchTarget {
  /** Connects to the server and database of a key, unless that connection is open. */
  void connect(Key key) throws IOException;

  /** Queues a command for the server and database of its key. */
  void send(Key key, byte[]... command) throws IOException;

  /** Sends all queued commands. */
  void flush() throws IOException;

  /** Waits for the reply to the oldest command in flight, which was sent for this key. */
  RedisValue read(Key key) throws IOException;

  /** Abandons the commands in flight. The next command connects again. */
  void disconnect();
}
