package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.admin.backup.RestoreTarget;
import dev.rondo.server.redis.bulk.BatchWriter;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.server.redis.client.ServerAddress;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;

/** Writes the keys of a backup to a node, as BACKUP commands. */
final class RestoreConnection implements RestoreTarget, AutoCloseable {
  private static final byte[] BACKUP = word("BACKUP");
  private static final byte[] PUT = word("PUT");
  private static final byte[] REPLACE = word("REPLACE");

  private final Server server;
  private final BatchWriter writer;
  private final boolean replace;
  private long written;

  /**
   * @param address its timeout also limits the retries
   * @param replace whether keys that the target has in a later version are replaced too
   */
  RestoreConnection(ServerAddress address, boolean replace) throws IOException {
    this.server = Server.open(address);
    this.writer =
        new BatchWriter(server, new RetryPolicy(address.timeoutMillis(), InstantSource.system()));
    this.replace = replace;
  }

  /** How many keys the target has, in all databases. */
  long keys() throws IOException {
    return server.sizes(database -> true).values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Restores libraries of functions.
   *
   * @param payload of FUNCTION DUMP
   */
  void functions(byte[] payload) throws IOException, InterruptedException {
    writer.drain();
    server
        .connection(0, 0)
        .ask(List.of(List.of(word("FUNCTION"), word("RESTORE"), payload, REPLACE)));
  }

  @Override
  public void put(Key key, byte[] row) throws IOException {
    writer.write(key, this::count, putCommand(key, row));
  }

  /** A key that an attempt may have written counts as written: to the next one it looks later. */
  private void count(RedisValue reply, boolean mayHaveRunBefore) throws IOException {
    written += reply.number() == 1 || mayHaveRunBefore ? 1 : 0;
  }

  /** Here the last reply decides, because an unfinished key never looks later. */
  @Override
  public boolean begin(Key key, byte[] row) throws IOException {
    long before = drain();
    writer.write(key, (reply, retried) -> count(reply, false), putCommand(key, row));
    return drain() > before;
  }

  private byte[][] putCommand(Key key, byte[] row) {
    return replace
        ? new byte[][] {BACKUP, PUT, key.bytes(), row, REPLACE}
        : new byte[][] {BACKUP, PUT, key.bytes(), row};
  }

  @Override
  public void append(Key key, byte[] row, int before) throws IOException {
    write(key, BACKUP, word("APPEND"), key.bytes(), row, word(before));
  }

  @Override
  public void finish(Key key, long expireAtMillis) throws IOException {
    write(key, BACKUP, word("FINISH"), key.bytes(), word(expireAtMillis));
  }

  private void write(Key key, byte[]... command) throws IOException {
    writer.write(key, (reply, retried) -> reply.orThrow(), command);
  }

  @Override
  public long drain() throws IOException {
    writer.drain();
    return written;
  }

  private static byte[] word(Object value) {
    return value.toString().getBytes(UTF_8);
  }

  @Override
  public void close() {
    server.close();
  }
}
