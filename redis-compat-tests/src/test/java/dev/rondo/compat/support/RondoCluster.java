package dev.rondo.compat.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Some Rondo nodes that form one cluster on the loopback interface. */
public final class RondoCluster implements AutoCloseable {
  /**
   * A {@code cluster-request-timeout} for tests that are not about timeouts: the nodes and their
   * clients share a machine that may be busy with other builds as well.
   */
  public static final String PATIENCE_MILLIS = "20000";

  private static final int BUS_OFFSET = 10_000;
  private static final Duration READY_LIMIT = Duration.ofSeconds(90);

  private final List<RondoProcess> nodes = new ArrayList<>();
  private final String seeds;
  private final List<String> options;
  private final String password;

  private static final int PORTS = 10_000;

  /** With their bus ports they stay below those that the system gives to outgoing connections. */
  private static final int FIRST_PORT = 11_000;

  /** A port is given out once, because its node may be yet to start, or about to restart. */
  private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

  private RondoCluster(String seeds, List<String> options) {
    this.seeds = seeds;
    this.options = options;
    int required = options.indexOf("--requirepass");
    this.password = required < 0 ? "" : options.get(required + 1);
  }

  /**
   * Starts nodes that name each other as seeds, and waits until all are in full service.
   *
   * @param options further options of each node
   */
  public static RondoCluster start(int nodes, String... options) {
    return startFrom(RondoProcess.libDirectory(), nodes, options);
  }

  /** As {@link #start}, with {@link #PATIENCE_MILLIS}. */
  public static RondoCluster startPatient(int nodes, String... options) {
    return start(nodes, _ -> List.of("--cluster-request-timeout", PATIENCE_MILLIS), options);
  }

  /** As {@link #start}, with the version whose jars are in {@code lib}. */
  public static RondoCluster startFrom(Path lib, int nodes, String... options) {
    return startFrom(lib, nodes, _ -> List.of(), options);
  }

  /** As {@link #start}, with further options for each node, which is counted from 0. */
  public static RondoCluster start(int nodes, IntFunction<List<String>> own, String... options) {
    return startFrom(RondoProcess.libDirectory(), nodes, own, options);
  }

  /** With both another version and options for each node. */
  public static RondoCluster startFrom(
      Path lib, int nodes, IntFunction<List<String>> own, String... options) {
    List<Integer> ports = freePorts(nodes);
    String seeds = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    RondoCluster cluster = new RondoCluster(seeds, List.of(options));
    try {
      cluster.nodes.addAll(
          RondoProcess.startAll(nodes, i -> cluster.startNode(lib, ports.get(i), own.apply(i))));
      cluster.awaitAllUp();
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  private RondoProcess startNode(Path lib, int port, List<String> own) {
    List<String> all =
        new ArrayList<>(
            List.of("--port", Integer.toString(port), "--bind", "127.0.0.1", "--seeds", seeds));
    all.addAll(options);
    all.addAll(own);
    return RondoProcess.startFrom(
        lib, List.of(), RondoProcess.jvmOptions(RondoProcess.MEMBER_HEAP), all);
  }

  /** Starts one more node, which joins by itself; it is not waited for. */
  public RondoProcess add() {
    return add(RondoProcess.libDirectory());
  }

  /** The same with the version whose jars are in {@code lib}. */
  public RondoProcess add(Path lib) {
    RondoProcess node = startNode(lib, freePorts(1).getFirst(), List.of());
    nodes.add(node);
    return node;
  }

  /** Ports that are free, and whose bus ports are. */
  public static List<Integer> freePorts(int count) {
    RandomGenerator random = new SplittableRandom();
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      int port = random.nextInt(FIRST_PORT, FIRST_PORT + PORTS);
      if (reserve(port)) {
        ports.add(port);
      }
    }
    return ports;
  }

  /** The first of {@code count} consecutive ports that are free, as in {@link #freePorts}. */
  public static int freePortRange(int count) {
    while (true) {
      int first = freePorts(1).getFirst();
      if (IntStream.range(first + 1, first + count).allMatch(RondoCluster::reserve)) {
        return first;
      }
    }
  }

  private static boolean reserve(int port) {
    return GIVEN.add(port) && isFree(port) && isFree(port + BUS_OFFSET);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  /** Ends a node permanently, with all that it has; the ones after it are counted from one less. */
  public void remove(int i) {
    nodes.remove(i).close();
  }

  /** The nodes, by their numbers. */
  public List<RondoProcess> nodes() {
    return List.copyOf(nodes);
  }

  /** One of the nodes. */
  public RondoProcess node(int i) {
    return nodes.get(i);
  }

  /** Waits until every node sees every other in full service. */
  public void awaitAllUp() {
    for (RondoProcess node : nodes) {
      Awaitility.await(node + " sees all nodes up")
          .atMost(READY_LIMIT)
          .pollInterval(Duration.ofMillis(100))
          .until(() -> upNodes(node.address(), password) == nodes.size());
    }
  }

  /** How many members a node believes to be live and in full service. */
  public static long upNodes(RondoProcess node) {
    return upNodes(node.address());
  }

  /** How many members the node at an address believes to be live and in full service. */
  public static long upNodes(InetSocketAddress node) {
    return upNodes(node, "");
  }

  private static long upNodes(InetSocketAddress node, String password) {
    try (RawClient client = RawClient.connect(node)) {
      if (!password.isEmpty()) {
        client.call("AUTH", password);
      }
      return client.call("CLUSTER", "MEMBERS").children().stream()
          .filter(member -> has(member, "state", "up") && has(member, "status", "live"))
          .count();
    } catch (UncheckedIOException _) {
      return 0;
    }
  }

  private static boolean has(Reply member, String field, String value) {
    List<Reply> pairs = member.children();
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      if (field.equals(pairs.get(i).text())) {
        return value.equals(pairs.get(i + 1).text());
      }
    }
    return false;
  }

  /** Sends a signal, such as STOP or CONT, to a node. */
  public void signal(int i, String signal) {
    try {
      Process kill =
          new ProcessBuilder("sh", "-c", "kill -" + signal + " " + nodes.get(i).pid()).start();
      if (kill.waitFor() != 0) {
        throw new IllegalStateException("kill -" + signal + " failed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public void close() {
    RondoProcess.closeAll(nodes);
  }
}
