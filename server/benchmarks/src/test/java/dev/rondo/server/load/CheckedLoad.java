package dev.rondo.server.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.load.Connection.ErrorReply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients that write, delete and read their own sessions, and check each read. */
final class CheckedLoad {
  private static final int CLIENTS = 8;
  private static final int SESSIONS = 250;
  private static final int TIMEOUT_MILLIS = 5000;
  private static final int ATTEMPTS = 3;
  private static final String PADDING = "x".repeat(2000);

  /** Every fifth change of a session deletes it. */
  private static final int DELETION = 5;

  /** New connections log in, and reach new nodes. */
  private static final int REQUESTS_PER_CONNECTION = 100;

  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong wrong = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private final AtomicLong broken = new AtomicLong();
  private final AtomicLong longestMillis = new AtomicLong();
  private final Set<String> errorCodes = ConcurrentHashMap.newKeySet();
  private final Load load;
  private final int sessions;
  private volatile String password = "";
  private volatile int rate;
  private volatile boolean ended;

  CheckedLoad(Load load) {
    this.load = load;
    sessions = load.scaled(SESSIONS);
  }

  void run() throws IOException {
    List<Client> clients = IntStream.range(0, CLIENTS).mapToObj(Client::new).toList();
    clients.forEach(client -> new Thread(client::run).start());
    try (BufferedReader orders = new BufferedReader(new InputStreamReader(load.in(), ISO_8859_1))) {
      for (String line = orders.readLine(); line != null; line = orders.readLine()) {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
          case "password" -> password = words[1];
          case "rate" -> rate = Integer.parseInt(words[1]);
          case "fill" -> clients.forEach(each -> IntStream.range(0, sessions).forEach(each::write));
          case "report" -> report(clients);
          default -> throw new IllegalArgumentException("unknown order: " + line);
        }
      }
    } finally {
      ended = true;
    }
  }

  private void report(List<Client> clients) throws IOException {
    clients.parallelStream()
        .forEach(each ->
            wrong.addAndGet(IntStream.range(0, sessions).filter(i -> !each.read(i)).count()));
    String stats =
        Stream.of(requests, wrong, failed, refused, broken, longestMillis)
            .map(figure -> figure.getAndSet(0) + " ")
            .collect(Collectors.joining());
    errorCodes.clear();
    load.print(stats);
  }

  private static String valueOf(int change) {
    return change % DELETION == 0 ? "" : change + PADDING;
  }

  private final class Client {
    /** For each session, the number of the last change that was acknowledged or read. */
    private final int[] known = new int[SESSIONS];

    private final int[] sent = new int[SESSIONS];
    private final int id;
    private Connection connection;
    private int uses;

    Client(int id) {
      this.id = id;
    }

    void run() {
      SplittableRandom random = new SplittableRandom(id);
      while (!ended) {
        int now = rate;
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(CLIENTS) / (now == 0 ? 100 : now));
        if (now > 0 && random.nextBoolean()) {
          write(random.nextInt(sessions));
        } else if (now > 0) {
          read(random.nextInt(sessions));
        }
      }
    }

    synchronized void write(int session) {
      String key = keyOf(session);
      String value = valueOf(++sent[session]);
      if ((value.isEmpty() ? request("DEL", key) : request("SET", key, value)) != null) {
        known[session] = sent[session];
      }
    }

    /** Returns false if the request failed. */
    synchronized boolean read(int session) {
      String value = request("GET", keyOf(session));
      if (value != null) {
        IntStream.rangeClosed(known[session], sent[session])
            .filter(change -> valueOf(change).equals(value))
            .findFirst()
            .ifPresentOrElse(change -> known[session] = change, wrong::incrementAndGet);
      }
      return value != null;
    }

    private String keyOf(int session) {
      return "checked:" + id + ":" + session;
    }

    /**
     * Returns the reply, which is empty for nil, or null for a failure. As Redis clients do, it
     * retries a request whose connection breaks.
     */
    private String request(Object... words) {
      requests.incrementAndGet();
      long began = System.nanoTime();
      try {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
          try {
            if (uses++ % REQUESTS_PER_CONNECTION == 0) {
              connect();
            }
            return Objects.toString(connection.call(words), "");
          } catch (ErrorReply e) {
            return fail(e.code(), "-" + e.getMessage());
          } catch (IOException _) {
            broken.incrementAndGet();
            uses = 0;
          }
        }
        return fail("", "no reply");
      } finally {
        longestMillis.accumulateAndGet((System.nanoTime() - began) / 1_000_000, Math::max);
      }
    }

    private String fail(String code, String reason) {
      failed.incrementAndGet();
      if (errorCodes.add(code)) {
        System.err.printf("failed at %s: %s%n", Instant.now(), reason);
      }
      return null;
    }

    private void connect() throws IOException {
      if (connection != null) {
        connection.close();
      }
      connection = new Connection(load.arguments().get(1), load.number(2), TIMEOUT_MILLIS);
      try {
        if (!password.isEmpty()) {
          connection.call(Connection.words("AUTH " + password));
        }
      } catch (ErrorReply _) {
        refused.incrementAndGet();
      }
    }
  }
}
