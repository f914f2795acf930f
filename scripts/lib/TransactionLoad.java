import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The load of scripts/bench-transactions. It measures two things in turns, and prints a table row
 * with their medians and their ratio.
 *
 * <p>Arguments: {@code scripts ROUNDS REDIS_PORT RONDO_PORT}, or {@code multi ROUNDS PORT...}.
 */
final class TransactionLoad {
  private static final String SADDS =
      "for i = 1, 100000 do redis.call('SADD', KEYS[1], 'member:' .. i) end";
  private static final String SETS =
      "for i = 1, 10000 do redis.call('SET', KEYS[1] .. ':' .. i, 'value') end";

  private static final int KEYS = 1000;
  private static final String VALUE = "x".repeat(100);

  private TransactionLoad() {}

  /** Something that is timed; returns nanoseconds. */
  private interface Timed {
    long run(int turn) throws IOException;
  }

  public static void main(String[] arguments) throws IOException {
    int rounds = Integer.parseInt(arguments[1]);
    if (arguments[0].equals("scripts")) {
      Client redis = new Client(arguments[2]);
      Client rondo = new Client(arguments[3]);
      compare("100,000 SADDs", rounds, 1, script(redis, SADDS), script(rondo, SADDS));
      compare("10,000 SETs", rounds, 3, script(redis, SETS), script(rondo, SETS));
      return;
    }
    for (int i = 2; i < arguments.length; i++) {
      Client node = new Client(arguments[i]);
      compare(
          "node " + (i - 1),
          rounds,
          KEYS,
          turn -> node.time(set("a:" + turn)),
          turn -> node.time(request("MULTI"), set("b:" + turn), set("c:" + turn), request("EXEC")));
    }
  }

  private static Timed script(Client server, String source) {
    return turn -> {
      server.time(request("FLUSHALL"));
      return server.time(request("EVAL", source, "1", "key"));
    };
  }

  /** The same number of rounds runs first without being counted, for Java's compiler. */
  private static void compare(String name, int rounds, int turns, Timed base, Timed other)
      throws IOException {
    double[] baseMillis = new double[rounds];
    double[] otherMillis = new double[rounds];
    double[] ratios = new double[rounds];
    for (int round = -rounds; round < rounds; round++) {
      double[] ofBase = new double[turns];
      double[] ofOther = new double[turns];
      for (int turn = 0; turn < turns; turn++) {
        ofBase[turn] = base.run(turn) / 1e6;
        ofOther[turn] = other.run(turn) / 1e6;
      }
      if (round >= 0) {
        baseMillis[round] = median(ofBase);
        otherMillis[round] = median(ofOther);
        ratios[round] = otherMillis[round] / baseMillis[round];
      }
    }
    Arrays.sort(ratios);
    System.out.printf(
        "| %s | %.3f ms | %.3f ms | %.2f | %.2f - %.2f |%n",
        name, median(baseMillis), median(otherMillis), median(ratios), ratios[0], ratios[rounds - 1]);
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private static String set(String key) {
    return request("SET", key, VALUE);
  }

  private static String request(String... words) {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return request.toString();
  }

  /** A connection for requests whose replies have no bulk strings. */
  private static final class Client {
    private final Socket socket;
    private final BufferedReader replies;

    Client(String port) throws IOException {
      socket = new Socket("127.0.0.1", Integer.parseInt(port));
      socket.setTcpNoDelay(true);
      replies =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    }

    /** Sends requests together; returns the nanoseconds until the last reply. */
    long time(String... requests) throws IOException {
      byte[] bytes = String.join("", requests).getBytes(StandardCharsets.US_ASCII);
      long begin = System.nanoTime();
      socket.getOutputStream().write(bytes);
      for (int missing = requests.length; missing > 0; missing--) {
        String line = replies.readLine();
        if (line == null || line.startsWith("-")) {
          throw new IOException("the server answered " + line);
        }
        missing += line.startsWith("*") ? Integer.parseInt(line.substring(1)) : 0;
      }
      return System.nanoTime() - begin;
    }
  }
}
