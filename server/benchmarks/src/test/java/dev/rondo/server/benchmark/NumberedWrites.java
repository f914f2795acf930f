package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients that write numbered keys at a fixed rate, and record the outcome of each write. A client
 * has one write in flight, retries none, and catches up when it is late.
 */
final class NumberedWrites {
  private static final int CLIENTS = 16;
  private static final int TIMEOUT_MILLIS = 5000;
  private static final int KEYS_PER_READ = 200;

  private final Supplier<ServerAddress> master;
  private final int rate;
  private final boolean waits;
  private final long beganNanos = System.nanoTime();
  private final List<Future<List<Write>>> clients;
  private volatile ServerAddress lastToAcknowledge;
  private volatile boolean isStopped;

  record Write(
      int number, ServerAddress server, long sentNanos, long endedNanos, boolean isAcknowledged) {}

  /**
   * Starts the clients.
   *
   * @param waits whether a write only counts as acknowledged if {@code WAIT 1} reports a replica
   */
  NumberedWrites(Supplier<ServerAddress> master, int rate, boolean waits) {
    this.master = master;
    this.rate = rate;
    this.waits = waits;
    this.lastToAcknowledge = master.get();
    this.clients =
        IntStream.range(0, CLIENTS).mapToObj(i -> Benchmark.inBackground(() -> run(i))).toList();
  }

  ServerAddress lastToAcknowledge() {
    return lastToAcknowledge;
  }

  /** Stops the clients, and returns all their writes. */
  List<Write> finish() throws InterruptedException, ExecutionException {
    isStopped = true;
    List<Write> writes = new ArrayList<>();
    for (Future<List<Write>> client : clients) {
      writes.addAll(client.get());
    }
    return writes;
  }

  private List<Write> run(int client) throws InterruptedException {
    List<Write> writes = new ArrayList<>();
    try (Client connection = new Client()) {
      for (int number = client; !isStopped; number += CLIENTS) {
        TimeUnit.NANOSECONDS.sleep(beganNanos + number * 1_000_000_000L / rate - System.nanoTime());
        ServerAddress server = master.get();
        long sentNanos = System.nanoTime();
        boolean isAcknowledged = connection.write(server, number);
        writes.add(new Write(number, server, sentNanos, System.nanoTime(), isAcknowledged));
        if (isAcknowledged) {
          lastToAcknowledge = server;
        }
      }
    }
    return writes;
  }

  private final class Client implements AutoCloseable {
    private RedisConnection connection;
    private ServerAddress connectedTo;

    /** Returns whether the write was acknowledged. */
    boolean write(ServerAddress server, int number) {
      try {
        if (!server.equals(connectedTo)) {
          close();
          connection = RedisConnection.open(server.withTimeout(TIMEOUT_MILLIS));
          connectedTo = server;
        }
        connection.send("SET", key(number), Integer.toString(number));
        if (waits) {
          connection.send("WAIT", "1", "0");
        }
        connection.flush();
        connection.read().orThrow();
        return !waits || connection.read().orThrow().number() >= 1;
      } catch (IOException failedOrUnknown) {
        close();
        return false;
      }
    }

    @Override
    public void close() {
      if (connectedTo != null) {
        connection.close();
        connectedTo = null;
      }
    }
  }

  /** Counts the writes whose value a server does not return. */
  static int missing(ServerAddress server, List<Write> writes) throws IOException {
    int missing = 0;
    for (int from = 0; from < writes.size(); from += KEYS_PER_READ) {
      List<Write> batch = writes.subList(from, Math.min(from + KEYS_PER_READ, writes.size()));
      List<String> read =
          Testbed.words("MGET", batch.stream().map(write -> key(write.number)).toList());
      List<RedisValue> values = Servers.call(server, read.toArray(String[]::new)).items();
      for (int i = 0; i < batch.size(); i++) {
        if (!values.get(i).toString().equals(Integer.toString(batch.get(i).number))) {
          missing++;
        }
      }
    }
    return missing;
  }

  private static String key(int number) {
    return Servers.PREFIX + number;
  }
}
