package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.backup.BackupSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exit status 0 of a backup or a restore means that it is complete. */
final class CompleteBackupTest {
  @TempDir private Path directory;
  private final List<LocalNode> nodes = new ArrayList<>();

  private String backups() {
    return directory.resolve("backups").toString();
  }

  /** Starts a node for each data centre, stores 200 keys, and backs them up. */
  private LocalNode start(String... dataCentres) throws IOException {
    Stream.of(dataCentres).forEach(_ -> nodes.add(new LocalNode(directory)));
    String seeds = nodes.stream().map(LocalNode::address).collect(Collectors.joining(","));
    for (int i = 0; i < nodes.size(); i++) {
      nodes
          .get(i)
          .with(
              "--seeds",
              seeds,
              "--cluster-bootstrap-quorum",
              "yes",
              "--backup-dir",
              backups(),
              "--data-centre",
              dataCentres[i])
          .start();
    }
    LocalNode first = nodes.getFirst();
    LocalNode.await()
        .until(() ->
            first
                .send("CLUSTER PLAN")
                .matches("(?s).*\nnone\n.*\nnodes\n:" + nodes.size() + "\n.*"));
    LocalNode.await()
        .until(() ->
            !first
                .send(IntStream.range(0, 200).mapToObj(i -> "AT ALL SET k" + i + " v"))
                .contains("-"));
    expect(first.rondo("backup", "--all-nodes"), 0, "is complete");
    return first;
  }

  @AfterEach
  void stop() {
    LocalNode.stopAll(nodes);
  }

  private static void expect(LocalNode.Ran ran, int status, String... texts) {
    assertThat(ran.out() + ran.err()).contains(texts);
    assertThat(ran.status()).as(ran.toString()).isEqualTo(status);
  }

  private List<Path> stored() throws IOException {
    try (Stream<Path> all = Files.list(Path.of(backups()))) {
      return all.sorted().toList();
    }
  }

  @Test
  void aMinorityIsNeitherBackedUpNorRestoredAsComplete() throws IOException {
    LocalNode first = start("east", "east", "east");
    Path good = stored().getFirst();
    LocalNode.stopAll(nodes);
    expect(
        first.start().rondo("backup", "--all-nodes", "--keep", "1"),
        1,
        "is NOT complete",
        "lack a majority");
    assertThat(stored()).containsExactly(good);
    expect(first.rondo("restore", "--check", "--from", backups()), 0, "is sound", "200 keys");

    Path file = good.resolve("COMPLETE");
    List<String> parts = BackupSummary.decode(Files.readString(file), "it").nodes();
    expect(
        first.rondo("restore", "--check", "--from", good.resolve(parts.getFirst()).toString()),
        3,
        "is NOT complete",
        "16,384 slots");
    Files.writeString(file, BackupSummary.of(parts, 1, 1000L).encode());
    expect(first.rondo("restore", "--check", "--from", backups()), 3, "the cluster had 1,000");
  }

  @Test
  void theSurvivingRegionIsBackedUpUnderItsNameAndRevokesAPassword() throws IOException {
    LocalNode east = start("east", "west");
    east.send("ACL SETUSER shop on >old >new");
    nodes.get(1).stop();
    expect(east.rondo("backup", "--all-nodes"), 1, "--data-centre east");
    LocalNode.await().until(() -> east.send("AT LOCAL_QUORUM SET later v").startsWith("+OK"));
    expect(
        east.rondo("backup", "--data-centre", "east", "--keep", "1"), 0, "data centre east only");
    expect(east.rondo("backup", "list"), 0, "regional:east", " complete ");
    expect(
        east.rondo("restore", "--check", "--from", backups()),
        0,
        "skipping the regional backup",
        "200 keys");
    expect(
        east.rondo(
            "restore",
            "--check",
            "--from",
            backups(),
            "--name",
            stored().get(1).getFileName().toString()),
        0,
        "only the data centre east",
        "201 keys");

    assertThat(east.send("ACL SETUSER shop <old")).startsWith("+OK");
    east.stop();
    LocalNode west = nodes.get(1).start();
    assertThat(west.send("ACL SETUSER shop +ping")).startsWith("+OK");
    east.start();
    for (LocalNode node : nodes) {
      LocalNode.await()
          .until(() ->
              node.send("AUTH shop old", "AUTH shop new", "PING")
                  .matches("(?s)-WRONGPASS.*OK.*PONG.*"));
    }
  }

  @Test
  void aNodeThatAwaitsItsClusterIsNoEmptyCluster() throws IOException {
    try (LocalNode node = new LocalNode(directory)) {
      node.start(
          "--seeds",
          node.address() + ",127.0.0.1:" + LocalNode.freePort(),
          "--cluster-bootstrap-quorum",
          "yes",
          "--backup-dir",
          backups());
      expect(node.rondo("backup", "--all-nodes"), 1, "belongs to no cluster");
    }
  }
}
