package dev.rondo.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The manual tells users to copy the example's class, and so do the drills of failover. */
class SilenceLimitTest {
  @Test
  void theDrillsUseAnExactCopy() throws IOException {
    assertThat(belowPackage("src/test/java/dev/rondo/compat/faults"))
        .isEqualTo(belowPackage("../examples/social/src/main/java/dev/rondo/examples/social"));
  }

  private static List<String> belowPackage(String directory) throws IOException {
    return Files.readAllLines(Path.of(directory, "SilenceLimit.java")).stream().skip(1).toList();
  }
}
