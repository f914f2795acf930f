package dev.rondo.server.admin.warmup;

import dev.rondo.server.redis.client.RedisConnection;
import dev.rondo.server.redis.client.RedisValue;
import dev.rondo.server.redis.client.ServerAddress;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The requests that applications make for their sessions, on a few keys. */
final class SessionLoad {
  private static final int SESSIONS = 256;
  private static final int SESSIONS_AT_ONCE = 8;
  private static final String VALUE = "session ".repeat(64);

  /** The requests for one session; {@code %} stands for its number, {@code $} for a value. */
  private static final List<List<String>> REQUESTS =
      Stream.of(
              "SET s% $ EX 600",
              "GET s%",
              "EXPIRE s% 700",
              "GETEX s% EX 800",
              "SETEX t% 600 $",
              "GET t%",
              "TTL t%",
              "DEL t%",
              "EXISTS t%",
              "HSET h% data $ user % seen 0",
              "HSET h% seen %",
              "HGETALL h%",
              "PEXPIRE h% 600000",
              "HMSET h% seen 1",
              "HGET h% user",
              "SADD u% %",
              "INCR c%")
          .map(request -> List.of(request.split(" ")))
          .toList();

  private final ServerAddress server;

  SessionLoad(ServerAddress server) {
    this.server = server;
  }

  /** Sends requests for some time, once the server serves; returns how many have succeeded. */
  long run(long nanos, BooleanSupplier isCancelled) throws IOException {
    long succeeded = 0;
    try (RedisConnection connection = RedisConnection.open(server)) {
      var unused = connection.call("GET", "s0"); // waits until the cluster has formed
      long endNanos = System.nanoTime() + nanos;
      for (int first = 0;
          !isCancelled.getAsBoolean() && System.nanoTime() - endNanos < 0;
          first = (first + SESSIONS_AT_ONCE) % SESSIONS) {
        for (List<String> request : REQUESTS) {
          for (int session = first; session < first + SESSIONS_AT_ONCE; session++) {
            connection.send(words(request, Integer.toString(session)));
          }
        }
        connection.flush();
        for (int i = 0; i < REQUESTS.size() * SESSIONS_AT_ONCE; i++) {
          succeeded += connection.read() instanceof RedisValue.Failure ? 0 : 1;
        }
      }
    }
    return succeeded;
  }

  private static String[] words(List<String> request, String session) {
    String[] words = new String[request.size()];
    Arrays.setAll(words, i -> request.get(i).replace("%", session).replace("$", VALUE));
    return words;
  }
}
