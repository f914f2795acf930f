package dev.rondo.server.admin.warmup;

import dev.rondo.cluster.lifecycle.WarmUp;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.StorageSettings;
import dev.rondo.server.redis.client.ServerAddress;
import dev.rondo.server.support.process.Resources;
import dev.rondo.server.support.process.Threads;
import dev.rondo.storage.files.Directories;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms this process up: it runs a {@link SessionLoad} on a scratch cluster of two nodes. These run
 * the same code as the real node, but share no data, statistics or clients with it. They listen on
 * the loopback address, behind a random password.
 *
 * <p>Without it, all requests for the node's slots would wait at once while Java loads and compiles
 * the code. The cost: a restart takes some seconds longer until the node is {@code up}. The
 * optimizing compiler finishes only under real load.
 */
public final class Rehearsal implements WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);

  /** In the node's data directory. */
  static final String DIRECTORY = "warm-up";

  private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();
  private static final int NODES = 2;
  private static final int PASSWORD_BYTES = 16;
  private static final int TIMEOUT_MILLIS = 10_000;

  /** A smaller heap has no room for further nodes. */
  private static final long MIN_NODE_BYTES = 768L << 20;

  /** Starts a scratch node, and returns what stops it. */
  public interface Starter {
    Runnable start(Config config) throws IOException;
  }

  private final Starter starter;
  private final Path directory;
  private final long nanos;
  private final long minFreeDiskBytes;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "rondo-warm-up"));
  private volatile boolean isOver;
  private volatile boolean isCancelled;

  Rehearsal(Starter starter, Path directory, long nanos, long minFreeDiskBytes) {
    this.starter = starter;
    this.minFreeDiskBytes = minFreeDiskBytes;
    this.directory = directory;
    this.nanos = nanos;
  }

  /** The warm-up that a node's settings ask for. */
  public static WarmUp of(Config config, MemoryPlan memory, Resources resources, Starter starter)
      throws IOException {
    Path directory = config.get(StorageSettings.DIR).toAbsolutePath().resolve(DIRECTORY);
    Directories.delete(directory); // left by a crash
    int seconds = config.get(ClusterSettings.WARM_UP_TIME);
    return seconds == 0 || memory.nodeBytes() < MIN_NODE_BYTES
        ? WarmUp.NONE
        : resources.add(
            new Rehearsal(
                starter,
                directory,
                TimeUnit.SECONDS.toNanos(seconds),
                config.get(StorageSettings.MIN_FREE_DISK)),
            Rehearsal::cancel);
  }

  @Override
  public synchronized boolean isOver() {
    if (!isCancelled && !thread.isShutdown()) {
      thread.execute(this::run);
      thread.shutdown();
    }
    return isOver;
  }

  @Override
  public synchronized void abandon() {
    isCancelled = true;
  }

  /** Ends it early, and waits until the scratch nodes have stopped. */
  void cancel() {
    abandon();
    Threads.await(thread);
  }

  private void run() {
    LOG.info("warming up on scratch data, while the other nodes serve");
    try {
      long requests = MutedLog.during(this::rehearse);
      LOG.info("warmed up with {} requests", requests);
    } catch (IOException | RuntimeException e) {
      LOG.warn("the warm-up failed, so this node is slow at first: {}", e.toString());
    } finally {
      isOver = true;
    }
  }

  /** Returns how many requests have succeeded. */
  long rehearse() throws IOException {
    byte[] secret = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(secret);
    String password = HexFormat.of().formatHex(secret);
    int[] ports = freePorts(2 * NODES);
    try (Resources nodes = new Resources()) {
      for (int node = 0; node < NODES; node++) {
        nodes.add(starter.start(config(node, ports, password)), Runnable::run);
      }
      return new SessionLoad(new ServerAddress(HOST, ports[0], "", password, null, TIMEOUT_MILLIS))
          .run(nanos, () -> isCancelled);
    } finally {
      Directories.delete(directory);
    }
  }

  /**
   * @param ports those for clients, and then those for nodes
   */
  private Config config(int node, int[] ports, String password) {
    String seeds =
        IntStream.range(0, NODES)
            .mapToObj(each -> new NodeAddress(HOST, ports[each]) + "@" + ports[NODES + each])
            .collect(Collectors.joining(","));
    return ConfigSources.ofFlags(
            "--dir",
            directory.resolve(Integer.toString(node)).toString(),
            "--bind",
            HOST,
            "--port",
            Integer.toString(ports[node]),
            "--cluster-port",
            Integer.toString(ports[NODES + node]),
            "--seeds",
            seeds,
            "--requirepass",
            password,
            "--cluster-secret",
            password,
            "--cluster-replicas",
            Integer.toString(NODES),
            "--node-memory",
            Long.toString(MemoryPlan.MIN_NODE_BYTES),
            "--min-free-disk",
            Long.toString(minFreeDiskBytes),
            "--io-threads",
            "1",
            "--appendfsync",
            "no")
        .resolve();
  }

  private static int[] freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }
}
