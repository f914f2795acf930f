package dev.rondo.compat.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.io.TempDir;

class ShowNodeErrorsTest {
  private static final String ERROR =
      "time=%d level=ERROR thread=loop-1 logger=Scripts event=script-failed\n"
          + "java.lang.IllegalStateException: no interpreter\n"
          + "\tat a.Frame\n".repeat(50)
          + "Caused by: java.io.IOException: Unable to locate the library path\n";
  private static final String INFO = "time=0 level=INFO thread=main logger=Node event=started\n";

  @TempDir Path homes;

  private Path write(String node, String output) throws IOException {
    Path home = Files.createDirectory(homes.resolve(node));
    return Files.writeString(home.resolve(ServerProcess.OUTPUT), output);
  }

  @Test
  void showsEachErrorOfARecentNodeOnceWithItsCause() throws IOException {
    write("failing", INFO + ERROR.formatted(1) + ERROR.formatted(2) + INFO.repeat(10_000));
    write("healthy", INFO);
    Files.setLastModifiedTime(write("earlier", ERROR.formatted(0)), FileTime.fromMillis(1000));

    assertThat(ShowNodeErrors.errorsSince(2000, homes))
        .singleElement()
        .asString()
        .contains("failing")
        .containsOnlyOnce("event=script-failed")
        .containsOnlyOnce("Unable to locate the library path")
        .doesNotContain("level=INFO")
        .hasLineCount(8);
  }

  @Test
  void appliesToEveryTest() {
    assertThat(ServiceLoader.load(Extension.class))
        .hasAtLeastOneElementOfType(ShowNodeErrors.class);
  }
}
