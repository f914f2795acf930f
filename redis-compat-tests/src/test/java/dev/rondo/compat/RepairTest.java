package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Rows that were altered behind a replica's back, while it was down, are found and repaired by one
 * {@code rondo repair}. The system property {@value #KEYS_PROPERTY} says how many are altered.
 */
class RepairTest {
  static final String KEYS_PROPERTY = "rondo.repair.keys";

  private static final int ALTERED = Integer.getInteger(KEYS_PROPERTY, Effort.of(30, 200));
  private static final int KEYS = 10 * ALTERED;
  private static final int VALUE_BYTES = 500;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @Test
  void findsAllThatWasAlteredAndMovesLittleElse() throws URISyntaxException {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster = RondoCluster.startPatient(3)) {
      fill(cluster.node(0));
      cluster.nodes().forEach(node -> assertThat(wrong(node)).isZero());
      RondoProcess victim = cluster.node(2);
      victim.stop();
      alter(victim.dataDirectory());
      victim.restart();
      cluster.awaitAllUp();
      long bytesBefore = figure(cluster, "bytes");
      repair(cluster.node(0));
      assertThat(figure(cluster, "differences")).isGreaterThanOrEqualTo(ALTERED);
      assertThat(figure(cluster, "incomplete-slots")).isZero();
      assertThat(figure(cluster, "bytes") - bytesBefore).isLessThan(100L * ALTERED * VALUE_BYTES);
      for (RondoProcess node : cluster.nodes()) {
        assertThat(wrong(node)).as("%s", node).isZero();
      }
      long mended = figure(cluster, "differences");
      repair(cluster.node(1));
      assertThat(figure(cluster, "differences")).isEqualTo(mended);
    }
  }

  private static String value(int i) {
    return (i + "-").repeat(VALUE_BYTES).substring(0, VALUE_BYTES);
  }

  private static void fill(RondoProcess node) {
    try (RawClient client = RawClient.connect(node.address(), LIMIT)) {
      assertThat(
              client.callAll(
                  IntStream.range(0, KEYS)
                      .mapToObj(i -> List.of("AT", "ALL", "SET", "k" + i, value(i)))))
          .containsOnly(Reply.line("+OK"));
    }
  }

  /** How many of the keys this node's own copies say something else about. */
  private static int wrong(RondoProcess node) {
    int wrong = 0;
    try (RawClient client = RawClient.connect(node.address(), LIMIT)) {
      List<Reply> replies =
          client.callAll(
              IntStream.range(0, KEYS).mapToObj(i -> List.of("AT", "ONE", "GET", "k" + i)));
      for (int i = 0; i < KEYS; i++) {
        wrong += replies.get(i).equals(Reply.bulk(value(i))) ? 0 : 1;
      }
    }
    return wrong;
  }

  private static void alter(Path dataDirectory) throws URISyntaxException {
    URL source = Objects.requireNonNull(RepairTest.class.getResource("AlterRows.java"));
    Program.Result result =
        java(
            Path.of(source.toURI()).toString(),
            dataDirectory.toString(),
            Integer.toString(ALTERED));
    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  /** A node that is suspected for a moment leaves a pass incomplete, which says so. */
  private static void repair(RondoProcess node) {
    Awaitility.await("a complete pass")
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> isRepaired(node));
  }

  private static boolean isRepaired(RondoProcess node) {
    Program.Result result =
        RondoProcess.command(LIMIT, "repair", "--wait", "--port", Integer.toString(node.port()));
    assertThat(result.output()).contains("slots-done", "differences");
    return result.exitCode() == 0;
  }

  private static Program.Result java(String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> line = new ArrayList<>(List.of(java, "-cp", libraries()));
    line.addAll(RondoProcess.jvmOptions("256m"));
    line.addAll(List.of(arguments));
    return Program.run(LIMIT, "", line);
  }

  private static String libraries() {
    return RondoProcess.libDirectory().resolve("*").toString();
  }

  private static long figure(RondoCluster cluster, String name) {
    return cluster.nodes().stream().mapToLong(node -> figure(node, name)).sum();
  }

  private static long figure(RondoProcess node, String name) {
    try (RawClient client = RawClient.connect(node.address(), LIMIT)) {
      List<Reply> pairs = client.call("CLUSTER", "REPAIR").children();
      for (int i = 0; i + 1 < pairs.size(); i += 2) {
        if (name.equals(pairs.get(i).text())) {
          return Long.parseLong(pairs.get(i + 1).text());
        }
      }
    }
    throw new AssertionError("CLUSTER REPAIR does not tell " + name);
  }
}
