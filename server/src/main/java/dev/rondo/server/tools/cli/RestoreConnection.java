package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.admin.backup.Restore;
import dev.rondo.server.admin.backup.RestoreTarget;
import dev.rondo.server.redis.client.RedisConnection;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.server.redis.client.ServerErrorException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys of a backup to a node over one connection. A failed batch is sent again over a new
 * one; writing a key twice is harmless.
 */
final class RestoreConnection implements RestoreTarget, AutoCloseable {
  private static final int ATTEMPTS = 10;
  private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final NodeOptions node;
  private final NodeOptions.Address address;
  private final boolean replace;
  private final Duration timeout;
  private @Nullable RedisConnection open;

  /**
   * @param replace whether keys that the target has in a later version are replaced too
   * @param timeout for a batch
   */
  RestoreConnection(
      NodeOptions node, NodeOptions.Address address, boolean replace, Duration timeout) {
    this.node = node;
    this.address = address;
    this.replace = replace;
    this.timeout = timeout;
  }

  /** How many keys the target has, in all databases. */
  long keys() throws IOException, InterruptedException {
    List<RedisValue> answer =
        connection().ask(List.of(RedisConnection.words(List.of("CONFIG", "GET", "databases"))));
    int databases = Integer.parseInt(answer.get(0).items().get(1).toString());
    long keys = 0;
    for (int i = 0; i < databases; i++) {
      connection().select(i);
      keys += connection().ask(List.of(List.of(word("DBSIZE")))).get(0).number();
    }
    return keys;
  }

  /**
   * Restores libraries of functions.
   *
   * @param payload of FUNCTION DUMP
   */
  void functions(byte[] payload) throws IOException, InterruptedException {
    List<byte[]> request = new ArrayList<>(RedisConnection.words(List.of("FUNCTION", "RESTORE")));
    request.add(payload);
    request.add("REPLACE".getBytes(UTF_8));
    connection().ask(List.of(request));
  }

  /** A key that an attempt may have written counts as written: to the next one it looks later. */
  @Override
  public int put(int database, List<Row> batch) throws IOException, InterruptedException {
    BitSet written = new BitSet();
    send(database, puts(batch), written);
    return written.cardinality();
  }

  @Override
  public boolean begin(int database, Row first) throws IOException, InterruptedException {
    return send(database, puts(List.of(first)), new BitSet()).get(0).number() == 1;
  }

  private List<List<byte[]>> puts(List<Row> batch) {
    List<List<byte[]>> requests = new ArrayList<>();
    for (Row row : batch) {
      List<byte[]> request = new ArrayList<>(RedisConnection.words(List.of("BACKUP", "PUT")));
      request.add(row.key());
      request.add(row.row());
      if (replace) {
        request.add("REPLACE".getBytes(UTF_8));
      }
      requests.add(request);
    }
    return requests;
  }

  @Override
  public void append(int database, Row part, int before) throws IOException, InterruptedException {
    send(
        database,
        List.of(List.of(word("BACKUP"), word("APPEND"), part.key(), part.row(), word(before))),
        new BitSet());
  }

  @Override
  public void finish(int database, byte[] key, long expireAtMillis)
      throws IOException, InterruptedException {
    send(
        database,
        List.of(List.of(word("BACKUP"), word("FINISH"), key, word(expireAtMillis))),
        new BitSet());
  }

  private static byte[] word(Object value) {
    return value.toString().getBytes(UTF_8);
  }

  /**
   * Sends requests until an attempt has no error, and returns its answers.
   *
   * @param written receives the positions of the requests that have or may have written a key
   */
  private List<RedisValue> send(int database, List<List<byte[]>> requests, BitSet written)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        connection().select(database);
        return attempt(requests, written);
      } catch (IOException e) {
        close();
        if (Thread.interrupted()) {
          throw new InterruptedException(e.getMessage());
        }
        if (attempt == ATTEMPTS
            || (e instanceof ServerErrorException error && !error.isTransient())) {
          throw e;
        }
        LockSupport.parkNanos(BACKOFF_NANOS);
      }
    }
  }

  private List<RedisValue> attempt(List<List<byte[]>> requests, BitSet written) throws IOException {
    List<RedisValue> answers = new ArrayList<>();
    try {
      for (List<byte[]> request : requests) {
        connection().send(request.toArray(byte[][]::new));
      }
      connection().flush();
      while (answers.size() < requests.size()) {
        RedisValue answer = connection().read();
        if (mayHaveWritten(answer)) {
          written.set(answers.size());
        }
        answers.add(answer);
      }
    } finally {
      written.set(answers.size(), requests.size());
    }
    for (RedisValue answer : answers) {
      connection().throwIfError(answer);
    }
    return answers;
  }

  private static boolean mayHaveWritten(RedisValue answer) {
    return answer instanceof RedisValue.Failure failure
        ? ServerErrorException.codeOf(failure.message()).equals("TIMEOUT")
        : answer instanceof RedisValue.Whole count && count.value() == 1;
  }

  private RedisConnection connection() throws IOException {
    if (open == null) {
      open = node.connect(address, timeout);
    }
    return open;
  }

  @Override
  public void close() {
    RedisConnection connection = open;
    open = null;
    if (connection != null) {
      connection.close();
    }
  }

  /**
   * A throttle that limits the average bytes per second.
   *
   * @param bytesPerSecond 0 for no bound
   */
  static Restore.Pace pace(long bytesPerSecond, LongSupplier nanoClock) {
    if (bytesPerSecond == 0) {
      return bytes -> {};
    }
    long startedNanos = nanoClock.getAsLong();
    long[] sent = {0};
    return bytes -> {
      sent[0] += bytes;
      double seconds = (double) sent[0] / bytesPerSecond;
      long dueNanos = startedNanos + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
      for (long left = dueNanos - nanoClock.getAsLong();
          left > 0;
          left = dueNanos - nanoClock.getAsLong()) {
        LockSupport.parkNanos(left);
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    };
  }
}
