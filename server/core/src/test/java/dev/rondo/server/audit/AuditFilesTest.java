package dev.rondo.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditFilesTest {
  @TempDir private Path directory;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Long> delays = new ArrayList<>();

  private AuditFiles log(long maxFileBytes) {
    return new AuditFiles(
        directory,
        maxFileBytes,
        2,
        () -> Instant.ofEpochMilli(1),
        (task, millis) -> {
          tasks.add(task);
          delays.add(millis);
        });
  }

  /** A log whose writer keeps up. */
  private AuditLog log() {
    AuditFiles files = log(4096);
    return (kind, event) -> {
      files.add(kind, event);
      tasks.remove().run();
    };
  }

  @Test
  void refusalsBeyondTheRateAreOnlyCounted() throws IOException {
    AuditLog log = log(1 << 20);
    for (int i = 0; i < AuditFiles.MAX_REFUSALS + 7; i++) {
      log.loginRefused("ann", "h:2", "AUTH");
    }
    assertThat(directory).isEmptyDirectory();
    assertThat(delays).containsExactly(100L);

    tasks.remove().run();
    log.loginRefused("bob", "h:2", "AUTH");
    tasks.remove().run();
    List<String> lines = Files.readAllLines(directory.resolve("refused-logins.log"));
    assertThat(lines.subList(AuditFiles.MAX_REFUSALS, lines.size()))
        .satisfiesExactly(
            line -> assertThat(line).contains("\"action\":\"OMITTED\",\"arguments\":[\"7\"]"),
            line -> assertThat(line).contains("bob"));
  }

  @Test
  void actionsWaitForASlowDiskWithinABound() {
    List<String> arguments = Collections.nCopies(256, "x".repeat(256));
    try (AuditFiles log = log(1 << 30)) {
      for (int i = 0; i < 70; i++) {
        log.succeeded("admin", "h:1", "CONFIG SET", arguments);
      }
      assertThat(delays).containsExactly(0L);
    }
    assertThat(directory.resolve("actions.log"))
        .content()
        .hasLineCount(65)
        .contains("\"OMITTED\",\"arguments\":[\"6\"]");
  }

  @Test
  void aClientCanNeitherEndALineNorAddAField() {
    log().succeeded("a\",\"user\":\"b", "h:1", "ACL DELUSER", List.of("\r\n\u0085\\", ">"));
    assertThat(directory.resolve("actions.log"))
        .hasContent(
            """
            {"version":1,"time":"1970-01-01T00:00:00.001Z","user":"a\\",\\"user\\":\\"b","address":"h:1",\
            "action":"ACL DELUSER","arguments":["\\\\x0d\\\\x0a\\\\x85\\\\x5c",">"],"result":"OK"}
            """);
  }

  @Test
  void aFloodOfRefusedLoginsIsBoundedAndDisplacesNoAction() {
    AuditLog log = log();
    log.succeeded("admin", "h:1", "FLUSHALL", List.of());
    for (int i = 0; i < 200; i++) {
      log.loginRefused(i + "x".repeat(10_000), "h:2", "AUTH");
    }
    assertThat(directory.toFile().listFiles()).hasSize(4).allMatch(file -> file.length() <= 4096);
    assertThat(directory.resolve("refused-logins.log")).content().contains("199x");
    assertThat(directory.resolve("actions.log")).content().contains("FLUSHALL");
  }

  @Test
  void theLogContinuesAfterAFailure() throws IOException {
    AuditLog log = log();
    Path blocked = Files.createSymbolicLink(directory.resolve("actions.log"), Path.of("no/where"));
    log.succeeded("admin", "h:1", "SAVE", List.of());
    Files.delete(blocked);
    log.succeeded("admin", "h:1", "MONITOR", List.of());
    assertThat(blocked).content().hasLineCount(1).contains("MONITOR");
  }
}
