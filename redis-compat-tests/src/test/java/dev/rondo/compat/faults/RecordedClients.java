package dev.rondo.compat.faults;

import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.compat.support.Reply;
import dev.rondo.storage.Effort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Clients that send all kinds of commands on the same few keys through all nodes, and record when
 * they sent what, and what the reply was. Each key's history must be linearizable.
 */
final class RecordedClients extends Workload {
  private static final int CLIENTS = Effort.of(4, 8);

  private static final int KEYS = Effort.of(2, 4);
  private static final int MIN_CALLS = Effort.of(250, 500);

  /** The nodes share a clock, but a node that compares it with others may be busy. */
  private static final Duration EXPIRY_TOLERANCE = Duration.ofMillis(100);

  /** So many commands follow each other at once, so that those of the clients overlap. */
  private static final int COMMANDS_A_BURST = 4;

  /** Between the values of two commands, so that INCR does not make one out of the other. */
  private static final long INCREMENTS = 1_000;

  private static final long MAX_COMMANDS = 1_000_000_000;

  private static final String GET_AND_SET =
      """
      local old = redis.call('GET', KEYS[1]) or '(nil)'
      return old .. ', ' .. redis.call('SET', KEYS[1], ARGV[1]).ok\
      """;

  private static final String DELETE_IF_EQUAL =
      """
      if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
      return 0\
      """;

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

  private final List<String> keys;
  private final Map<String, Queue<Call>> histories = new TreeMap<>();

  /**
   * @param prefix of keys that do not exist
   */
  RecordedClients(List<InetSocketAddress> nodes, String prefix) {
    super(nodes);
    this.keys = IntStream.range(0, KEYS).mapToObj(i -> prefix + i).toList();
    keys.forEach(key -> histories.put(key, new ConcurrentLinkedQueue<>()));
  }

  @Override
  void start(RandomGenerator seeds) {
    for (int i = 1; i <= CLIENTS; i++) {
      repeat("client " + i, new Client(i, seeds.nextLong())::sendBurst);
    }
  }

  private int calls() {
    return histories.values().stream().mapToInt(Queue::size).sum();
  }

  @Override
  boolean hasDoneEnough() {
    return calls() > MIN_CALLS;
  }

  @Override
  String summary() {
    return calls() + " commands on one key";
  }

  @Override
  void check(RoamingClient reader) {
    Linearizability check = new Linearizability(EXPIRY_TOLERANCE);
    histories.forEach((key, history) -> {
      String contradiction;
      try {
        contradiction = check.contradiction(List.copyOf(history));
      } catch (IllegalStateException undecided) {
        contradiction = undecided.getMessage();
      }
      if (contradiction != null) {
        history.forEach(System.out::println);
        violation("%s: %s", key, contradiction);
      }
    });
  }

  private final class Client {
    private final int number;
    private final RandomGenerator random;
    private final RoamingClient connection;
    private long commands;

    /** The value that this client set last, which is that of a lock that it holds. */
    private String last = "";

    /** For each key, the value that this client saw last; conditions compare with it. */
    private final Map<String, String> lastSeen = new HashMap<>();

    Client(int number, long seed) {
      this.number = number;
      this.random = new SplittableRandom(seed);
      this.connection = newClient(random);
    }

    void sendBurst() {
      for (int i = 0; i < COMMANDS_A_BURST; i++) {
        String key = keys.get(random.nextInt(keys.size()));
        send(key, next(key));
      }
    }

    private Request next(String key) {
      String value = Long.toString((number * MAX_COMMANDS + ++commands) * INCREMENTS);
      long millis = 200L + random.nextInt(1_000);
      String expiry = Long.toString(millis);
      String known = lastSeen.getOrDefault(key, "none");
      Command set = Command.set(value);
      Command setWithExpiry = Command.set(value, millis);
      Request request =
          switch (random.nextInt(17)) {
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
            case 10, 11 ->
                Request.of(Command.setIfEqual(known, set), "SET", key, value, "IFEQ", known);
            case 12 -> Request.of(Command.delIfEqual(known), "DELEX", key, "IFEQ", known);
            case 13 ->
                Request.of(Command.setIfNotEqual(known, set), "SET", key, value, "IFNE", known);
            default -> Request.of(Command.get(), "GET", key);
          };
      last = request.words().getFirst().equals("SET") ? value : last;
      return request;
    }

    private void remember(String key, Request request, Reply reply) {
      String name = request.words().get(0);
      if (name.matches("GET|INCR") && !reply.isNull() && !reply.isError()) {
        lastSeen.put(key, reply.string());
      } else if (name.equals("SET") && reply.equals(Reply.line("+OK"))) {
        lastSeen.put(key, request.words().get(2));
      }
    }

    private void send(String key, Request request) {
      long startNanos = System.nanoTime();
      RoamingClient.Outcome outcome = connection.call(request.words().toArray(String[]::new));
      long endNanos = System.nanoTime();
      String name = "%d at node %d".formatted(number, connection.node());
      if (outcome instanceof RoamingClient.Answered answered) {
        remember(key, request, answered.reply());
        record(
            key,
            Call.answered(name, request.command(), startNanos, endNanos, shown(answered.reply())));
      } else if (outcome == RoamingClient.Failed.UNKNOWN) {
        record(key, Call.unanswered(name, request.command(), startNanos));
      }
    }

    private void record(String key, Call call) {
      Objects.requireNonNull(histories.get(key)).add(call);
    }
  }

  private static String shown(Reply reply) {
    return reply.isNull() ? Command.NIL : reply.string();
  }
}
