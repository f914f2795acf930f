package dev.rondo.compat.faults;

import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ThinkTime;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Clients that send all kinds of commands on the same few keys through all nodes, and record when
 * they sent what, and what the reply was.
 */
final class RecordedClients {
  private static final int CLIENTS = 8;

  /** After this time without a reply a client turns to another node. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** So many commands follow each other at once, so that those of the clients overlap. */
  private static final int COMMANDS_A_BURST = 4;

  /** A client changes the node after about so many commands. */
  private static final int COMMANDS_A_NODE = 50;

  /** Between the values of two commands, so that INCR does not make one out of the other. */
  private static final long INCREMENTS = 1_000;

  private static final long MAX_COMMANDS = 1_000_000_000;

  private static final String GET_AND_SET =
      """
      local old = redis.call('GET', KEYS[1]) or '(nil)'
      return old .. ', ' .. redis.call('SET', KEYS[1], ARGV[1]).ok""";

  private static final String DELETE_IF_EQUAL =
      """
      if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
      return 0""";

  /**
   * What a client sends.
   *
   * @param command what it means
   */
  private record Request(Command command, List<String> words) {
    static Request of(Command command, String... words) {
      return new Request(command, List.of(words));
    }
  }

  private final List<InetSocketAddress> nodes;
  private final List<String> keys;
  private final Map<String, Queue<Call>> histories = new TreeMap<>();
  private final Map<String, Integer> errors = new ConcurrentHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  private RecordedClients(List<InetSocketAddress> nodes, List<String> keys) {
    this.nodes = nodes;
    this.keys = keys;
    keys.forEach(key -> histories.put(key, new ConcurrentLinkedQueue<>()));
  }

  /** Starts to use some keys, which do not exist. */
  static RecordedClients start(
      List<InetSocketAddress> nodes, List<String> keys, RandomGenerator random) {
    RecordedClients clients = new RecordedClients(nodes, keys);
    for (int i = 1; i <= CLIENTS; i++) {
      Client client = clients.new Client(i, random.nextLong());
      Thread thread = new Thread(client, "client " + i);
      thread.setDaemon(true); // a test that fails meanwhile does not wait for it
      clients.threads.add(thread);
    }
    clients.threads.forEach(Thread::start);
    return clients;
  }

  /** How many commands are recorded. */
  int calls() {
    return histories.values().stream().mapToInt(Queue::size).sum();
  }

  /** Ends the clients after their last commands, and returns the history of each key. */
  Map<String, Queue<Call>> stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    return histories;
  }

  /**
   * How often each error was returned that says that a command was not, or may not be, executed.
   */
  Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }

  private final class Client implements Runnable {
    private final int number;
    private final RandomGenerator random;
    private int node;
    private @Nullable RawClient connection;
    private long commands;

    /** The value that this client set last, which is that of a lock that it holds. */
    private String last = "";

    Client(int number, long seed) {
      this.number = number;
      this.random = new SplittableRandom(seed);
      this.node = number % nodes.size();
    }

    @Override
    public void run() {
      while (!stopped) {
        if (commands % COMMANDS_A_BURST == 0) {
          ThinkTime.pass();
        }
        if (random.nextInt(COMMANDS_A_NODE) == 0) {
          disconnect();
        }
        RawClient current = connected();
        if (current != null) {
          String key = keys.get(random.nextInt(keys.size()));
          send(current, key, next(key));
        }
      }
      disconnect();
    }

    private @Nullable RawClient connected() {
      if (connection == null) {
        node = random.nextInt(nodes.size());
        try {
          connection = RawClient.connect(nodes.get(node), PATIENCE);
        } catch (UncheckedIOException notRunning) {
          errors.merge("no connection", 1, Integer::sum);
        }
      }
      return connection;
    }

    private void disconnect() {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }

    private Request next(String key) {
      String value = Long.toString((number * MAX_COMMANDS + ++commands) * INCREMENTS);
      long millis = 200L + random.nextInt(1_000);
      String expiry = Long.toString(millis);
      Command set = Command.set(value);
      Command setWithExpiry = Command.set(value, millis);
      Request request =
          switch (random.nextInt(13)) {
            case 0 -> Request.of(set, "SET", key, value);
            case 1 -> Request.of(setWithExpiry, "SET", key, value, "PX", expiry);
            case 2 -> Request.of(Command.ifAbsent(set), "SET", key, value, "NX");
            case 3 ->
                Request.of(Command.ifAbsent(setWithExpiry), "SET", key, value, "NX", "PX", expiry);
            case 4 ->
                Request.of(
                    Command.transaction(Command.get(), set), "EVAL", GET_AND_SET, "1", key, value);
            case 5 ->
                Request.of(
                    Command.ifEqual(last, Command.del()), "EVAL", DELETE_IF_EQUAL, "1", key, last);
            case 6 -> Request.of(Command.del(), "DEL", key);
            case 7 -> Request.of(Command.expire(millis), "PEXPIRE", key, expiry);
            case 8, 9 -> Request.of(Command.incr(), "INCR", key);
            default -> Request.of(Command.get(), "GET", key);
          };
      last = request.words().get(0).equals("SET") ? value : last;
      return request;
    }

    private void send(RawClient to, String key, Request request) {
      String name = "%d at node %d".formatted(number, node + 1);
      long startNanos = System.nanoTime();
      try {
        Reply reply = to.call(request.words().toArray(String[]::new));
        long endNanos = System.nanoTime();
        if (isRefusal(reply)) {
          errors.merge(reply.toString(), 1, Integer::sum);
        } else if (isTimeout(reply)) {
          errors.merge("TIMEOUT", 1, Integer::sum);
          record(key, Call.unanswered(name, request.command(), startNanos));
        } else {
          record(key, Call.answered(name, request.command(), startNanos, endNanos, shown(reply)));
        }
      } catch (UncheckedIOException broken) {
        errors.merge("no reply", 1, Integer::sum);
        record(key, Call.unanswered(name, request.command(), startNanos));
        disconnect();
      }
    }

    private void record(String key, Call call) {
      Objects.requireNonNull(histories.get(key)).add(call);
    }
  }

  /** Whether an error says that nothing was done. */
  private static boolean isRefusal(Reply reply) {
    return reply.isError() && reply.string().matches("(CLUSTERDOWN|BUSY|LOADING) .*");
  }

  private static boolean isTimeout(Reply reply) {
    return reply.isError() && reply.string().startsWith("TIMEOUT ");
  }

  private static String shown(Reply reply) {
    return reply.isNull() ? Command.NIL : reply.string();
  }
}
