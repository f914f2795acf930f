package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.bench.Routes;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A client that checks what {@code rondo bench} cannot: logouts, expiry and cross-slot
 * transactions. It retries no write, and allows a failed one to take effect at any later time, or
 * never.
 */
final class Shopper {
  private static final int ITEMS = 100;
  private static final int SLACK_MILLIS = 3000;
  private static final int DAY_SECONDS = 86_400;

  /** Large, so that the nodes have to collect the garbage of their body logs several times. */
  private static final int SESSION_BYTES = 15_000;

  final AtomicLong errors = new AtomicLong();
  private final SplittableRandom random = new SplittableRandom();
  private final List<Session> sessions = new ArrayList<>();
  private final long[] leastOrders = new long[ITEMS];
  private final long[] mostOrders = new long[ITEMS];
  private final int id;
  private final Routes routes;
  private final Consumer<String> violations;
  private RedisConnection connection;
  private ServerAddress node;
  private volatile boolean isStopped;

  /** A session must exist until the first time, and must not from the second. */
  private record Session(long liveUntil, long goneFrom) {
    static final Session IN_DOUBT = new Session(0, Long.MAX_VALUE);
  }

  Shopper(int id, Routes routes, Consumer<String> violations) {
    this.id = id;
    this.routes = routes;
    this.violations = violations;
  }

  /**
   * Makes visits until it is stopped, reads everything back, and returns the number of visits. Even
   * sessions expire after their lifetime, and odd ones log out.
   */
  int run(double perSecond, int lifeSeconds) throws Exception {
    long began = System.nanoTime();
    for (int visit = 0; !isStopped; visit++) {
      TimeUnit.NANOSECONDS.sleep(
          began + (long) ((visit + random.nextDouble()) * 1e9 / perSecond) - System.nanoTime());
      int old = visit - (int) (perSecond * lifeSeconds);
      try {
        logIn(visit, visit % 2 == 0 ? lifeSeconds : DAY_SECONDS);
        order(random.nextInt(ITEMS));
        checkSession(random.nextInt(sessions.size()));
        if (old % 2 == 1) {
          logOut(old);
        }
      } catch (IOException _) {
        errors.incrementAndGet();
      }
    }
    Testbed.await("the final read", this::readBack);
    connection.close();
    return sessions.size();
  }

  void stop() {
    isStopped = true;
  }

  private void logIn(int session, int ttl) throws IOException {
    sessions.add(Session.IN_DOUBT);
    long liveUntil = System.currentTimeMillis() + 1000L * ttl - SLACK_MILLIS;
    call("SET %s %s EX %d".formatted(key("session", session), valueOf(session), ttl));
    sessions.set(
        session, new Session(liveUntil, System.currentTimeMillis() + 1000L * ttl + SLACK_MILLIS));
  }

  private void logOut(int session) throws IOException {
    checkSession(session);
    if (!sessions.set(session, Session.IN_DOUBT).equals(Session.IN_DOUBT)) {
      call("DEL " + key("session", session));
      sessions.set(session, new Session(0, System.currentTimeMillis()));
    }
  }

  private void checkSession(int session) throws IOException {
    Session expected = sessions.get(session);
    long sent = System.currentTimeMillis();
    RedisValue value = call("GET " + key("session", session));
    boolean exists = value instanceof RedisValue.Text;
    if (exists && !value.toString().equals(valueOf(session))) {
      violations.accept(key("session", session) + " has a wrong value at " + node);
    }
    if (exists ? sent >= expected.goneFrom : System.currentTimeMillis() < expected.liveUntil) {
      violations.accept(
          "%s is %s at %s: %s"
              .formatted(key("session", session), exists ? "back" : "lost", node, expected));
    }
  }

  private void order(int item) throws IOException {
    mostOrders[item]++;
    RedisValue counts =
        call("MULTI", "INCR " + key("item", item), "INCR " + key("total", 0), "EXEC");
    long count = counts.items().getFirst().number();
    leastOrders[item]++;
    checkOrders(item, count);
  }

  private void checkOrders(int item, long count) {
    if (count < leastOrders[item] || count > mostOrders[item]) {
      violations.accept(
          "%s is %d, not %d to %d"
              .formatted(key("item", item), count, leastOrders[item], mostOrders[item]));
      mostOrders[item] = Math.max(count, mostOrders[item]);
    }
    leastOrders[item] = count;
  }

  private boolean readBack() throws IOException {
    for (int session = 0; session < sessions.size(); session++) {
      checkSession(session);
    }
    StringBuilder read = new StringBuilder("MGET " + key("total", 0));
    IntStream.range(0, ITEMS).forEach(item -> read.append(' ').append(key("item", item)));
    long[] counts = call(read.toString()).items().stream().mapToLong(Shopper::count).toArray();
    IntStream.range(0, ITEMS).forEach(item -> checkOrders(item, counts[1 + item]));
    if (counts[0] != Arrays.stream(leastOrders).sum()) {
      violations.accept(
          key("total", 0) + " is not the sum of its items: " + Arrays.toString(counts));
    }
    return true;
  }

  static long count(RedisValue counter) {
    return counter instanceof RedisValue.Nil ? 0 : Long.parseLong(counter.toString());
  }

  private String valueOf(int session) {
    byte[] noise = new byte[SESSION_BYTES / 4 * 3];
    new SplittableRandom((long) id << 32 | session).nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise);
  }

  private String key(String kind, int number) {
    return "shopper:" + id + ":" + kind + ":" + number;
  }

  /** Returns the last reply. After a failure, the next call has a new connection. */
  private RedisValue call(String... commands) throws IOException {
    ServerAddress next = routes.serverFor(id, null);
    RedisValue reply = null;
    try {
      if (!next.equals(node)) {
        if (connection != null) {
          connection.close();
        }
        connection = RedisConnection.open(next);
        node = next;
      }
      for (String command : commands) {
        reply = connection.call(command.split(" ", -1));
      }
      return reply;
    } catch (IOException e) {
      node = null;
      if (!(e instanceof ServerErrorException)) {
        routes.failed(id, next);
      }
      throw e;
    }
  }
}
