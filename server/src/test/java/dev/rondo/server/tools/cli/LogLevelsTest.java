package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.config.ConfigSources;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class LogLevelsTest {
  @Test
  void keysAppearAsDigestsWhileUserDataIsHidden() {
    Key key = new Key(3, "session:42".getBytes(UTF_8));
    try {
      LogLevels.follow(
          new ConfigSources(Map.of(), List.of("--hide-user-data-from-log", "yes")).resolve());
      assertThat(key).hasToString("3/sha256:c9fd342c04eca819");
    } finally {
      Key.showDigests(false);
    }
    assertThat(key).hasToString("3/session:42");
  }
}
