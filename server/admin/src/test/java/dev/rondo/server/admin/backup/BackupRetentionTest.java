package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.storage.engine.CheckpointMoment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes have one letter here, and backups are named by their day. */
final class BackupRetentionTest {
  @TempDir private Path directory;

  private Repository repository() {
    return new DirectoryRepository(directory.resolve("backups"));
  }

  private static String name(int day) {
    return "202401%02dT000000000Z".formatted(day);
  }

  private void writeParts(int day, String ring, String nodes) throws IOException {
    for (String node : List.of(nodes.split(""))) {
      new BackupWriter(
              directory.resolve("staging"),
              new FakeSource(node, ring.split("")),
              Recipients.NONE,
              new SettableClock())
          .write(repository(), name(day), CheckpointMoment.NOW, false);
    }
  }

  private void complete(int day, String ring, String nodes) throws IOException {
    writeParts(day, ring, nodes);
    BackupSummary summary = BackupSummary.of(List.of(nodes.split("")), 70, 5L);
    repository().write(repository().locationOf(name(day)) + "/COMPLETE", summary.encode());
  }

  private List<Integer> days() throws IOException {
    return BackupSet.all(List.of(repository())).stream()
        .map(backup -> Integer.parseInt(backup.name().substring(6, 8)))
        .toList();
  }

  @Test
  void failedRunsDoNotCount() throws IOException {
    writeParts(1, "abc", "a");
    complete(2, "abc", "abc");
    writeParts(3, "abc", "a");
    writeParts(4, "abc", "ab");
    complete(5, "abc", "ab");
    new BackupRetention(repository(), "a").keepComplete(name(5), 2, 0);
    assertThat(days()).containsExactly(5, 4, 3, 2);

    List<BackupSet> all = BackupSet.all(List.of(repository()));
    assertThat(all.get(0).describe().values())
        .containsExactly(name(5), "2024-01-05T00:00:00Z", "complete", "2/3", 70L, 5L, "no");
    assertThat(all.get(1).describe()).containsEntry("status", "incomplete");
  }

  @Test
  void thePartsOfDepartedNodesAreDeleted() throws IOException {
    writeParts(1, "xyz", "xyz"); // by the previous release
    complete(2, "xbc", "xbc");
    complete(3, "abc", "abc");
    new BackupRetention(repository(), "a").keepComplete(name(3), 1, 0);
    assertThat(directory.resolve("backups").toFile().list()).containsExactly(name(3));
  }

  @Test
  void otherClustersKeepTheirBackups() throws IOException {
    complete(1, "xyz", "xyz");
    complete(2, "abc", "abc");
    complete(3, "xyz", "xyz");
    complete(4, "abc", "abc");
    new BackupRetention(repository(), "a").keepComplete(name(4), 1, 0);
    assertThat(days()).containsExactly(4, 3, 1);
  }

  @Test
  void aNodeOnItsOwnSparesCompleteBackups() throws IOException {
    complete(1, "ab", "ab");
    writeParts(2, "ab", "a");
    writeParts(3, "ab", "ab");
    writeParts(4, "ab", "a");
    writeParts(5, "ab", "a");
    new BackupRetention(repository(), "a").keepOwnParts(1);
    assertThat(days()).containsExactly(5, 3, 1);
    assertThat(repository().partsOf("a")).hasSize(3);
  }

  private void regional(int day, String region, String nodes) throws IOException {
    writeParts(day, "abxy", nodes);
    BackupSummary summary = BackupSummary.of(List.of(nodes.split("")), 70, 5L).limitedTo(region);
    repository().write(repository().locationOf(name(day)) + "/COMPLETE", summary.encode());
  }

  @Test
  void aRegionalBackupDisplacesOnlyItsOwnKind() throws IOException {
    regional(1, "west", "xy");
    complete(2, "abxy", "abxy");
    regional(3, "east", "ab");
    regional(4, "east", "ab");
    new BackupRetention(repository(), "a").keepComplete(name(4), 1, 0);
    assertThat(days()).containsExactly(4, 2, 1);
    complete(5, "abxy", "abxy");
    new BackupRetention(repository(), "a").keepComplete(name(5), 2, 0);
    assertThat(days()).containsExactly(5, 4, 2);
  }

  @Test
  void frequentBackupsDoNotDisplaceTheDailyOnes() throws IOException {
    for (int day = 1; day <= 3; day++) {
      complete(day, "a", "a");
    }
    String last = "";
    for (int hour = 1; hour <= 4; hour++) {
      last = name(4).replace("T00", "T0" + hour);
      new BackupWriter(
              directory.resolve("staging"),
              new FakeSource("a", "a"),
              Recipients.NONE,
              new SettableClock())
          .write(repository(), last, CheckpointMoment.NOW, false);
    }

    new BackupRetention(repository(), "a").keepComplete(last, 3, 3);

    assertThat(days()).containsExactly(4, 4, 4, 3, 2);
  }
}
