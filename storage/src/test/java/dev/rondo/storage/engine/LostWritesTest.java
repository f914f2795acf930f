package dev.rondo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.store.StoreSettings.Fsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("heavy")
class LostWritesTest {
  @TempDir Path directory;

  private Path data() {
    return directory.resolve("data");
  }

  private static TestStore open(Path data, Fsync fsync, Machine machine) {
    return TestStore.open(TestStore.settings(data, fsync, 1 << 20), machine);
  }

  private Path killed(TestStore store, String name) throws IOException {
    store.set(name, "v");
    store.commit();
    return CrashedFiles.copy(store, data(), directory.resolve(name));
  }

  private Path killed(Fsync fsync, Machine machine) throws IOException {
    try (TestStore store = open(data(), fsync, machine)) {
      assertThat(store.store.mayHaveLostWrites()).isFalse();
      return killed(store, "killed");
    }
  }

  private static boolean mayHaveLostWrites(Path data, Machine machine) {
    try (TestStore store = open(data, Fsync.EVERYSEC, machine)) {
      return store.store.mayHaveLostWrites();
    }
  }

  @Test
  void aKilledProcessLosesNothing() throws IOException {
    assertThat(mayHaveLostWrites(killed(Fsync.NO, () -> "a"), () -> "a")).isFalse();
  }

  @Test
  void aRebootCountsUntilTheStoreHasRecovered() throws IOException {
    Path data = killed(Fsync.EVERYSEC, () -> "a");
    assertThat(mayHaveLostWrites(data, () -> "b")).isTrue();
    try (TestStore store = open(data, Fsync.NO, () -> "b")) {
      assertThat(store.store.mayHaveLostWrites()).isTrue();
      store.set("merged", "v");
      store.store.setRecovered();
      assertThat(store.store.mayHaveLostWrites()).isFalse();
      assertThat(store.store.parts().log.forcedUpTo()).isEqualTo(store.store.parts().log.end());
    }
    assertThat(mayHaveLostWrites(data, () -> "b")).isFalse();
  }

  @Test
  void anUnknownBootCountsAsAnotherOne() throws IOException {
    assertThat(mayHaveLostWrites(killed(Fsync.EVERYSEC, () -> ""), () -> "")).isTrue();
  }

  @Test
  void aRebootLosesNothingAfterAShutdown() {
    try (TestStore store = open(data(), Fsync.NO, () -> "a")) {
      store.set("k", "v");
    }
    assertThat(mayHaveLostWrites(data(), () -> "b")).isFalse();
  }

  @Test
  void aRebootLosesNothingWhileEveryCommitIsForced() throws IOException {
    try (TestStore store = open(data(), Fsync.ALWAYS, () -> "a")) {
      assertThat(mayHaveLostWrites(killed(store, "always"), () -> "b")).isFalse();
      store.store.setFsync(Fsync.NO);
      store.store.parts().applyFsync();
      assertThat(store.store.parts().commits.fsync()).isEqualTo(Fsync.NO);
      assertThat(mayHaveLostWrites(killed(store, "no"), () -> "b")).isTrue();
    }
  }

  @Test
  void theWitnessExposesAShorterLogWithoutAReboot() throws IOException {
    Path witness = directory.resolve("witness");
    Path older;
    Path latest;
    try (TestStore store = open(data(), Fsync.NO, LinuxMachine.withWitness(witness))) {
      older = killed(store, "older");
      latest = killed(store, "latest");
      Files.copy(witness, directory.resolve("of older"));
      Files.copy(witness, directory.resolve("of latest"));
    }
    assertThat(mayHaveLostWrites(older, witnessIn("of older"))).isTrue();
    assertThat(mayHaveLostWrites(latest, witnessIn("of latest")))
        .isEqualTo(witnessIn("none").bootId().isEmpty());
    assertThat(mayHaveLostWrites(data(), LinuxMachine.withWitness(witness))).isFalse();
  }

  /** As a snapshot of a running node's volume in a new container. */
  @ParameterizedTest
  @EnumSource(Fsync.class)
  void withoutItsWitnessOnlyAClosedDirectoryIsTrusted(Fsync fsync) throws IOException {
    assertThat(mayHaveLostWrites(killed(fsync, witnessIn("first")), witnessIn("second"))).isTrue();
    assertThat(mayHaveLostWrites(data(), witnessIn("third"))).isFalse();
  }

  private Machine witnessIn(String name) {
    return LinuxMachine.withWitness(directory.resolve(name));
  }

  @Test
  void theWitnessFollowsNoLink() throws IOException {
    Path other = Files.writeString(directory.resolve("other"), "not a witness");
    Files.createSymbolicLink(directory.resolve("link"), other);
    witnessIn("link").witness(7);
    assertThat(other).hasContent("not a witness");
  }
}
