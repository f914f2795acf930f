package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a member offers the commands of Redis 8. */
final class UpgradeTest {

  @TempDir private Path directory = Path.of("");

  private Upgrade restart() {
    return new Upgrade(WholeFile.upgraded(directory), false);
  }

  @Test
  void commandsAppearWhenAllNodesHaveThemAndTheVersionLater() {
    Upgrade upgrade = restart();
    upgrade.tick(true, false);
    assertThat(upgrade.isComplete()).isFalse();
    upgrade.tick(false, true);
    assertThat(upgrade.isComplete()).isFalse();

    for (int i = 0; i < Upgrade.TICKS_TO_SPREAD; i++) {
      upgrade.tick(true, true);
      assertThat(upgrade.isComplete()).isTrue();
      assertThat(upgrade.isKnownToAll()).isFalse();
    }
    upgrade.tick(true, true);
    assertThat(upgrade.isKnownToAll()).isTrue();
  }

  @Test
  void restartKeepsThemWhileOtherNodesAreUnknown() throws IOException {
    restart().tick(true, true);
    assertThat(Files.readAllBytes(directory.resolve("UPGRADED"))).containsExactly(1);

    Upgrade upgrade = restart();
    upgrade.tick(true, false);
    assertThat(upgrade.isKnownToAll()).isTrue();
  }

  @Test
  void newNodeHasThemUntilItMeetsAnOlderOne() {
    Upgrade upgrade = new Upgrade(WholeFile.upgraded(directory), true);
    upgrade.tick(true, false);
    assertThat(upgrade.isKnownToAll()).isTrue();

    upgrade.tick(false, false);
    assertThat(upgrade.isComplete()).isFalse();
    assertThat(restart().isComplete()).isFalse();
  }
}
