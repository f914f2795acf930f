package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that log in, rename sessions, transfer money and log out, across slots. Each runs a fixed
 * sequence of steps on keys of its own. So a consistent snapshot has each client's keys exactly as
 * they were after one of its steps: nothing is torn, missing or resurrected.
 */
final class CheckedSessions implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int MAX_ATTEMPTS = 20;
  private static final int STEPS_PER_SESSION = 5;

  /** In the year 2100. */
  private static final long EXPIRY_MILLIS = 4_102_444_800_000L;

  /** How many steps of each client were acknowledged at some time. */
  record Progress(List<Integer> steps) {}

  private record Step(String changedKey, List<List<String>> commands) {}

  private final List<Client> clients = new ArrayList<>();
  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
  private volatile boolean isStopping;

  /**
   * Starts the clients.
   *
   * @param prefix of all keys
   */
  CheckedSessions(String prefix, int count, List<RondoProcess> nodes) {
    for (int i = 0; i < count; i++) {
      clients.add(new Client(prefix + i + ":", nodes.get(i % nodes.size())));
    }
  }

  Progress progress() {
    return new Progress(clients.stream().map(client -> client.acknowledged.get()).toList());
  }

  /** Waits until each client has made some more steps. */
  void awaitSteps(int steps) {
    List<Integer> made = progress().steps();
    for (int i = 0; i < clients.size(); i++) {
      clients.get(i).awaitStep(made.get(i) + steps);
    }
  }

  Duration longestWait() {
    return Duration.ofNanos(longestNanos.get());
  }

  /** Asserts that a node has a state that the keys had between two times. */
  void assertSnapshotBetween(Progress earliest, Progress latest, RondoProcess node) {
    try (RawClient connection = node.connect()) {
      for (int i = 0; i < clients.size(); i++) {
        // one more step may have been in flight
        clients.get(i).assertState(connection, earliest.steps().get(i), latest.steps().get(i) + 1);
      }
    }
  }

  /** Stops the clients; their results can still be checked. */
  @Override
  public void close() {
    isStopping = true;
    clients.forEach(client -> client.end.join());
  }

  private final class Client {
    private final String prefix;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final CompletableFuture<Void> end;

    Client(String prefix, RondoProcess node) {
      this.prefix = prefix;
      this.end = CompletableFuture.runAsync(() -> run(node), Thread::startVirtualThread);
    }

    private void run(RondoProcess node) {
      Map<String, String> model = new HashMap<>();
      try (RawClient connection = node.connect()) {
        while (!isStopping) {
          long begun = System.nanoTime();
          perform(connection, step(acknowledged.get(), model), model);
          longestNanos.accumulate(System.nanoTime() - begun);
          acknowledged.incrementAndGet();
        }
      }
    }

    /** On a busy machine nodes suspect each other. A read then shows whether the step has run. */
    private void perform(RawClient connection, Step step, Map<String, String> model) {
      for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        List<Reply> replies = connection.callAll(step.commands().stream());
        if (replies.stream().noneMatch(Reply::isError)) {
          return;
        }
        assertThat(replies.getLast().text()).matches("(TIMEOUT|CLUSTERDOWN|TRYAGAIN) .*");
        Reply value =
            await()
                .pollInSameThread()
                .atMost(LIMIT)
                .until(() -> connection.call("GET", step.changedKey()), reply -> !reply.isError());
        if (Objects.equals(value.text(), model.get(step.changedKey()))) {
          return;
        }
      }
      throw new AssertionError(step + " fails again and again");
    }

    /**
     * The time limit applies to each step, because throughput depends on the machine. If the client
     * has failed, that is thrown when the clients are closed.
     */
    void awaitStep(int target) {
      while (!end.isDone() && acknowledged.get() < target) {
        int made = acknowledged.get();
        await(prefix + " step " + made)
            .atMost(LIMIT)
            .until(() -> end.isDone() || acknowledged.get() > made);
      }
    }

    /** Applies a step to the model, and returns its commands. */
    private Step step(int step, Map<String, String> model) {
      int session = step / STEPS_PER_SESSION;
      String anonymous = prefix + "anonymous:" + session;
      String user = prefix + "user:" + session;
      return switch (step % STEPS_PER_SESSION) {
        case 0 -> {
          model.put(anonymous, "s" + session);
          yield new Step(
              anonymous,
              List.of(
                  List.of("SET", anonymous, "s" + session, "PXAT", Long.toString(EXPIRY_MILLIS))));
        }
        case 1 -> {
          model.put(user, model.remove(anonymous));
          yield new Step(user, List.of(List.of("RENAME", anonymous, user)));
        }
        case 4 -> {
          String loggedOut = prefix + "user:" + session / 2;
          model.remove(loggedOut);
          yield new Step(loggedOut, List.of(List.of("DEL", loggedOut)));
        }
        default -> {
          add(model, prefix + "payer", -step);
          add(model, prefix + "payee", step);
          yield new Step(
              prefix + "payee",
              List.of(
                  List.of("MULTI"),
                  List.of("DECRBY", prefix + "payer", Integer.toString(step)),
                  List.of("INCRBY", prefix + "payee", Integer.toString(step)),
                  List.of("EXEC")));
        }
      };
    }

    void assertState(RawClient connection, int leastSteps, int mostSteps) {
      Map<String, String> actual = read(connection, mostSteps / STEPS_PER_SESSION);
      Map<String, String> model = new HashMap<>();
      for (int steps = 0; steps < mostSteps; steps++) {
        if (steps >= leastSteps && model.equals(actual)) {
          return;
        }
        var _ = step(steps, model);
      }
      assertThat(actual)
          .as("the keys after any of %d to %d steps", leastSteps, mostSteps)
          .isEqualTo(model);
    }

    private Map<String, String> read(RawClient connection, int lastSession) {
      List<String> sessions =
          IntStream.rangeClosed(0, lastSession)
              .boxed()
              .flatMap(i -> Stream.of(prefix + "anonymous:" + i, prefix + "user:" + i))
              .toList();
      List<String> keys =
          Stream.concat(sessions.stream(), Stream.of(prefix + "payer", prefix + "payee")).toList();
      List<Reply> values = connection.callAll(keys.stream().map(key -> List.of("GET", key)));
      Map<String, String> found = new HashMap<>();
      for (int i = 0; i < keys.size(); i++) {
        if (!values.get(i).isNull()) {
          found.put(keys.get(i), values.get(i).string());
        }
      }
      assertThat(
              connection.callAll(
                  sessions.stream()
                      .filter(found::containsKey)
                      .map(key -> List.of("PEXPIRETIME", key))))
          .allMatch(expiry -> expiry.integer() == EXPIRY_MILLIS);
      return found;
    }
  }

  private static void add(Map<String, String> model, String key, long amount) {
    model.put(key, Long.toString(Long.parseLong(model.getOrDefault(key, "0")) + amount));
  }
}
