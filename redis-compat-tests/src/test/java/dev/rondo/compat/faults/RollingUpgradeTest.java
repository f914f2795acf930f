package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.compat.support.Program;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Release;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters of earlier versions become clusters of this one. */
class RollingUpgradeTest {
  private static final int NODES = 3;
  private static final int FIELDS = 1000;
  private static final int HEAVY_FIELDS = 3000;
  private static final int FIELDS_AT_ONCE = 100;
  private static final String REFUSAL =
      "Upgrade all nodes to release 6e2e7f4b first, or stop the whole cluster";
  private static final String COMPLETE = "the upgrade is complete: the ring has the lease name ";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /**
   * The previous release has this fault among its own nodes, too: if a claimed key's coordinator
   * changes, it sends the write to the new one, while the claim keeps the lease at the old one. The
   * error names the lease, or the node that waited for it.
   */
  private static final String OLD_FAULT =
      ".*(was not granted in time|may be half done: node \\w+ did not answer).*";

  /**
   * These run on the coordinator of their source, so an upgraded node may pass on an old one's
   * error.
   */
  private static final String FORWARDED = "\\d+ ms (RENAME|COPY|LMOVE|SMOVE) .*";

  @TempDir Path backups;

  /** How often {@link #useValues} has run. */
  private int uses;

  @Test
  void thePreviousReleaseIsUpgradedNodeByNodeUnderLoad() throws InterruptedException {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster =
        RondoCluster.startFrom(
            Release.PREVIOUS.lib(),
            NODES,
            "--warm-up-time",
            Integer.toString(Effort.of(0, 4)),
            "--backup-dir",
            backups.toString())) {
      createValues(cluster.node(0));
      run("backup", "--port", Integer.toString(cluster.node(0).port()), "--all-nodes");
      for (RondoProcess node : cluster.nodes()) {
        assertThat(cluster.nodes()).noneMatch(each -> hasLogged(each, COMPLETE));
        if (node.equals(cluster.node(NODES - 1))) {
          anOldNodeThatIsDownHoldsMarksBack(cluster, node);
        }
        upgradeUnderLoad(cluster, node);
        cluster.nodes().forEach(this::useValues);
        (Effort.IS_FULL ? cluster.nodes() : List.of(node))
            .forEach(RollingUpgradeTest::moveLargeValues);
        cluster.nodes().forEach(each -> reachAllNodes(cluster, each));
      }
      cluster.nodes().forEach(this::awaitOwnCopies);
      for (int i = 0; i < NODES; i++) {
        assertThat(countInTwoSlots(cluster.node(i)).children())
            .containsExactly(number(i + 1), number(i + 1));
      }
      overwritingKeepsTheTimeOfCreationOnAllReplicas(cluster);
      assertThat(cluster.nodes()).noneMatch(each -> hasLogged(each, "refused node"));
      aNewNodeOfThePreviousReleaseIsRefused(cluster);
    }
    oldBackupIsRestored();
  }

  @Test
  @Tag("slow")
  void aClusterOfTheFirstReleaseIsStoppedAndStartedOnThisVersion() {
    RondoProcess.requirePackaged();
    try (RondoCluster cluster =
        RondoCluster.startFrom(Release.FIRST.lib(), NODES, "--backup-dir", backups.toString())) {
      createValues(cluster.node(0));
      run("backup", "--port", Integer.toString(cluster.node(0).port()), "--all-nodes");
      cluster.nodes().forEach(this::useValues);
      cluster.nodes().forEach(RondoProcess::terminate);
      cluster.nodes().forEach(RondoProcess::upgrade);
      cluster.awaitAllUp();
      cluster.nodes().forEach(this::useValues);
      cluster.nodes().forEach(RollingUpgradeTest::moveLargeValues);
      awaitCompleteUpgrade(cluster);
      cluster.nodes().forEach(this::awaitOwnCopies);
      overwritingKeepsTheTimeOfCreationOnAllReplicas(cluster);
      assertThat(cluster.nodes()).noneMatch(each -> hasLogged(each, "refused node"));
    }
    oldBackupIsRestored();
  }

  @Test
  @Tag("slow")
  void aNodeOfTheFirstReleaseIsRefusedUntilItRunsThePreviousOne() {
    RondoProcess.requirePackaged();
    Path previous = Release.PREVIOUS.lib();
    try (RondoCluster cluster = RondoCluster.startFrom(Release.FIRST.lib(), NODES)) {
      createValues(cluster.node(0));
      cluster.nodes().forEach(RondoProcess::terminate);
      List<RondoProcess> upgraded = cluster.nodes().subList(1, NODES);
      upgraded.forEach(RondoProcess::upgrade);
      RondoProcess old = cluster.node(0);
      old.restart();
      for (RondoProcess node : upgraded) {
        await()
            .atMost(LIMIT)
            .until(() -> hasLogged(node, REFUSAL) && RondoCluster.upNodes(node) == 2);
      }
      upgraded.forEach(this::useValues);
      try (RawClient client = old.connect()) {
        await()
            .atMost(LIMIT)
            .until(() -> client.call("GET", "session").string().startsWith("CLUSTERDOWN"));
      }

      old.upgradeTo(previous);
      cluster.awaitAllUp();
      useValues(old);
      cluster.nodes().forEach(this::awaitOwnCopies);
    }
  }

  private static void awaitVerdict(RondoProcess node, boolean hasOlderNodes) {
    try (RawClient client = node.connect()) {
      await()
          .atMost(LIMIT)
          .until(
              () -> client.call("DOCTOR", "VERDICT").text(),
              verdict ->
                  verdict.contains("\"safe\":true")
                      && verdict.contains("older-version") == hasOlderNodes);
    }
  }

  private static boolean hasLogged(RondoProcess node, String text) {
    return node.outputTail(1 << 20).contains(text);
  }

  private static void awaitCompleteUpgrade(RondoCluster cluster) {
    for (RondoProcess node : cluster.nodes()) {
      await().atMost(LIMIT).until(() -> hasLogged(node, COMPLETE));
      awaitVerdict(node, false);
    }
  }

  /** It could come back with its version, which does not know marks. */
  private void anOldNodeThatIsDownHoldsMarksBack(RondoCluster cluster, RondoProcess old) {
    old.terminate();
    for (RondoProcess node : cluster.nodes().subList(0, NODES - 1)) {
      await().atMost(LIMIT).until(() -> RondoCluster.upNodes(node) == NODES - 1);
      useValues(node);
      moveLargeValues(node);
      assertThat(countInTwoSlots(node).encode()).contains("CROSSSLOT");
    }
    old.restart();
    cluster.awaitAllUp();
    useValues(old);
  }

  private static Reply countInTwoSlots(RondoProcess node) {
    try (RawClient client = node.connect()) {
      return client.call(
          "EVAL",
          "return {redis.call('incr', KEYS[1]), redis.call('incr', KEYS[2])}",
          "2",
          "a",
          "b");
    }
  }

  private static void aNewNodeOfThePreviousReleaseIsRefused(RondoCluster cluster) {
    cluster.add(Release.PREVIOUS.lib());
    String refusal = "The upgrade of this cluster is complete: start that node with this version";
    await()
        .atMost(LIMIT)
        .until(() -> cluster.nodes().stream().anyMatch(node -> hasLogged(node, refusal)));
    assertThat(RondoCluster.upNodes(cluster.node(0))).isEqualTo(NODES);
  }

  /** The clients use the other nodes. After the last node they go on until the ring is named. */
  private void upgradeUnderLoad(RondoCluster cluster, RondoProcess node)
      throws InterruptedException {
    List<InetSocketAddress> all = cluster.nodes().stream().map(RondoProcess::address).toList();
    List<InetSocketAddress> others =
        all.stream().filter(other -> !other.equals(node.address())).toList();
    Workload history = new RecordedClients(others, node.port() + ":");
    history.start(new SplittableRandom());
    SteadyLoad load = SteadyLoad.on(others);
    others.forEach(load::addMover);
    try {
      load.awaitMore(Effort.of(60, 500));
      node.upgrade();
      cluster.awaitAllUp();
      load.addMover(node.address());
      if (node.equals(cluster.node(NODES - 1))) {
        awaitCompleteUpgrade(cluster);
      } else {
        awaitVerdict(node, true);
      }
      load.awaitMore(Effort.of(100, 3000));
      await().atMost(LIMIT).until(history::hasDoneEnough);
    } finally {
      load.stop();
      history.stop();
    }
    load.report("upgrade of " + node.address() + " (" + history + ")");
    assertThat(load.failures()).isEmpty();
    int upgraded = cluster.nodes().indexOf(node) + 1;
    assertThat(all).flatMap(load::timeouts).allMatch(timeout -> timeout.matches(OLD_FAULT));
    assertThat(all.subList(0, upgraded))
        .flatMap(load::timeouts)
        .allMatch(timeout -> timeout.matches(FORWARDED));
    assertThat(history.errors()).isEmpty();
    assertThat(history.violations()).isEmpty();
    Equality.await(all, load.acknowledged());
  }

  private static void createValues(RondoProcess node) {
    try (RawClient client = node.connect()) {
      Stream<String> fields = IntStream.range(0, 2 * FIELDS).mapToObj(i -> "f" + i);
      client.call(Stream.concat(Stream.of("HSET", "large"), fields).toArray(String[]::new));
      client.call("SET", "session", "ada", "EX", "3600");
      for (int first = 0; first < HEAVY_FIELDS; first += FIELDS_AT_ONCE) {
        Stream<String> pairs =
            IntStream.range(first, first + FIELDS_AT_ONCE)
                .boxed()
                .flatMap(i -> Stream.of("f" + i, "x".repeat(1000)));
        client.call(Stream.concat(Stream.of("HSET", "heavy"), pairs).toArray(String[]::new));
      }
    }
  }

  /** Changes the values of {@link #createValues} and others, and checks what they were. */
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

  /** A collection of this size is copied in steps. The names give it changing coordinators. */
  private static void moveLargeValues(RondoProcess node) {
    try (RawClient client = node.connect()) {
      String from = "heavy";
      for (String to : List.of("heavy:a", "heavy:b", "heavy:c", "heavy:d", "heavy")) {
        assertThat(client.call("RENAME", from, to).string()).isEqualTo("OK");
        assertThat(client.call("EXISTS", from)).isEqualTo(number(0));
        assertThat(client.call("HLEN", to)).isEqualTo(number(HEAVY_FIELDS));
        from = to;
      }
    }
  }

  /** Messages, scripts and a waiting client of one node work with each other node. */
  private static void reachAllNodes(RondoCluster cluster, RondoProcess node) {
    for (RondoProcess other : cluster.nodes()) {
      String name = "to:" + node.port() + ":" + other.port();
      try (RawClient client = node.connect();
          RawClient there = other.connect()) {
        there.send("BLMOVE", name, name + ":taken", "LEFT", "LEFT", "30");
        String push = "return redis.call('RPUSH', KEYS[1], 'job')";
        assertThat(client.call("EVAL", push, "1", name)).isEqualTo(number(1));
        assertThat(there.read()).isEqualTo(Reply.bulk("job"));
        there.call("SUBSCRIBE", name);
        client.call("PUBLISH", name, "hello");
        assertThat(there.read().children()).endsWith(Reply.bulk("hello"));
      }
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
