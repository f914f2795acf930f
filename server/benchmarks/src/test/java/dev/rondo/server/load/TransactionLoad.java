package dev.rondo.server.load;

import static dev.rondo.server.load.Load.format;
import static dev.rondo.server.load.Load.median;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Measures two operations alternately, and prints a table row with their medians and ratio. */
final class TransactionLoad {
  private static final String VALUE = "x".repeat(100);
  private static final int WORKERS = 10;

  /** A session of 2 KB. */
  private static final int FIELDS = 20;

  private final List<Connection> connections = new ArrayList<>();
  private final Load load;
  private final int servers;
  private final int keys;
  private final int jobs;

  interface Workload {
    void run(TransactionLoad load) throws Exception;
  }

  /** An operation that returns its duration in nanoseconds. */
  private interface Timed {
    long run(Connection server, int turn) throws Exception;
  }

  private TransactionLoad(Load load) {
    this.load = load;
    servers = load.arguments().size() - 2;
    keys = load.scaled(1000);
    jobs = load.scaled(2000);
  }

  static void run(Load load, Workload workload) throws Exception {
    TransactionLoad run = new TransactionLoad(load);
    try {
      workload.run(run);
    } finally {
      for (Connection connection : run.connections) {
        connection.close();
      }
    }
  }

  private int port(int server) {
    return load.number(2 + server);
  }

  private Connection connect(int server) throws IOException {
    Connection connection = new Connection(port(server));
    connections.add(connection);
    return connection;
  }

  void scripts() throws Exception {
    script(load.scaled(100_000), "SADD", "KEYS[1], 'member:' .. i", 1);
    script(load.scaled(10_000), "SET", "KEYS[1] .. ':' .. i, 'value'", 3);
  }

  private void script(int calls, String command, String arguments, int turns) throws Exception {
    String source = format("for i = 1, %d do redis.call('%s', %s) end", calls, command, arguments);
    compareServers(
        format("%,d %ss", calls, command),
        turns,
        (server, _) -> {
          server.call("FLUSHALL");
          return server.time("EVAL", source, 1, "key");
        });
  }

  /** Each turn has other keys, so that all pairs of coordinators occur. */
  void several() throws Exception {
    compareServers(
        "MSET of two slots",
        keys,
        (server, turn) -> server.time("MSET", "a:" + turn, VALUE, "b:" + turn, VALUE));
    compareServers(
        "DEL of two slots",
        keys,
        (server, turn) -> {
          server.send("SET", "a:" + turn, VALUE).call("SET", "b:" + turn, VALUE);
          return server.time("DEL", "a:" + turn, "b:" + turn);
        });
    compareServers(
        "MULTI of two keys in one slot",
        keys,
        (server, turn) -> setBoth(server, "{" + turn + "}:a", "{" + turn + "}:b"));
  }

  void multi() throws Exception {
    compareOnEachNode(
        (node, turn) -> node.time("SET", "a:" + turn, VALUE),
        (node, turn) -> setBoth(node, "b:" + turn, "c:" + turn));
  }

  private static long setBoth(Connection server, String first, String second) throws IOException {
    return server.send("MULTI").send("SET", first, VALUE).send("SET", second, VALUE).time("EXEC");
  }

  /** The session moves between nodes 1 and 2; the SET goes to the slot of its source. */
  void rename() throws Exception {
    Connection first = connect(0);
    String source = keyAt(first, 0, "");
    String[] names = {source, keyAt(first, 1, source)};
    first.send("DEL", names[0]).call("DEL", names[1]);
    for (int field = 0; field < FIELDS; field++) {
      first.call("HSET", names[0], "field:" + field, VALUE);
    }
    String session = VALUE.repeat(FIELDS);
    compareOnEachNode(
        (node, turn) -> node.time("SET", "{" + names[turn % 2] + "}:string", session),
        (node, turn) -> node.time("RENAME", names[turn % 2], names[1 - turn % 2]));
  }

  void queue() throws Exception {
    for (int i = 0; i < WORKERS; i++) {
      connect(i % servers);
    }
    Connection first = connections.getFirst();
    String source = keyAt(first, 0, "");
    String target = keyAt(first, 1, source);
    ExecutorService threads = Executors.newFixedThreadPool(WORKERS);
    try {
      Timed pop = (_, _) -> drain(threads, "RPOP", source);
      Timed move =
          (node, _) -> {
            node.call("DEL", target);
            return drain(threads, "RPOPLPUSH", source, target);
          };
      compare(format("%,d jobs", jobs), 1, first, pop, first, move);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Fills the queue of a command, and returns how long all connections need to empty it. */
  private long drain(ExecutorService threads, Object... pop) throws Exception {
    List<Object> push = new ArrayList<>(List.of("LPUSH", pop[1]));
    for (int i = 0; i < jobs; i++) {
      push.add("job:" + i);
    }
    connections.getFirst().call(push.toArray());
    List<Callable<Integer>> workers = new ArrayList<>();
    for (Connection worker : connections) {
      workers.add(() -> {
        int taken = 0;
        while (worker.call(pop) != null) {
          taken++;
        }
        return taken;
      });
    }
    long began = System.nanoTime();
    int taken = 0;
    for (Future<Integer> worker : threads.invokeAll(workers)) {
      taken += worker.get();
    }
    if (taken != jobs) {
      throw new IllegalStateException("the workers got " + taken + " of " + jobs + " jobs");
    }
    return System.nanoTime() - began;
  }

  /** Returns a key that a server coordinates, other than {@code taken}. */
  private String keyAt(Connection any, int server, String taken) throws IOException {
    List<?> ranges = (List<?>) any.call("CLUSTER", "RANGES");
    for (int i = 0; i < 1000; i++) {
      long slot = (Long) any.call("CLUSTER", "KEYSLOT", "key:" + i);
      for (Object each : ranges) {
        List<?> range = (List<?>) ((List<?>) each).get(1);
        List<?> master = (List<?>) ((List<?>) ((List<?>) each).get(3)).getFirst();
        if (!taken.equals("key:" + i)
            && slot >= (Long) range.get(0)
            && slot <= (Long) range.get(1)
            && (Long) master.get(3) == port(server)) {
          return "key:" + i;
        }
      }
    }
    throw new IllegalStateException("the node on port " + port(server) + " coordinates no key");
  }

  private void compareServers(String name, int turns, Timed operation) throws Exception {
    compare(name, turns, connect(0), operation, connect(1), operation);
  }

  private void compareOnEachNode(Timed base, Timed other) throws Exception {
    for (int i = 0; i < servers; i++) {
      Connection node = connect(i);
      compare("node " + (i + 1), keys, node, base, node, other);
    }
  }

  /** The same number of rounds runs first without being counted, for the JIT compiler. */
  private void compare(
      String name, int turns, Connection toBase, Timed base, Connection toOther, Timed other)
      throws Exception {
    int rounds = load.number(1);
    double[] baseMillis = new double[rounds];
    double[] otherMillis = new double[rounds];
    double[] ratios = new double[rounds];
    for (int round = -rounds; round < rounds; round++) {
      double[] ofBase = new double[turns];
      double[] ofOther = new double[turns];
      for (int turn = 0; turn < turns; turn++) {
        ofBase[turn] = base.run(toBase, turn) / 1e6;
        ofOther[turn] = other.run(toOther, turn) / 1e6;
      }
      int i = Math.max(0, round);
      baseMillis[i] = median(ofBase);
      otherMillis[i] = median(ofOther);
      ratios[i] = otherMillis[i] / baseMillis[i];
    }
    Arrays.sort(ratios);
    load.print(
        format("| %s | %.3f ms | %.3f ms ", name, median(baseMillis), median(otherMillis))
            + format("| %.2f | %.2f - %.2f |", median(ratios), ratios[0], ratios[rounds - 1]));
  }
}
