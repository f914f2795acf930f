import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The load of scripts/bench-transactions, and of a scenario of scripts/bench. It measures two things
 * in turns, and prints a table row with their medians and their ratio.
 *
 * <p>Arguments: {@code scripts} or {@code several} with {@code ROUNDS OTHER_PORT RONDO_PORT}, or
 * {@code multi}, {@code queue} or {@code rename} with {@code ROUNDS PORT...}.
 */
final class TransactionLoad {
  private static final String SADDS =
      "for i = 1, 100000 do redis.call('SADD', KEYS[1], 'member:' .. i) end";
  private static final String SETS =
      "for i = 1, 10000 do redis.call('SET', KEYS[1] .. ':' .. i, 'value') end";

  private static final int KEYS = 1000;
  private static final String VALUE = "x".repeat(100);

  private static final int WORKERS = 10;
  private static final int JOBS = 2000;

  /** A session of 2 KB. */
  private static final int FIELDS = 20;

  private TransactionLoad() {}

  /** Something that is timed; returns nanoseconds. */
  private interface Timed {
    long run(int turn) throws Exception;
  }

  public static void main(String[] arguments) throws Exception {
    int rounds = Integer.parseInt(arguments[1]);
    List<String> ports = List.of(arguments).subList(2, arguments.length);
    switch (arguments[0]) {
      case "scripts" -> scripts(rounds, new Client(ports.get(0)), new Client(ports.get(1)));
      case "several" -> several(rounds, new Client(ports.get(0)), new Client(ports.get(1)));
      case "multi" -> multi(rounds, ports);
      case "queue" -> queue(rounds, ports);
      case "rename" -> rename(rounds, ports);
      default -> throw new IllegalArgumentException("no test " + arguments[0]);
    }
  }

  private static void scripts(int rounds, Client redis, Client rondo) throws Exception {
    compare("100,000 SADDs", rounds, 1, script(redis, SADDS), script(rondo, SADDS));
    compare("10,000 SETs", rounds, 3, script(redis, SETS), script(rondo, SETS));
  }

  /** Each turn has other keys, so that all pairs of coordinators occur. */
  private static void several(int rounds, Client other, Client rondo) throws Exception {
    compare("MSET of two slots", rounds, KEYS, mset(other), mset(rondo));
    compare("DEL of two slots", rounds, KEYS, del(other), del(rondo));
    compare("MULTI of two keys in one slot", rounds, KEYS, exec(other), exec(rondo));
  }

  private static Timed mset(Client server) {
    return turn -> server.time(request("MSET", "a:" + turn, VALUE, "b:" + turn, VALUE));
  }

  private static Timed del(Client server) {
    return turn -> {
      server.time(set("a:" + turn), set("b:" + turn));
      return server.time(request("DEL", "a:" + turn, "b:" + turn));
    };
  }

  private static Timed exec(Client server) {
    return turn ->
        server.time(
            request("MULTI"), set("{" + turn + "}:a"), set("{" + turn + "}:b"), request("EXEC"));
  }

  private static void multi(int rounds, List<String> ports) throws Exception {
    for (int i = 0; i < ports.size(); i++) {
      Client node = new Client(ports.get(i));
      compare(
          "node " + (i + 1),
          rounds,
          KEYS,
          turn -> node.time(set("a:" + turn)),
          turn -> node.time(request("MULTI"), set("b:" + turn), set("c:" + turn), request("EXEC")));
    }
  }

  private static void queue(int rounds, List<String> ports) throws Exception {
    List<Client> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      workers.add(new Client(ports.get(i % ports.size())));
    }
    String source = keyAt(workers.get(0), ports.get(0));
    String target = keyAt(workers.get(0), ports.get(1));
    ExecutorService threads = Executors.newFixedThreadPool(WORKERS);
    try {
      compare(
          "%,d jobs".formatted(JOBS),
          rounds,
          1,
          turn -> drain(threads, workers, source, request("RPOP", source)),
          turn -> {
            workers.get(0).time(request("DEL", target));
            return drain(threads, workers, source, request("RPOPLPUSH", source, target));
          });
    } finally {
      threads.shutdownNow();
    }
  }

  /** Fills a queue; returns how long the workers need to empty it. */
  private static long drain(ExecutorService threads, List<Client> workers, String queue, String pop)
      throws Exception {
    List<String> push = new ArrayList<>(List.of("LPUSH", queue));
    for (int i = 0; i < JOBS; i++) {
      push.add("job:" + i);
    }
    workers.get(0).time(request(push.toArray(String[]::new)));
    List<Callable<Integer>> tasks = new ArrayList<>();
    for (Client worker : workers) {
      tasks.add(
          () -> {
            int taken = 0;
            while (worker.call(pop) != null) {
              taken++;
            }
            return taken;
          });
    }
    long begin = System.nanoTime();
    int taken = 0;
    for (Future<Integer> worker : threads.invokeAll(tasks)) {
      taken += worker.get();
    }
    if (taken != JOBS) {
      throw new IllegalStateException("the workers got " + taken + " of " + JOBS + " jobs");
    }
    return System.nanoTime() - begin;
  }

  /** The session goes back and forth between nodes 1 and 2; the SET goes to its source's slot. */
  private static void rename(int rounds, List<String> ports) throws Exception {
    Client first = new Client(ports.get(0));
    String[] names = {keyAt(first, ports.get(0)), keyAt(first, ports.get(1))};
    first.time(request("DEL", names[0]), request("DEL", names[1]));
    for (int field = 0; field < FIELDS; field++) {
      first.time(request("HSET", names[0], "field:" + field, VALUE));
    }
    String session = VALUE.repeat(FIELDS);
    for (int i = 0; i < ports.size(); i++) {
      Client node = new Client(ports.get(i));
      compare(
          "node " + (i + 1),
          rounds,
          KEYS,
          turn -> node.time(request("SET", "{" + names[turn % 2] + "}:string", session)),
          turn -> node.time(request("RENAME", names[turn % 2], names[1 - turn % 2])));
    }
  }

  /** A key that the node on a port coordinates. */
  private static String keyAt(Client any, String port) throws IOException {
    List<?> ranges = (List<?>) any.call(request("CLUSTER", "SLOTS"));
    for (int i = 0; i < KEYS; i++) {
      long slot = (Long) any.call(request("CLUSTER", "KEYSLOT", "key:" + i));
      for (Object each : ranges) {
        List<?> range = (List<?>) each;
        if (slot >= (Long) range.get(0)
            && slot <= (Long) range.get(1)
            && ((List<?>) range.get(2)).get(1).toString().equals(port)) {
          return "key:" + i;
        }
      }
    }
    throw new IllegalStateException("the node on port " + port + " coordinates no key");
  }

  private static Timed script(Client server, String source) {
    return turn -> {
      server.time(request("FLUSHALL"));
      return server.time(request("EVAL", source, "1", "key"));
    };
  }

  /** The same number of rounds runs first without being counted, for Java's compiler. */
  private static void compare(String name, int rounds, int turns, Timed base, Timed other)
      throws Exception {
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
        name,
        median(baseMillis),
        median(otherMillis),
        median(ratios),
        ratios[0],
        ratios[rounds - 1]);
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

  /** A connection for requests whose replies have no line ends within bulk strings. */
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
        read();
      }
      return System.nanoTime() - begin;
    }

    /** Returns a String, a Long, a List or null. */
    Object call(String request) throws IOException {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return read();
    }

    private Object read() throws IOException {
      String line = replies.readLine();
      if (line == null || line.startsWith("-")) {
        throw new IOException("the server answered " + line);
      }
      if (line.startsWith("+")) {
        return line;
      }
      long number = Long.parseLong(line.substring(1));
      if (line.startsWith(":")) {
        return number;
      }
      if (number < 0) {
        return null;
      }
      if (line.startsWith("$")) {
        return replies.readLine();
      }
      List<Object> items = new ArrayList<>();
      while (items.size() < number) {
        items.add(read());
      }
      return items;
    }
  }
}
