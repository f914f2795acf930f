package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.rondo.server.admin.backup.FaultyObjectStore;
import dev.rondo.server.admin.backup.FaultyObjectStore.Fault;
import dev.rondo.server.admin.backup.TestKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rondo backup} with a whole node and an object store that is slow or refuses requests. */
final class ObjectStoreBackupTest {
  @TempDir private Path directory;

  private LocalNode nodeOf(FaultyObjectStore store) {
    return new LocalNode(directory)
        .with(
            "--backup-dir",
            FaultyObjectStore.LOCATION,
            "--backup-s3-endpoint",
            store.url(),
            "--backup-s3-region",
            "us-east-1");
  }

  @Test
  void aDeniedDeletionLeavesTheBackupComplete() throws IOException {
    try (FaultyObjectStore store = new FaultyObjectStore(HttpServer.create());
        LocalNode node = nodeOf(store).start("--backup-recipients", "none")) {
      store.fail(request -> request.startsWith("DELETE") ? Fault.DENIED : Fault.NONE);
      assertThat(node.rondo("backup", "--keep", "1").status()).isZero();
      assertThat(store.requests)
          .filteredOn(request -> request.matches("PUT .*COMPLETE"))
          .hasSize(1);
      LocalNode.Ran second = node.rondo("backup", "--keep", "1");
      assertThat(second.status()).isEqualTo(3);
      assertThat(second.out()).contains("is complete, but old backups were NOT deleted");
      assertThat(second.err()).contains("AccessDenied");
    }
  }

  @Test
  void aLocationGoesFromPlainToEncryptedBackups() throws Exception {
    TestKey key = TestKey.in(directory);
    try (FaultyObjectStore store = new FaultyObjectStore(HttpServer.create());
        LocalNode node = nodeOf(store).start()) {
      LocalNode.Ran refused = node.rondo("backup");
      assertThat(refused.status()).isOne();
      assertThat(refused.out()).contains("needs the setting backup-recipients", "is NOT complete");

      node.start("--backup-recipients", "none");
      assertThat(node.rondo("backup").status()).isZero();
      assertThat(node.rondo("doctor").out())
          .contains("no-spare-replica")
          .doesNotContain("backup-unencrypted");

      node.start();
      assertThat(node.rondo("backup").status()).isZero();
      assertThat(node.rondo("doctor").out()).contains("advice (backup-unencrypted)");

      node.start("--backup-recipients", key.recipient());
      assertThat(node.rondo("backup").status()).isZero();
      assertThat(node.rondo("doctor").out())
          .contains("no-spare-replica")
          .doesNotContain("backup-unencrypted");
      assertThat(
              node.rondo("backup", "list")
                  .out()
                  .lines()
                  .map(line -> line.strip().replaceFirst(".* ", "")))
          .containsExactly("encrypted", "yes", "no", "no");

      String secret = Files.readAllLines(key.file()).getLast();
      assertThatThrownBy(() -> node.start("--backup-recipients", secret))
          .hasMessageContaining("backup-recipients")
          .hasMessageNotContaining(secret);
    }
  }

  @Test
  void aFastNodeMayCloseItsIdleConnections() throws IOException {
    try (FaultyObjectStore store = new FaultyObjectStore(HttpServer.create());
        LocalNode fast = nodeOf(store);
        LocalNode slow = nodeOf(store)) {
      for (LocalNode node : List.of(fast, slow)) {
        node.start(
            "--seeds",
            fast.address() + "," + slow.address(),
            "--cluster-bootstrap-quorum",
            "yes",
            "--backup-recipients",
            "none");
      }
      LocalNode.await().until(() -> slow.send("AT ALL SET k v").startsWith("+OK"));
      String id = slow.send("CLUSTER MYID");
      AtomicBoolean hasWaited = new AtomicBoolean();
      store.fail(request -> {
        if (request.matches("PUT .*MANIFEST") && id.contains(request.split("/", -1)[3])) {
          LocalNode.await()
              .until(() ->
                  !fast.send("THISNODE CONFIG SET timeout 1", "THISNODE CLIENT LIST")
                      .contains("cmd=backup"));
          hasWaited.set(true);
        }
        return Fault.NONE;
      });
      assertThat(slow.rondo("backup", "--all-nodes")).matches(ran -> ran.status() == 0);
      assertThat(hasWaited).isTrue();
    }
  }
}
