package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.compat.support.FirstRelease;
import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the first release becomes one of this version, node by node and under load. */
@Tag("slow")
class RollingUpgradeTest {
  private static final int NODES = 3;
  private static final int FIELDS = 1000;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path backups;

  /** How often {@link #useValues} has run. */
  private int uses;

  @Test
  void noRequestFailsAndNothingIsLost() throws InterruptedException {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster =
        RondoCluster.startFrom(FirstRelease.lib(), NODES, "--backup-dir", backups.toString())) {
      createValues(cluster.node(0));
      run("backup", "--port", Integer.toString(cluster.node(0).port()), "--all-nodes");
      for (RondoProcess node : cluster.nodes()) {
        cluster.nodes().forEach(RollingUpgradeTest::offersNothingNew);
        upgradeUnderLoad(cluster, node);
        cluster.nodes().forEach(this::useValues);
      }
      cluster.nodes().forEach(RollingUpgradeTest::awaitNewCommands);
      cluster.nodes().forEach(this::awaitOwnCopies);
      overwritingKeepsTheTimeOfCreationOnAllReplicas(cluster);
    }
    oldBackupIsRestored();
  }

  private void upgradeUnderLoad(RondoCluster cluster, RondoProcess node)
      throws InterruptedException {
    List<InetSocketAddress> all = cluster.nodes().stream().map(RondoProcess::address).toList();
    SteadyLoad load =
        SteadyLoad.on(all.stream().filter(other -> !other.equals(node.address())).toList());
    try {
      load.awaitMore(500);
      node.upgrade();
      cluster.awaitAllUp();
      load.awaitMore(1000);
    } finally {
      load.stop();
    }
    load.report("upgrade of " + node.address());
    assertThat(load.failures()).isEmpty();
    Equality.await(all, load.acknowledged());
  }

  private static void createValues(RondoProcess node) {
    try (RawClient client = node.connect()) {
      Stream<String> fields = IntStream.range(0, 2 * FIELDS).mapToObj(i -> "f" + i);
      client.call(Stream.concat(Stream.of("HSET", "large"), fields).toArray(String[]::new));
      client.call("SET", "session", "ada", "EX", "3600");
    }
  }

  /** Runs the commands for which this version has newer messages or rows. */
  private void useValues(RondoProcess node) {
    uses++;
    try (RawClient client = node.connect()) {
      assertThat(client.call("GETEX", "session", "EX", "7200")).isEqualTo(Reply.bulk("ada"));
      assertThat(client.call("HINCRBY", "large", "uses", "1")).isEqualTo(number(uses));
      assertThat(client.call("SETBIT", "bits", Integer.toString(uses << 20), "1"))
          .isEqualTo(number(0));
      client.call("MULTI");
      client.call("INCR", "{t}a");
      client.call("RPUSH", "{t}b", "x");
      assertThat(client.call("EXEC").children()).containsExactly(number(uses), number(uses));
    }
  }

  private static void offersNothingNew(RondoProcess node) {
    try (RawClient client = node.connect()) {
      assertThat(client.call("INFO", "server").string()).contains("redis_version:7.2.5");
      assertThat(client.call("DELEX", "lock").string()).startsWith("ERR unknown command");
      assertThat(client.call("SET", "lock", "a", "IFNE", "b").string())
          .isEqualTo("ERR syntax error");
    }
  }

  private static void awaitNewCommands(RondoProcess node) {
    try (RawClient client = node.connect()) {
      await()
          .atMost(LIMIT)
          .until(() -> client.call("INFO", "server").string().contains("redis_version:8.4.0"));
      assertThat(client.call("SET", "lock", "a", "IFNE", "b").string()).isEqualTo("OK");
      assertThat(client.call("DELEX", "lock", "IFEQ", "a")).isEqualTo(number(1));
    }
  }

  private void awaitOwnCopies(RondoProcess node) {
    try (RawClient client = node.connect()) {
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () -> {
                assertThat(client.call("AT", "ONE", "HLEN", "large")).isEqualTo(number(FIELDS + 1));
                assertThat(client.call("AT", "ONE", "BITCOUNT", "bits")).isEqualTo(number(uses));
                assertThat(client.call("AT", "ONE", "LLEN", "{t}b")).isEqualTo(number(uses));
              });
    }
  }

  private static void overwritingKeepsTheTimeOfCreationOnAllReplicas(RondoCluster cluster) {
    try (RawClient client = cluster.node(0).connect()) {
      client.call("AT", "ALL", "SET", "new", "first");
      Reply created = field(cluster.node(0), "created");
      await()
          .until(
              () ->
                  !client.call("AT", "ALL", "SET", "new", "later").isError()
                      && !field(cluster.node(0), "changed").equals(created));
      assertThat(cluster.nodes())
          .allSatisfy(node -> assertThat(field(node, "created")).isEqualTo(created));
    }
  }

  private static Reply field(RondoProcess node, String name) {
    try (RawClient client = node.connect()) {
      List<Reply> pairs = client.call("ENTRY", "new").children();
      return pairs.get(pairs.indexOf(Reply.bulk(name)) + 1);
    }
  }

  private void oldBackupIsRestored() {
    try (RondoProcess node = RondoProcess.start();
        RawClient client = node.connect()) {
      run("restore", "--from", backups.toString(), "--to", "127.0.0.1:" + node.port());
      assertThat(client.call("GET", "session")).isEqualTo(Reply.bulk("ada"));
      assertThat(client.call("HLEN", "large")).isEqualTo(number(FIELDS));
    }
  }

  private static void run(String... words) {
    Program.Result result = RondoProcess.command(LIMIT, words);
    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  private static Reply number(int value) {
    return Reply.line(":" + value);
  }
}
