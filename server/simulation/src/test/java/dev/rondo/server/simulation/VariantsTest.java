package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A case that hangs on arithmetic with the seed may never run, and nobody would notice. */
final class VariantsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "server/simulation/src/test/java/dev/rondo/server/simulation",
        "cluster/src/test/java/dev/rondo/cluster/membership/gossip"
      })
  void scenariosChooseTheirCasesThroughTheSchedule(String directory) throws IOException {
    try (Stream<Path> files = Files.list(WorkingTree.resolve(directory))) {
      for (Path file : files.toList()) {
        assertThat(Files.readAllLines(file))
            .as("%s should use Schedule.variant or Schedule.sweep", file)
            .noneMatch(line -> line.matches(".*(seed\\(\\)\\)? [%&/]|floorMod\\(.*seed\\(\\)).*"));
      }
    }
  }
}
