package dev.rondo.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditFilesTest {
  @TempDir private Path directory;

  private AuditLog log() {
    return new AuditFiles(directory, 4096, 2, () -> Instant.ofEpochMilli(1));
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
