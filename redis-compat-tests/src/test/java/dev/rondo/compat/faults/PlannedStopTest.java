package dev.rondo.compat.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.ReusedCluster;
import dev.rondo.compat.support.ReusesCluster;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.compat.support.ThinkTime;
import dev.rondo.storage.Effort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A graceful shutdown and a start fail no request: closed connections are their only trace. */
@ReusesCluster
class PlannedStopTest {
  private static final int CLIENTS_A_NODE = Effort.of(2, 4);
  private static final int STOPPED = 2;
  private static final int UNREAD_BYTES = 32_000;
  private static final Duration RECONNECT_PAUSE = Duration.ofMillis(20);

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration USUAL_STOP = Duration.ofSeconds(4);

  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;

  /** Without pauses, the clients would take the processors from the node that starts. */
  private volatile boolean thinks;

  @Test
  void everyIncrementIsAnsweredAndCountsOnce() throws InterruptedException {
    RondoCluster cluster = ReusedCluster.take();
    List<Counter> counters = new ArrayList<>();
    for (int node = 0; node < cluster.nodes().size(); node++) {
      for (int i = 0; i < CLIENTS_A_NODE; i++) {
        counters.add(
            new Counter(cluster.node(node).address(), node == STOPPED, "c" + counters.size()));
      }
    }
    List<Thread> threads = counters.stream().map(Thread::new).toList();
    threads.forEach(Thread::start);
    try {
      awaitProgress(counters);
      cluster.node(STOPPED).terminate();
      thinks = true;
      cluster.node(STOPPED).restart();
      cluster.awaitAllUp();
      thinks = false;
      awaitProgress(counters);
    } finally {
      isOver = true;
      for (Thread thread : threads) {
        thread.join();
      }
    }

    assertThat(failures).isEmpty();
  }

  @Test
  void waitingClientsAreDisconnectedAndTakeNothing() {
    RondoCluster cluster = ReusedCluster.take();
    RondoProcess node = cluster.node(STOPPED);
    try (RawClient worker = node.connect();
        RawClient other = cluster.node(1).connect()) {
      worker.send("BLPOP", "jobs", "0");
      Awaitility.await()
          .until(() ->
              ChangingRing.call(node, "INFO", "clients").string().contains("blocked_clients:1"));

      node.shutDown();

      assertThat(worker.readToEnd()).isEmpty();
      assertThat(node.outputTail(2_000)).doesNotContain("before their last replies");
      assertThat(other.call("RPUSH", "jobs", "a")).isEqualTo(Reply.line(":1"));
    }
  }

  /** MIGRATE stands for a slow request, because the test decides when it ends. */
  @Test
  void stopWaitsAsLongAsARequestMayTake() throws IOException {
    try (RondoProcess node = RondoProcess.start("--cluster-request-timeout", "60000");
        ServerSocket target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RawClient client = RawClient.connect(node.address(), LIMIT)) {
      client.call("SET", "k", "v");
      client.send("MIGRATE", "127.0.0.1", "" + target.getLocalPort(), "k", "0", "60000");
      target.setSoTimeout((int) LIMIT.toMillis());
      try (Socket migration = target.accept()) {
        client.send("PING"); // it waits, so the node reads no further
        CompletableFuture<Void> stop =
            CompletableFuture.runAsync(node::terminate, Thread::startVirtualThread);
        assertThat(stop).failsWithin(USUAL_STOP).withThrowableOfType(TimeoutException.class);
        client.send("GET", "x".repeat(UNREAD_BYTES)); // unread input must not reset the connection
        migration.getOutputStream().write("+OK\r\n+OK\r\n".getBytes(US_ASCII));

        assertThat(client.readToEnd()).isEqualTo("+OK\r\n");
        assertThat(stop).succeedsWithin(LIMIT);
        assertThat(node.outputTail(2_000)).doesNotContain("before their last replies");
      }
    }
  }

  private void awaitProgress(List<Counter> counters) {
    for (Counter counter : counters) {
      long wanted = counter.acknowledged + 20;
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> counter.acknowledged >= wanted || !failures.isEmpty());
    }
  }

  /** Increments some keys in turn, and connects again if its node stops. */
  private final class Counter implements Runnable {
    private final InetSocketAddress node;
    private final boolean mayBeDisconnected;
    private final String prefix;
    private final long[] values = new long[16];
    private volatile long acknowledged;

    Counter(InetSocketAddress node, boolean mayBeDisconnected, String prefix) {
      this.node = node;
      this.mayBeDisconnected = mayBeDisconnected;
      this.prefix = prefix;
    }

    @Override
    public void run() {
      while (!isOver && failures.isEmpty()) {
        try (RawClient client = RawClient.connect(node, LIMIT)) {
          count(client);
        } catch (UncheckedIOException e) {
          // after a timeout, the request may still run
          if (!mayBeDisconnected || e.getCause() instanceof SocketTimeoutException) {
            failures.add(node + ": " + e);
          }
          LockSupport.parkNanos(RECONNECT_PAUSE.toNanos());
        }
      }
    }

    /** A request without a reply was not run, so it must not count either. */
    private void count(RawClient client) {
      for (long i = acknowledged; !isOver && failures.isEmpty(); acknowledged = ++i) {
        if (thinks) {
          ThinkTime.pass();
        }
        int key = (int) (i % values.length);
        Reply reply = client.call("INCR", prefix + ":" + key);
        if (!reply.equals(Reply.line(":" + ++values[key]))) {
          failures.add("%s instead of %d from %s".formatted(reply, values[key], node));
        }
      }
    }
  }
}
