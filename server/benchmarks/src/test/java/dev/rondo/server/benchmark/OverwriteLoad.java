package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.RealisticSessions;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Pipelined SETs of realistic sessions. The values are prepared, because making one takes about as
 * much CPU time as storing it.
 */
final class OverwriteLoad {
  private static final int CONNECTIONS = 6;

  /** Far more than a dictionary or its sample holds. */
  private static final int VALUES = 20_000;

  private static final int PAGE_BYTES = 8 << 10;
  private static final int PAGE_KEYS = 10_000;

  private final List<ServerAddress> entries;
  private final int sessions;
  private final int pages;
  private final int pipeline;
  private final List<byte[]> values;

  /**
   * @param pages how many incompressible pages are written with each session
   */
  OverwriteLoad(List<ServerAddress> entries, int sessions, int pages, int pipeline) {
    this.entries = entries;
    this.sessions = sessions;
    this.pages = pages;
    this.pipeline = pipeline;
    this.values =
        Stream.generate(new RealisticSessions(new SplittableRandom(1))::next)
            .limit(VALUES)
            .toList();
  }

  /** Writes each session once. */
  void fill() throws Exception {
    send(first -> first < sessions, true);
  }

  /**
   * Overwrites random sessions, and returns the number of SETs.
   *
   * @param rate SETs per second; 0 for a closed loop
   */
  long overwrite(int rate, int seconds) throws Exception {
    long began = System.nanoTime();
    return send(
        first -> {
          if (rate > 0) {
            LockSupport.parkNanos(
                began + (long) (1e9 * first * (1 + pages) / rate) - System.nanoTime());
          }
          return Benchmark.secondsSince(began) < seconds;
        },
        false);
  }

  /**
   * @param awaitsTurn gets the number of sessions before a pipeline; false ends the load
   */
  private long send(LongPredicate awaitsTurn, boolean isInOrder) throws Exception {
    AtomicLong next = new AtomicLong();
    List<Future<Long>> clients = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      ServerAddress server = entries.get(i % entries.size());
      clients.add(Benchmark.inBackground(() -> send(server, next, awaitsTurn, isInOrder)));
    }
    long sets = 0;
    for (Future<Long> client : clients) {
      sets += client.get();
    }
    return sets;
  }

  private long send(
      ServerAddress server, AtomicLong next, LongPredicate awaitsTurn, boolean isInOrder)
      throws IOException {
    SplittableRandom random = new SplittableRandom();
    byte[] page = new byte[PAGE_BYTES];
    long sets = 0;
    try (Socket socket = new Socket(server.host(), server.port())) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(server.timeoutMillis());
      OutputStream out = new BufferedOutputStream(socket.getOutputStream(), 64 << 10);
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      for (long first = next.getAndAdd(pipeline);
          awaitsTurn.test(first);
          first = next.getAndAdd(pipeline)) {
        for (int i = 0; i < pipeline; i++) {
          long session = isInOrder ? (first + i) % sessions : random.nextInt(sessions);
          set(out, "session:" + session, values.get(random.nextInt(VALUES)));
          for (int j = 0; j < pages; j++) {
            random.nextBytes(page);
            set(out, "page:" + random.nextInt(PAGE_KEYS), page);
          }
        }
        out.flush();
        for (int i = 0; i < pipeline * (1 + pages); i++, sets++) {
          String reply = in.readLine();
          if (!"+OK".equals(reply)) {
            throw new IOException(server + " has answered a SET with " + reply);
          }
        }
      }
    }
    return sets;
  }

  private static void set(OutputStream out, String key, byte[] value) throws IOException {
    String before = "*5\r\n$3\r\nSET\r\n$" + key.length() + "\r\n" + key + "\r\n$" + value.length;
    out.write((before + "\r\n").getBytes(ISO_8859_1));
    out.write(value);
    out.write("\r\n$2\r\nEX\r\n$5\r\n86400\r\n".getBytes(ISO_8859_1));
  }
}
