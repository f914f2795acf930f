package dev.rondo.compat.faults;

import static dev.rondo.compat.faults.Drill.check;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Machines on which containers run: each has, beside its own address, that of a bridge, the same on
 * all. Nodes that are bound to every address must announce the right one, and with the wrong one
 * they must not say that all is well. Nodes also find each other by one name for all, with loopback
 * first in {@code bind}.
 */
final class AddressDrill implements AutoCloseable {
  private static final int NODES = Effort.of(2, 3);
  private static final int PORT = 7001;

  /** Before the machines' own addresses in any order. */
  private static final String BRIDGE = "10.0.0.1";

  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final Namespaces namespaces;
  private final List<RondoProcess> nodes = new ArrayList<>();

  static void run(Namespaces namespaces) {
    try (AddressDrill drill = new AddressDrill(namespaces)) {
      drill.addBridges();
      drill.start("--cluster-announce-ip", BRIDGE);
      drill.noneIsWell();
      drill.stop();
      drill.start();
      drill.allAreOne();
      drill.stop();
      drill.startByOneName();
      drill.allAreOne();
    }
  }

  private AddressDrill(Namespaces namespaces) {
    this.namespaces = namespaces;
  }

  private void addBridges() {
    for (int i = 0; i < NODES; i++) {
      namespaces.runIn(i, "ip", "link", "add", "containers", "type", "bridge");
      namespaces.runIn(i, "ip", "addr", "add", BRIDGE + "/24", "dev", "containers");
      namespaces.runIn(i, "ip", "link", "set", "containers", "up");
    }
  }

  private void start(String... options) {
    nodes.addAll(RondoProcess.startAll(NODES, i -> startNode(i, List.of(), options)));
  }

  /** As with the system's resolver, each machine gets its own address first. */
  private void startByOneName() {
    nodes.addAll(
        RondoProcess.startAll(
            NODES,
            i ->
                startNode(
                    i,
                    List.of("-Djdk.net.hosts.file=" + hostsFile(i)),
                    "--seeds",
                    "nodes.test:" + PORT,
                    "--cluster-bootstrap-quorum",
                    "yes",
                    "--bind",
                    "127.0.0.1 " + Namespaces.clientHost(i) + " " + Namespaces.busHost(i))));
  }

  private static Path hostsFile(int first) {
    try {
      return Files.write(
          Path.of("target", "hosts" + first).toAbsolutePath(),
          IntStream.range(first, first + NODES)
              .mapToObj(i -> Namespaces.busHost(i % NODES) + " nodes.test")
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RondoProcess startNode(int i, List<String> properties, String... options) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--port",
                Integer.toString(PORT),
                "--bind",
                "0.0.0.0",
                "--protected-mode",
                "no",
                "--seeds",
                Namespaces.seeds(NODES, PORT)));
    all.addAll(List.of(options));
    List<String> jvm = new ArrayList<>(RondoProcess.jvmOptions("256m"));
    jvm.addAll(properties);
    return RondoProcess.startIn(namespaces.prefix(i), jvm, all.toArray(String[]::new));
  }

  /** The first one may have founded a ring before the others answered. */
  private void noneIsWell() {
    int founded = 0;
    for (int i = 0; i < NODES; i++) {
      RondoProcess node = nodes.get(i);
      Awaitility.await(node + " names a seed that cannot reach it")
          .atMost(LIMIT)
          .until(() -> node.outputTail(1 << 20).contains("answers, but is not a member"));
      founded += info(i).contains("cluster_state:ok") ? 1 : 0;
    }
    check("%d clusters of one were founded".formatted(founded), founded <= 1);
  }

  private void allAreOne() {
    for (int i = 0; i < NODES; i++) {
      int node = i;
      Awaitility.await("node " + i + " sees all")
          .atMost(LIMIT)
          .until(() -> RondoCluster.upNodes(address(node)) == NODES);
      check("all is well", info(i).contains("cluster_state:ok"));
    }
  }

  private static InetSocketAddress address(int i) {
    return new InetSocketAddress(Namespaces.clientHost(i), PORT);
  }

  private static String info(int i) {
    try (RawClient client = RawClient.connect(address(i))) {
      return client.call("CLUSTER", "INFO").string();
    }
  }

  private void stop() {
    RondoProcess.closeAll(nodes);
    nodes.clear();
  }

  @Override
  public void close() {
    stop();
    for (int i = 0; i < NODES; i++) {
      namespaces.runIn(i, "ip", "link", "del", "containers");
    }
  }
}
