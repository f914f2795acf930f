package dev.rondo.junit;

import static java.util.stream.Collectors.joining;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.junit.process.Members;
import dev.rondo.junit.process.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a node or a cluster of Rondo for tests, in processes of their own and on free ports.
 *
 * {@snippet :
 * @RegisterExtension static final RondoExtension RONDO = RondoExtension.cluster();
 * }
 *
 * <p>In a static field, the tests of a class share the nodes and their data, and each test begins
 * with all nodes up. In an instance field, each test gets new nodes. Without JUnit, such as in a
 * Spring bean, the nodes run from their first use until {@link #close}. No process or file outlasts
 * the JVM, even if that is killed.
 */
public final class RondoExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {

  /** The address on which the nodes listen. */
  public static final String HOST = "127.0.0.1";

  /** The name for which Sentinel clients ask. */
  public static final String MASTER = "mymaster";

  private static final int START_ATTEMPTS = 3;
  private static final int LOG_LINES = 20;

  private final int size;

  @GuardedBy("this")
  private final Map<String, IntFunction<String>> settings = new HashMap<>();

  @GuardedBy("this")
  private final List<RondoNode> nodes = new ArrayList<>();

  /** The class or test with which the nodes end. */
  @GuardedBy("this")
  private @Nullable String owner;

  private RondoExtension(int size) {
    this.size = size;
  }

  /** Returns an extension with a single node. */
  public static RondoExtension node() {
    return cluster(1);
  }

  /** Returns an extension with three nodes, which tolerate the failure of one. */
  public static RondoExtension cluster() {
    return cluster(3);
  }

  /** Returns an extension that starts {@code size} nodes. */
  public static RondoExtension cluster(int size) {
    if (size < 1) {
      throw new IllegalArgumentException("a cluster needs a node");
    }
    RondoExtension rondo =
        new RondoExtension(size).with("node-memory", "512mb").with("min-free-disk", "4mb");
    return size == 1
        ? rondo
        : rondo
            .with("cluster-secret", UUID.randomUUID().toString())
            .with("warm-up-time", "0") // it would take most of the time of a restart
            .with("slow-node-delay", "0"); // the load of the machine decides no test
  }

  /** Gives all nodes a setting of Rondo, such as {@code requirepass}. */
  public RondoExtension with(String setting, String value) {
    return with(setting, _ -> value);
  }

  /** Gives each node, counted from 0, its own value of a setting. */
  public synchronized RondoExtension with(String setting, IntFunction<String> value) {
    if (!nodes.isEmpty()) {
      throw new IllegalStateException("the nodes have started; use CONFIG SET");
    }
    settings.put(setting, value);
    return this;
  }

  /** Returns the nodes. Starts them if necessary, as do all methods that need them. */
  public synchronized List<RondoNode> nodes() {
    for (int attempt = 1; nodes.isEmpty(); attempt++) {
      try {
        start();
      } catch (RuntimeException e) {
        close();
        // another process may take a port between the search and the start
        if (attempt == START_ATTEMPTS || !String.valueOf(e.getMessage()).contains(" in use")) {
          throw e;
        }
      }
    }
    return List.copyOf(nodes);
  }

  /** Returns the client port of the first node. */
  public int port() {
    return nodes().getFirst().port();
  }

  /** Returns the Sentinels as {@code host:port,host:port,...}, as Spring and Lettuce want them. */
  public String sentinels() {
    return nodes().stream().map(node -> HOST + ":" + node.sentinelPort()).collect(joining(","));
  }

  /**
   * Returns the node with a client port. {@code INFO server} tells a client its {@code tcp_port}.
   */
  public RondoNode nodeAt(int port) {
    return nodes().stream()
        .filter(node -> node.port() == port)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no node has the port " + port));
  }

  /**
   * Resumes and restarts nodes as necessary, and waits until each sees all in full service. It logs
   * in as the user {@code default}, with the setting {@code requirepass}.
   */
  public synchronized void awaitAllUp() {
    // all at once: otherwise the first nodes may bootstrap a ring that the others have to join
    CompletableFuture<?>[] starts =
        nodes().stream()
            .map(node -> CompletableFuture.runAsync(node::revive, Thread::startVirtualThread))
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(starts).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    if (size > 1) {
      Members.awaitAllUp(
          nodes.stream()
              .map(node -> new InetSocketAddress(InetAddress.ofLiteral(HOST), node.port()))
              .toList(),
          settings.getOrDefault("requirepass", _ -> "").apply(0));
    }
  }

  @GuardedBy("this")
  private void start() {
    int first = Ports.range(2 * size); // a client port and a Sentinel port for each node
    String seeds =
        IntStream.range(0, size).mapToObj(i -> HOST + ":" + (first + 2 * i)).collect(joining(","));
    for (int i = 0; i < size; i++) {
      List<String> options = new ArrayList<>(size == 1 ? List.of() : List.of("--seeds", seeds));
      for (Map.Entry<String, IntFunction<String>> setting : settings.entrySet()) {
        options.addAll(List.of("--" + setting.getKey(), setting.getValue().apply(i)));
      }
      try {
        nodes.add(new RondoNode(first + 2 * i, options));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    awaitAllUp();
  }

  /** Kills the nodes, and deletes their data. */
  @Override
  public synchronized void close() {
    nodes.forEach(RondoNode::discard);
    nodes.clear();
    owner = null;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    awaitAllUp();
    if (owner == null) {
      owner = context.getUniqueId();
    }
  }

  /** Prints the end of each log after a failed test, because the logs are about to be deleted. */
  @Override
  public synchronized void afterEach(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      for (RondoNode node : nodes) {
        List<String> log = node.log().lines().toList();
        List<String> end = log.subList(Math.max(0, log.size() - LOG_LINES), log.size());
        System.err.println(
            "The log of Rondo at " + node + " ends with:\n" + String.join("\n", end));
      }
    }
    afterAll(context);
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (context.getUniqueId().equals(owner)) {
      close();
    }
  }
}
