package dev.rondo.compat.faults;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ThinkTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import org.awaitility.Awaitility;

/**
 * Clients that write and read back, each its own keys through one node, and remember what was
 * acknowledged. Any answer that is not the right one is a failure; but patient clients repeat what
 * was refused, and count it.
 *
 * <p>Unlike those of a {@link Workload}, the clients never reconnect: their nodes must keep
 * serving.
 */
final class SteadyLoad {
  private static final int CLIENTS_A_NODE = 2;
  private static final int KEYS_A_CLIENT = 500;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration PROGRESS_LIMIT = Duration.ofSeconds(60);

  private final long beganNanos = System.nanoTime();
  private final Latencies latencies = new Latencies();
  private final Map<String, Long> longestMillis = new ConcurrentHashMap<>();
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();
  private final Set<String> timeouts = ConcurrentHashMap.newKeySet();
  private final List<Thread> threads = new ArrayList<>();

  /** The clients that got a reply since {@link #awaitEachClient} began. */
  private final Set<Thread> answered = ConcurrentHashMap.newKeySet();

  /** What patient clients were refused with, and how often. */
  private final Map<String, Integer> refusals = new ConcurrentHashMap<>();

  private final boolean patient;
  private volatile boolean stopped;

  /** Up to so many requests the clients make no pauses. */
  private volatile long awaited;

  private SteadyLoad(boolean patient) {
    this.patient = patient;
  }

  /** Begins to ask these nodes. */
  static SteadyLoad on(List<InetSocketAddress> nodes) {
    return on(nodes, false);
  }

  /**
   * Likewise, with clients that repeat what was refused for as long as half a minute, unless {@code
   * -Drondo.movement.strict=true} demands that nothing is.
   */
  static SteadyLoad whileSlotsMove(List<InetSocketAddress> nodes) {
    return on(nodes, !Boolean.getBoolean("rondo.movement.strict"));
  }

  private static SteadyLoad on(List<InetSocketAddress> nodes, boolean patient) {
    SteadyLoad load = new SteadyLoad(patient);
    for (InetSocketAddress node : nodes) {
      for (int i = 0; i < CLIENTS_A_NODE; i++) {
        String prefix = "load:" + load.threads.size() + ":";
        load.addClient("load", node, (client, step) -> load.writeAndRead(client, prefix, step));
      }
    }
    return load;
  }

  /** Repeats a numbered step on a connection and a thread of its own, until the load stops. */
  private void addClient(String name, InetSocketAddress node, ObjIntConsumer<RawClient> step) {
    Thread thread = new Thread(() -> repeat(node, step), name + " " + node);
    threads.add(thread);
    thread.start();
  }

  private void repeat(InetSocketAddress node, ObjIntConsumer<RawClient> step) {
    try (RawClient client = RawClient.connect(node, PROGRESS_LIMIT)) {
      for (int i = 0; !stopped; i++) {
        step.accept(client, i);
      }
    } catch (RuntimeException e) {
      failures.add(when() + node + ": " + e);
    }
  }

  private void writeAndRead(RawClient client, String prefix, int step) {
    String key = prefix + step % KEYS_A_CLIENT;
    String value = "v" + step;
    Reply written = timed(client, "SET", key, value);
    if (written.equals(Reply.line("+OK"))) {
      acknowledged.put(key, value);
    } else {
      failures.add(when() + "SET: " + written);
    }
    Reply read = timed(client, "GET", key);
    if (!read.equals(Reply.bulk(value))) {
      failures.add(when() + "GET instead of " + value + ": " + read);
    }
  }

  /** When something goes wrong, for the report: the time since the load began. */
  private String when() {
    return (System.nanoTime() - beganNanos) / 1_000_000 + " ms ";
  }

  private Reply timed(RawClient client, String... command) {
    if (latencies.count() >= awaited) {
      ThinkTime.pass();
    }
    long before = System.nanoTime();
    Reply reply = client.call(command);
    while (patient && reply.isError() && System.nanoTime() - before < PATIENCE.toNanos()) {
      refusals.merge(reply.toString(), 1, Integer::sum);
      reply = client.call(command);
    }
    long nanos = System.nanoTime() - before;
    latencies.add(nanos);
    answered.add(Thread.currentThread());
    longestMillis.merge(command[0], nanos / 1_000_000, Math::max);
    return reply;
  }

  /** Waits until so many more requests were answered, or one failed. */
  void awaitMore(long requests) {
    awaited = latencies.count() + requests;
    Awaitility.await()
        .atMost(PROGRESS_LIMIT)
        .until(() -> !failures.isEmpty() || latencies.count() >= awaited);
  }

  /** Waits until each client has got another reply, or a request failed. */
  void awaitEachClient() {
    answered.clear();
    Awaitility.await()
        .atMost(PROGRESS_LIMIT)
        .until(() -> !failures.isEmpty() || answered.containsAll(threads));
  }

  /** Goes on for some time. */
  void keepFor(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    Awaitility.await().atMost(time.plus(PROGRESS_LIMIT)).until(() -> System.nanoTime() >= end);
  }

  /** Ends the load and answers when all clients have. */
  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** What went wrong; nothing should have. */
  Set<String> failures() {
    return failures;
  }

  /** The last value of each key that was acknowledged. */
  Map<String, String> acknowledged() {
    return acknowledged;
  }

  /** Adds a client that only reads, and so does not wait for a write when a node fails. */
  void addReader(InetSocketAddress node) {
    addClient("reader", node, this::read);
  }

  private void read(RawClient client, int step) {
    Reply reply = timed(client, "GET", "load:0:" + step % KEYS_A_CLIENT);
    if (reply.isError()) {
      failures.add(when() + "GET: " + reply);
    }
  }

  /** Adds a client whose commands have keys of several slots. */
  void addMover(InetSocketAddress node) {
    String prefix = moverKeys(node) + threads.size() + ":";
    addClient("mover", node, (client, step) -> move(client, prefix, step));
  }

  /** No other load has these keys. */
  private String moverKeys(InetSocketAddress node) {
    return "move:" + beganNanos + ":" + node.getPort() + ":";
  }

  private void move(RawClient client, String prefix, int step) {
    String one = prefix + "one:" + step;
    String two = prefix + "two:" + step;
    String kept = prefix + "kept:" + step;
    String value = "v" + step;
    if (answers(client, "OK", "MSET", one, value, two, "other")
        && moves(client, "OK", "RENAME", one, two)
        && answers(client, "1", "COPY", two, kept)) {
      acknowledged.put(kept, value);
    } else {
      return;
    }
    var _ =
        answers(client, "2", "EXISTS", one, two, kept)
            && answers(client, "1", "DEL", one, two)
            && answers(client, "1", "RPUSH", one, value)
            && moves(client, value, "LMOVE", one, two, "LEFT", "RIGHT")
            && answers(client, value, "LPOP", two)
            && answers(client, "2", "SADD", one, "a", "b")
            && moves(client, "1", "SMOVE", one, two, "a")
            && answers(client, "2", "SUNIONSTORE", two, one, two)
            && answers(client, "2", "UNLINK", one, two);
  }

  /** Returns whether the reply was the right one. A TIMEOUT is noted, but is no failure. */
  private boolean answers(RawClient client, String text, String... command) {
    Reply reply = timed(client, command);
    if (text.equals(reply.text())) {
      return true;
    }
    boolean isTimeout = reply.isError() && reply.string().startsWith("TIMEOUT");
    (isTimeout ? timeouts : failures).add(when() + String.join(" ", command) + ": " + reply);
    return false;
  }

  /** The same for a move, which must not lose what it moves even after a TIMEOUT. */
  private boolean moves(RawClient client, String text, String... command) {
    boolean isDone = answers(client, text, command);
    if (!isDone && client.call("EXISTS", command[1], command[2]).integer() == 0) {
      failures.add(when() + String.join(" ", command) + " lost both keys");
    }
    return isDone;
  }

  /** The commands of a node's movers that got TIMEOUT. */
  List<String> timeouts(InetSocketAddress node) {
    return timeouts.stream().filter(each -> each.contains(moverKeys(node))).toList();
  }

  /** The longest time of each command since the last call, in milliseconds. */
  Map<String, Long> takeLongest() {
    Map<String, Long> longest = new TreeMap<>(longestMillis);
    longestMillis.clear();
    return longest;
  }

  Latencies latencies() {
    return latencies;
  }

  /** Prints what the clients saw. */
  void report(String what) {
    System.out.printf(
        "%s: %d requests, %d failed, refused and repeated: %s%n%s",
        what, latencies.count(), failures.size(), new TreeMap<>(refusals), latencies.report());
  }
}
