package dev.rondo.server.node;

import static dev.rondo.server.node.LocalNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.doctor.Check;
import dev.rondo.server.admin.doctor.Finding;
import dev.rondo.server.admin.doctor.History;
import dev.rondo.server.admin.doctor.Verdict;
import dev.rondo.server.edge.tls.TestCertificates;
import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import dev.rondo.server.node.LocalNode.Ran;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Provokes the findings on whole nodes, and asks with {@code rondo doctor}. */
@Order(1) // begins early, because it waits for a long time
class DoctorTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @TempDir static Path directory;

  private static final List<LocalNode> CLUSTER = new ArrayList<>();
  private static String seeds = "";

  @BeforeAll
  static void startCluster() throws IOException {
    Stream.generate(() -> new LocalNode(directory)).limit(3).forEach(CLUSTER::add);
    seeds = CLUSTER.stream().map(LocalNode::address).collect(Collectors.joining(","));
    for (LocalNode node : CLUSTER) {
      node.with("--seeds", seeds).start();
    }
  }

  @AfterAll
  static void stopCluster() {
    LocalNode.stopAll(CLUSTER);
  }

  private final LocalNode first = CLUSTER.get(0);
  private final LocalNode second = CLUSTER.get(1);
  private final LocalNode third = CLUSTER.get(2);

  private static Verdict verdict(LocalNode node) {
    Ran ran = node.rondo("doctor", "--json");
    assertThat(ran.err()).isEmpty();
    Verdict verdict = JsonReader.read(ran.out().strip(), Verdict.class);
    assertThat(ran.status())
        .isEqualTo(
            List.of(0, 3, 4).get(List.of(Verdict.Status.values()).indexOf(verdict.status())));
    return verdict;
  }

  private static List<Finding> findings(LocalNode node, Check check) {
    return verdict(node).findings().stream()
        .filter(each -> each.finding().equals(Json.name(check)))
        .toList();
  }

  private static Finding awaitFinding(LocalNode node, Check check) {
    return awaitFinding(node, check, "");
  }

  /** On a busy machine, other nodes may have the same finding for a moment. */
  private static Finding awaitFinding(LocalNode node, Check check, String text) {
    return await()
        .alias(check + " " + text)
        .atMost(LIMIT)
        .until(
            () ->
                findings(node, check).stream()
                    .filter(each -> each.text().contains(text))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private Verdict awaitHealthy() {
    return await()
        .atMost(LIMIT)
        .until(
            () -> verdict(first),
            now -> now.status() == Verdict.Status.OK && now.nodes().size() == 3);
  }

  /** Counts only acknowledged writes, because one timeout cancels the rest of its pipeline. */
  private static void writeKeys(LocalNode node, int count) {
    AtomicInteger sent = new AtomicInteger();
    AtomicLong written = new AtomicLong();
    await()
        .atMost(LIMIT)
        .until(() -> {
          String replies =
              node.send(
                  Stream.generate(() -> "SET {hinted}" + sent.getAndIncrement() + " v")
                      .limit(count - written.get()));
          long withQuit = replies.lines().filter("+OK"::equals).count();
          return written.addAndGet(withQuit - 1) == count;
        });
  }

  private static String metrics(LocalNode node) throws IOException {
    try (InputStream page =
        URI.create("http://127.0.0.1:" + node.adminPort + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aSoleSeedIsARisk(@TempDir Path others) throws IOException {
    try (LocalNode seed = new LocalNode(others);
        LocalNode second = new LocalNode(others)) {
      seed.start("--seeds", seed.address());
      second.start("--seeds", seed.address());

      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(verdict(seed).findings())
                  .extracting(Finding::finding)
                  .contains("bootstrap-without-quorum"));
    }
  }

  @Test
  void aHealthyClusterGetsOnlyAdvice() throws IOException {
    Verdict verdict = awaitHealthy();

    assertThat(verdict.safe()).isTrue();
    assertThat(verdict.findings()).extracting(Finding::finding).containsExactly("backup-missing");
    assertThat(first.rondo("doctor", "--wait").out())
        .startsWith("Safe: any one node may fail")
        .containsPattern("rondo backup --keep 7 .*--port \\d+");
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(metrics(first))
                .contains(
                    "rondo_health_safe 1.0",
                    "rondo_health_findings{finding=\"backup-missing\",severity=\"advice\"} 1.0",
                    "rondo_health_findings{finding=\"no-quorum\",severity=\"critical\"} 0.0"));
    assertThat(second.send("INFO commandstats")).doesNotContain("doctor");
    assertThat(second.send("DOCTOR NODE KEYS")).startsWith("-ERR only other nodes");
  }

  @Test
  void everyReplicaDescribesItsOwnCopyOfAKey() throws IOException {
    awaitHealthy();

    assertThat(first.rondo("key", "k").out()).contains("there is no such key");
    for (LocalNode node : CLUSTER) {
      assertThat(node.send("INFO commandstats")).contains("cmdstat_entry:calls=1,");
    }
  }

  @Test
  void findsANodeByIdOrAddress() {
    String id = awaitHealthy().self();

    for (String name :
        List.of(
            "self",
            id,
            id.repeat(3).substring(0, 40),
            first.address(),
            "localhost:" + first.port)) {
      assertThat(first.rondo("doctor", "--may-stop", name, "--wait").out())
          .startsWith(first.address() + " may be stopped.");
    }
    assertThat(first.rondo("doctor", "--may-stop", "127.0.0.1:1", "--wait"))
        .satisfies(
            ran -> assertThat(ran.status()).isEqualTo(1),
            ran -> assertThat(ran.err()).contains("there is no node 127.0.0.1:1"));
    assertThat(first.rondo("doctor", "--may-stop", "127.0.0.1").err())
        .contains("several nodes fit");
  }

  @Test
  void followsTheLossAndReturnOfNodes() throws Exception {
    awaitHealthy();
    third.close();

    awaitFinding(first, Check.NODE_DOWN, third.address() + " is down.");
    assertThat(awaitFinding(first, Check.NO_SPARE_REPLICA).text()).contains("16,384 slots");
    assertThat(metrics(first)).contains("rondo_health_safe 0.0");
    assertThat(first.rondo("doctor", "--may-stop", second.address()).status()).isEqualTo(3);
    assertThat(
            first
                .rondo("doctor", "--may-stop", second.address(), "--wait", "--patience", "0")
                .status())
        .isEqualTo(3);
    assertThat(first.rondo("doctor", "--may-stop", third.address(), "--wait").status()).isZero();

    writeKeys(first, 15_000);
    assertThat(awaitFinding(second, Check.HINTS_PILE_UP).text())
        .contains("hints", "for " + third.address());

    CompletableFuture<Ran> waiting =
        CompletableFuture.supplyAsync(
            () -> first.rondo("doctor", "--may-stop", second.address(), "--wait"),
            Thread::startVirtualThread);
    second.close();
    awaitFinding(first, Check.NO_QUORUM);

    second.start();
    third.start();
    assertThat(waiting.get(LIMIT.toSeconds(), TimeUnit.SECONDS).status()).isZero();
    awaitHealthy();
  }

  @Test
  void aNodeThatIsAboutToStopIsNoReplicaToSpare() throws IOException {
    awaitHealthy();
    third.start("--shutdown-drain-time", "60000");
    awaitHealthy();
    CompletableFuture<Void> stopped;
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), third.port)) {
      client.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.UTF_8));
      assertThat(client.getInputStream().read()).isEqualTo('+');
      stopped = CompletableFuture.runAsync(third::close, Thread::startVirtualThread);

      awaitFinding(first, Check.NODE_CATCHING_UP, third.address());
      assertThat(first.rondo("doctor", "--may-stop", "self").status()).isEqualTo(3);
    }
    stopped.join();
    third.start();
  }

  @Test
  void aNodeThatDoesNotAnswerIsSilent() {
    awaitHealthy();
    List<Finding> silent =
        await()
            .atMost(LIMIT)
            .until(
                () -> {
                  try (Socket client = new Socket(InetAddress.getLoopbackAddress(), third.port)) {
                    client
                        .getOutputStream()
                        .write("THISNODE CLIENT PAUSE 1500\r\n".getBytes(StandardCharsets.UTF_8));
                    assertThat(client.getInputStream().read()).isEqualTo('+');
                    return findings(first, Check.NODE_SILENT);
                  }
                },
                found -> found.stream().anyMatch(each -> each.text().startsWith(third.address())));
    assertThat(silent)
        .extracting(Finding::text)
        .contains(third.address() + " is connected, but does not answer.");
  }

  @Test
  void comparesSettingsClocksAndDisks() throws IOException {
    awaitHealthy();
    third.clockOffset(Duration.ofSeconds(30));
    third.start("--min-free-disk", "1000000gb", "--appendfsync", "no");
    try {
      assertThat(awaitFinding(first, Check.DISK_FULL).text()).contains(third.address());
      assertThat(verdict(first).safe()).isFalse();
      assertThat(verdict(first).findings())
          .noneMatch(each -> each.text().startsWith(third.address() + " is catching up"));
      assertThat(awaitFinding(first, Check.CLOCK_OFFSET, third.address()).text())
          .matches("The clock of " + third.address() + " is off by \\+(29|30)\\.\\d s\\.");
      awaitFinding(first, Check.SETTINGS_DIFFER, "; \"no\" on " + third.address() + ".");
      assertThat(first.rondo("doctor", "--may-stop", "self").status()).isEqualTo(3);
      assertThat(first.rondo("doctor", "--may-stop", third.address(), "--wait").status()).isZero();
      assertThat(third.send("CLUSTER INFO")).contains("cluster_leases_held:0\n");
      await()
          .alias("writes through the full node")
          .atMost(LIMIT)
          .until(() ->
              !third.send(IntStream.range(0, 50).mapToObj(i -> "SET k" + i + " v")).contains("-"));
    } finally {
      third.clockOffset(Duration.ZERO);
      third.start();
    }
  }

  @Test
  void aChangeOfTheRingWaitsForANodeThatIsDown() throws IOException {
    try (LocalNode founder = new LocalNode(directory).start("--cluster-enabled", "yes");
        LocalNode joining = new LocalNode(directory)) {
      await().atMost(LIMIT).until(() -> founder.send("SET k v").startsWith("+OK\n"));
      founder.send(IntStream.range(0, 1000).mapToObj(i -> "SET k" + i + " " + "v".repeat(4000)));
      joining.start("--seeds", founder.address(), "--move-bandwidth", "1kb");
      await().atMost(LIMIT).until(() -> founder.send("CLUSTER PLAN").contains("move"));
      joining.stop();

      Finding stuck = awaitFinding(founder, Check.RING_CHANGE_STUCK);
      assertThat(stuck.text())
          .isEqualTo("The change of the ring (join) waits for " + joining.address() + ".");
      assertThat(stuck.command()).isEqualTo("rondo cancel");
    }
  }

  @Test
  void repairWithoutBandwidthBecomesOverdue() throws IOException {
    awaitHealthy();
    third.start("--repair-interval", "1", "--repair-bandwidth", "0");
    try {
      assertThat(awaitFinding(first, Check.REPAIR_OVERDUE).text()).startsWith(third.address());
    } finally {
      third.start();
    }
  }

  @Test
  void aSingleNodeIsNeverSafe() throws IOException {
    long free = directory.toFile().getUsableSpace();
    try (LocalNode node =
        new LocalNode(directory)
            .start("--min-free-disk", "" + free / 4 * 3, "--maxmemory", "10kb")) {
      node.send("SET k " + "v".repeat(9500));

      assertThat(verdict(node).findings())
          .extracting(Finding::finding)
          .containsExactly("disk-low", "maxmemory-near", "no-spare-replica", "backup-missing");
      assertThat(node.rondo("doctor", "--may-stop", "self").status()).isEqualTo(3);

      node.send("CONFIG SET maxmemory-policy volatile-lru min-replicas-to-write 1 maxmemory 100");
      assertThat(verdict(node).findings())
          .extracting(Finding::finding)
          .startsWith("min-replicas-unmet", "maxmemory-reached")
          .contains("no-spare-replica");
    }
  }

  @Test
  void backupsAndCertificatesGrowOld() throws Exception {
    Path tls = directory.resolve("tls");
    new TestCertificates(tls).make("server", "client");
    try (LocalNode node = new LocalNode(directory)) {
      node.with(
              "--backup-dir",
              directory.resolve("backups").toString(),
              "--tls-port",
              "" + LocalNode.freePort(),
              "--tls-cert-file",
              tls + "/server.crt",
              "--tls-key-file",
              tls + "/server.key",
              "--tls-ca-cert-file",
              tls + "/ca.crt")
          .start();
      assertThat(node.rondo("backup").status()).isZero();
      node.start();
      assertThat(verdict(node).findings())
          .extracting(Finding::finding)
          .containsExactly("no-spare-replica");

      node.clockOffset(Duration.ofDays(3));
      assertThat(awaitFinding(node, Check.BACKUP_OLD).text()).endsWith("is 3 days old.");
      node.send("CONFIG SET backup-max-age " + Duration.ofDays(4).toSeconds());
      LocalNode.await()
          .untilAsserted(() ->
              assertThat(verdict(node).findings())
                  .extracting(Finding::finding)
                  .doesNotContain("backup-old"));

      try (InputStream file = Files.newInputStream(tls.resolve("server.crt"))) {
        X509Certificate certificate =
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
        node.clockOffset(
            Duration.between(Instant.now(), certificate.getNotAfter().toInstant())
                .minusHours(5 * 24 + 12));
      }
      assertThat(awaitFinding(node, Check.CERTIFICATE_EXPIRES).text())
          .endsWith("expires in 5 days.");
    }
  }

  @Test
  void noticesDataThatDoNotFitTheMemory() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(IntStream.range(0, 2000).mapToObj(i -> "SETRANGE k" + i + " 60000 v"));
      node.start();
      node.send(IntStream.range(0, 2000).mapToObj(i -> "STRLEN k" + i));
      node.clockOffset(Duration.ofMillis(History.PERIOD_MILLIS));

      assertThat(awaitFinding(node, Check.MEMORY_TOO_SMALL).text())
          .contains("of its reads wait for the disk");
    }
  }
}
