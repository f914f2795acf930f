package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.key.Key;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/**
 * Searches the most verbose log, the audit log, the metrics and the reports of tools for planted
 * session ids, at default settings and after faults. Isolated, because a process has one log.
 */
@Isolated
final class PlantedIdsTest {
  private static final String MARK = "hush";
  private static final Pattern PLANTED =
      Pattern.compile("(?i)" + MARK + "|" + HexFormat.of().formatHex(MARK.getBytes(UTF_8)));
  private static final int SESSIONS = 2_000;
  private static final String KEY = session(0);
  private static final String DIGEST = Key.digest(KEY.getBytes(UTF_8));

  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.rondo");
  private final Level level = logger.getLevel();
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  @TempDir private Path directory;

  @BeforeEach
  void captureLog() {
    System.setErr(new PrintStream(log, true, UTF_8));
    logger.setLevel(Level.TRACE);
  }

  @AfterEach
  void searchLogs() throws IOException {
    String text = log();
    logger.setLevel(level);
    System.setErr(standardError);
    assertNoIds(text);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(PlantedIdsTest::isLog).toList()) {
        assertNoIds(Files.readString(file));
      }
    }
  }

  /** The audit log, and RocksDB's own log. */
  private static boolean isLog(Path file) {
    return file.getParent().endsWith("audit")
        || file.getFileName().toString().matches("LOG(\\.old.*)?");
  }

  private String log() {
    logger.error("end of the log"); // also writes the lines that event loops have queued
    return log.toString(UTF_8);
  }

  private static String session(int number) {
    return "sess:" + MARK + Integer.toHexString(Integer.reverse(number + 1) * 31);
  }

  private static Stream<String> forAllSessions(String command) {
    return IntStream.range(0, SESSIONS).mapToObj(i -> command.replace("KEY", session(i)));
  }

  private static String assertNoIds(String output) {
    assertThat(output.lines().filter(PLANTED.asPredicate()).limit(3)).isEmpty();
    return output;
  }

  /** What a tool prints, whether it succeeds or not. */
  private static String output(LocalNode node, String... words) {
    LocalNode.Ran ran = node.rondo(words);
    assertThat(ran.out() + ran.err()).doesNotContain("Usage:");
    return ran.out() + ran.err();
  }

  private static String page(LocalNode node, String path) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + node.adminPort + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static void searchReports(LocalNode node) throws IOException {
    for (String tool : List.of("doctor", "status", "hotspots")) {
      assertNoIds(output(node, tool));
      assertNoIds(output(node, tool, "--json"));
    }
    assertNoIds(output(node, "key", KEY));
    assertNoIds(page(node, "/metrics"));
    assertNoIds(node.send("DOCTOR VERDICT"));
  }

  /** Stops a node, and overwrites a block of the file that has its rows. */
  private void corrupt(LocalNode node) throws IOException {
    node.stop();
    List<Path> tables = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory.resolve(node.port + "/db"), "*.sst")) {
      for (Path file : files) {
        if (Files.readString(file, ISO_8859_1).contains(MARK)) {
          tables.add(file);
        }
      }
    }
    Path table = Collections.max(tables, Comparator.comparingLong(file -> file.toFile().length()));
    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
      file.seek(file.length() / 3);
      file.write(new byte[100]);
    }
  }

  @Test
  void corruptDiskOfASingleNode() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(forAllSessions("SET KEY KEY"));
      corrupt(node);
      node.start();

      assertThat(node.send(forAllSessions("GET KEY"))).contains("is damaged");
      assertNoIds(output(node, "export", directory.resolve("dump.rdb").toString()));
      node.send("FLUSHALL");
      assertNoIds(output(node, "undo-flush"));

      searchReports(node);
      LocalNode.await().until(() -> node.audited("actions").contains("FLUSHALL"));
      assertThat(log()).containsPattern("0/sha256:\\p{XDigit}{16} cannot be read");
    }
  }

  @Test
  void outageAndCorruptDiskInACluster() throws IOException {
    List<LocalNode> nodes = Stream.generate(() -> new LocalNode(directory)).limit(3).toList();
    LocalNode first = nodes.getFirst();
    LocalNode last = nodes.getLast();
    String seeds = String.join(",", nodes.stream().map(LocalNode::address).toList());
    String backups = directory.resolve("backups").toString();
    try {
      for (LocalNode node : nodes) {
        node.with("--seeds", seeds, "--backup-dir", backups).start();
      }
      LocalNode.await().until(() -> first.send("CLUSTER PLAN").contains("\nnodes\n:3\n"));
      LocalNode.await()
          .until(() -> !first.send(forAllSessions("AT ALL SET KEY KEY")).contains("-"));
      assertNoIds(output(first, "backup"));
      corrupt(last);
      assertThat(first.send("AT ALL GET " + KEY, "SET " + KEY + " new")).startsWith("-");
      searchReports(first);

      last.start();
      LocalNode.await()
          .untilAsserted(() -> {
            last.send(forAllSessions("ENTRY KEY"));
            assertThat(log()).contains("is replaced by what other replicas have");
          });
      assertNoIds(output(first, "restore", "--from", backups, "--replace"));
      searchReports(last);

    } finally {
      LocalNode.stopAll(nodes);
    }
  }

  @Test
  void errorOfAScriptIsNoLabel() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("EVAL \"return redis.error_reply(KEYS[1] .. ' is locked')\" 1 " + KEY);

      assertThat(assertNoIds(page(node, "/metrics")))
          .contains("rondo_errors_total{error=\"OTHER\"} 1.0");
      assertThat(node.send("INFO errorstats")).as("as in Redis").contains(MARK);
    }
  }

  @Test
  void hotspotsShowsWholeKeysOnlyOnRequest() throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      String half = "x".repeat(50_000);
      node.send("SET " + KEY + " " + half, "APPEND " + KEY + " " + half);
      LocalNode.await()
          .untilAsserted(() -> {
            node.send(Stream.generate(() -> "STRLEN " + KEY).limit(500));
            assertThat(output(node, "hotspots")).contains("hottest keys", "biggest values");
          });

      assertThat(assertNoIds(output(node, "hotspots"))).contains(DIGEST);
      assertThat(assertNoIds(output(node, "hotspots", "--json"))).contains(DIGEST);
      assertThat(output(node, "hotspots", "--whole-keys")).contains(KEY).doesNotContain(DIGEST);
    }
  }

  private void startWithout(LocalNode node, String command) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("hosted.conf"), "rename-command " + command + " HIDDEN");
    node.start("--config", config.toString());
  }

  /** Hosted services disable commands, and the error for an unknown one quotes its arguments. */
  @Test
  void migrationsShowWholeKeysOnlyOnRequest() throws IOException {
    try (LocalNode node = new LocalNode(directory).start();
        LocalNode hosted = new LocalNode(directory)) {
      startWithout(hosted, "DUMP");
      String url = "redis://" + hosted.address();
      node.send("HSET " + KEY + " user ada");
      String file = directory.resolve("dump.rdb").toString();
      assertThat(node.rondo("export", file).status()).isZero();

      hosted.send("HSET " + KEY + " user bob");
      assertThat(assertNoIds(output(node, "import", url, "--once", "--replace")))
          .contains("0/" + DIGEST, "unknown command", "--whole-keys");
      assertThat(output(hosted, "export", file, "--whole-keys")).contains("The key is " + KEY);

      startWithout(hosted, "RESTORE");
      assertThat(assertNoIds(output(hosted, "import", file, "--replace")))
          .contains("0/" + DIGEST + ": ERR unknown command");
      assertThat(assertNoIds(output(hosted, "import", file, "--replace", "--json")))
          .contains(DIGEST);
      assertThat(output(hosted, "import", file, "--replace", "--whole-keys"))
          .contains("0/" + KEY + ": ERR unknown command");
    }
  }

  @Test
  void aNewLogCallPrintsNoKey() {
    Exception failure = new CompletionException(CommandException.refusal("NOGROUP No such " + KEY));
    failure.addSuppressed(new NumberFormatException("For input string: " + KEY));

    logger.warn("{} has failed", new Key(3, KEY.getBytes(UTF_8)), failure);

    assertThat(assertNoIds(log()))
        .contains("3/" + DIGEST + " has failed", "CommandException: (redacted)");
  }
}
