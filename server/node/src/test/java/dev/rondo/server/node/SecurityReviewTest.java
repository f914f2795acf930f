package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.audit.AuditFiles;
import dev.rondo.server.json.JsonReader;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a reviewer checks on whole nodes. Every secret, id and value here contains "hush". */
final class SecurityReviewTest {
  @TempDir private Path directory;

  private static List<String> events(LocalNode node, String file) throws IOException {
    assertThat(node.audited(file)).doesNotContain("hush");
    return node.audited(file)
        .lines()
        .map(line -> JsonReader.read(line, AuditFiles.Line.class))
        .filter(line -> line.address().startsWith("127.0.0.1"))
        .map(line ->
            "%s %s %s %s".formatted(line.user(), line.action(), line.arguments(), line.result()))
        .toList();
  }

  @Test
  void commandsAndRefusalsAreAuditedWithoutSecrets() throws IOException, InterruptedException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(
          "ACL SETUSER ann on \">a hush\" +get",
          "ACL SETUSER ann hush",
          "CONFIG SET sentinel-password hush",
          "CONFIG SET requirepas hush",
          "SET hush hush",
          "CONFIG GET port",
          "ACL LOG",
          "ACL LOG RESET",
          "MULTI",
          "FUNCTION FLUSH",
          "EXEC",
          "EVAL \"return redis.call('flushdb')\" 0",
          "AUTH ann hush",
          "HELLO 2 AUTH bob hush",
          "AUTH ann \"a hush\"",
          "FLUSHALL");
      node.send("MONITOR");
      node.send("SHUTDOWN");
      node.awaitShutdown();
      assertThat(events(node, "actions"))
          .containsExactly(
              "default ACL SETUSER [ann, on, >(redacted), +get] OK",
              "default ACL SETUSER [ann] ERR",
              "default CONFIG SET [sentinel-password, (redacted)] OK",
              "default CONFIG SET [requirepas] ERR",
              "default ACL LOG [RESET] OK",
              "default FUNCTION FLUSH [] OK",
              "default FLUSHDB [(database 0)] OK",
              "default MONITOR [] OK",
              "default SHUTDOWN [] OK");
      assertThat(events(node, "refused-logins"))
          .containsExactly("ann AUTH [] WRONGPASS", "bob HELLO [] WRONGPASS");
      assertThat(events(node, "denied")).containsExactly("ann FLUSHALL [] NOPERM");
    }
  }

  @Test
  void theToolsLeaveOneLineEachOnTheNodeThatTheyUse() throws IOException {
    String backups = directory.resolve("backups").toString();
    try (LocalNode one = new LocalNode(directory);
        LocalNode two = new LocalNode(directory)) {
      for (LocalNode node : List.of(one, two)) {
        node.start(
            "--seeds",
            one.address() + "," + two.address(),
            "--cluster-bootstrap-quorum",
            "yes",
            "--backup-dir",
            backups);
      }
      LocalNode.await()
          .until(() ->
              !one.send(IntStream.range(0, 20).mapToObj(i -> "AT ALL SET hush" + i + " hush"))
                  .contains("-"));
      assertThat(
              List.of(
                  one.rondo("backup", "--all-nodes"),
                  one.rondo("restore", "--from", backups, "--replace"),
                  one.rondo("export", directory.resolve("dump.rdb").toString())))
          .allMatch(ran -> ran.status() == 0);
      one.send("FLUSHALL", "UNDOFLUSH STEP 1 1 1 0 0");
      LocalNode.await().until(() -> one.audited("actions").contains("UNDOFLUSH STEP"));
      LocalNode.await().until(() -> two.audited("actions").contains("BACKUP COMMIT"));
      assertThat(events(one, "actions"))
          .containsOnlyOnce(
              "default BACKUP PUT [REPLACE] OK", "default DUMP [] OK", "default FLUSHALL [] OK");
      assertThat(events(two, "actions"))
          .isNotEmpty()
          .allMatch(line -> line.matches("default BACKUP (PREPARE|COMMIT) .*"));
      LocalNode.await()
          .untilAsserted(() -> {
            for (int i = 0; i < 8; i++) {
              String script = "EVAL \"return redis.call('dump', KEYS[1])\" 1 hush" + i;
              one.send(script);
              two.send(script);
            }
            assertThat(List.of(events(one, "actions"), events(two, "actions")))
                .anyMatch(lines -> lines.contains("(forwarded) DUMP [] OK"));
          });
      LocalNode.await()
          .until(() ->
              two.audited("actions")
                  .matches("(?s).*\"RING\",\"arguments\":\\[\"\\w+\",\"\\w+\"].*"));
    }
  }

  @Test
  void theManualsApplicationUserListsNoForeignIds() throws IOException {
    String recipe =
        Files.readString(WorkingTree.resolve("docs/operating/SECURITY.md"))
            .lines()
            .filter(line -> line.startsWith("ACL SETUSER shop"))
            .findFirst()
            .orElseThrow();
    String login = "AUTH shop SHOP-PASSWORD";
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send(recipe, "SET bank:hush " + "v".repeat(30_000));
      for (String command :
          List.of(
              "SCAN 0",
              "RANDOMKEY",
              "KEYS *",
              "CLUSTER GETKEYSINSLOT 1 1",
              "PUBSUB CHANNELS",
              "PSUBSCRIBE __key*",
              "HOTSPOTS",
              "SLOWLOG GET",
              "MONITOR",
              "FUNCTION STATS",
              "FUNCTION FLUSH")) {
        assertThat(node.send(login, command)).as(command).contains("-NOPERM");
      }
      assertThat(
              node.send(
                  login,
                  "EVAL \"return redis.call('scan', 0)\" 0",
                  "MEMORY DOCTOR",
                  "MEMORY STATS",
                  "DOCTOR VERDICT"))
          .doesNotContain("hush");
      assertThat(node.send(login, "SET shop:1 v", "PUBLISH shop:news v")).doesNotContain("-");
    }
  }
}
