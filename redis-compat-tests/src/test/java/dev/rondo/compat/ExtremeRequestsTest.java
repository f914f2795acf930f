package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.ExtremeCommands.Kind;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.RandomSeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Many clients send {@link ExtremeCommands} to nodes of 512 MB. No node may end or exceed its
 * memory, every request gets a reply, and a light client is served all the time.
 *
 * <p>{@code -Drondo.extremes.minutes=30} runs each test for that long, and also requires that the
 * light client never waits two seconds; add {@code -Drondo.loops=2} for the optimizing compiler.
 * {@code -Drondo.seed=42} repeats the commands of a seed, but not their timing. {@code
 * -Drondo.extremes.kinds=VALUE,BITMAP} sends only these kinds.
 */
@EnabledOnOs(OS.LINUX)
@Isolated("the light client may get no error, so another class must not starve the nodes")
class ExtremeRequestsTest {
  private static final long NODE_BYTES = 512L << 20;

  private static final int SHORT_ROUNDS = 3;
  private static final long MINUTES = Long.getLong("rondo.extremes.minutes", 0);
  private static final int CLIENTS = MINUTES == 0 ? 6 : 16;

  private final long seed = RandomSeed.get(1, MINUTES > 0);
  private final List<Kind> kinds = kinds(System.getProperty("rondo.extremes.kinds"));

  /** How often each error was seen, without its numbers. */
  private final Map<String, Integer> errors = new ConcurrentSkipListMap<>();

  /** What each client sends at the moment. */
  private final Map<Integer, List<Object>> running = new ConcurrentSkipListMap<>();

  private final AtomicLong replies = new AtomicLong();

  private static List<Kind> kinds(@Nullable String names) {
    return names == null
        ? List.of(Kind.values())
        : Arrays.stream(names.split(",")).map(Kind::valueOf).toList();
  }

  @Test
  void oneNode() throws Exception {
    RondoProcess.requirePackaged();
    try (RondoProcess node = RondoProcess.startWithMemory("512mb")) {
      run(List.of(node));
    }
  }

  @Test
  void cluster() throws Exception {
    RondoProcess.requirePackaged();
    // without a limit on the light client's wait, the machine's load must not decide the test
    String[] options =
        MINUTES > 0
            ? new String[0]
            : new String[] {"--cluster-request-timeout", RondoCluster.PATIENCE_MILLIS};
    try (RondoCluster cluster = RondoCluster.startWithMemory(3, "512mb", options)) {
      run(cluster.nodes());
    }
  }

  private void run(List<RondoProcess> nodes) throws InterruptedException, ExecutionException {
    System.out.println("-Drondo.seed=" + seed);
    SplittableRandom random = new SplittableRandom(seed);
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES);
    try (Bystander light = new Bystander(nodes.getFirst());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        int number = i;
        SplittableRandom own = random.split();
        clients.add(threads.submit(() -> send(number, own, nodes, endNanos)));
      }
      try {
        for (Future<?> client : clients) {
          client.get();
        }
      } finally {
        System.out.printf("%,d replies; %s%n", replies.get(), light);
      }
      for (RondoProcess node : nodes) {
        assertThat(node.isAlive())
            .as("%s during %s: %s", node, running, node.outputTail(3000))
            .isTrue();
      }
      nodes.forEach(
          node -> System.out.printf("%s took %d MB%n", node, node.peakResidentBytes() >> 20));
      for (RondoProcess node : nodes) {
        assertThat(node.peakResidentBytes()).as("VmHWM").isLessThan(NODE_BYTES);
        MemoryLimitsTest.awaitNoCharge(node);
      }
      assertThat(errors.keySet()).noneMatch(error -> error.contains("internal error"));
      light.assertServed();
      if (MINUTES > 0) {
        assertThat(light.takeLongestWait()).as("the longest wait").isLessThan(Bystander.LONG_WAIT);
      }
    } finally {
      errors.forEach((error, count) -> System.out.printf("%,9d %s%n", count, error));
    }
  }

  /** Each round has its own connection, which stays open during the next one, with its state. */
  private void send(int number, SplittableRandom random, List<RondoProcess> nodes, long endNanos) {
    Deque<ExtremeClient> open = new ArrayDeque<>();
    for (int round = 0;
        (round < SHORT_ROUNDS || System.nanoTime() - endNanos < 0)
            && nodes.stream().allMatch(RondoProcess::isAlive);
        round++) {
      // the first rounds cover all kinds
      Kind kind =
          kinds.get(
              round < SHORT_ROUNDS
                  ? (number + round * CLIENTS) % kinds.size()
                  : random.nextInt(kinds.size()));
      try {
        if (open.size() == 2) {
          open.remove().close();
        }
        open.add(new ExtremeClient(nodes.get(random.nextInt(nodes.size())).address()));
        ExtremeCommands commands = new ExtremeCommands(random.split(), open.getLast(), this::count);
        running.put(number, List.of(kind, commands));
        commands.run(kind);
      } catch (SocketTimeoutException e) {
        throw new AssertionError("no reply to " + running.get(number), e);
      } catch (IOException _) {
        // the node disconnects the largest slow readers when its memory is full
        errors.merge("disconnected during " + kind, 1, Integer::sum);
        if (nodes.stream().anyMatch(node -> !node.isAlive())) {
          break;
        }
      }
    }
    for (ExtremeClient client : open) {
      try {
        client.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void count(String reply) {
    replies.incrementAndGet();
    if (reply.charAt(0) == '-') {
      errors.merge(reply.replaceAll("script: .*|[0-9a-f]*[0-9][0-9a-f]*", "N"), 1, Integer::sum);
    }
  }
}
