package dev.rondo.server.tools.sizing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CeilingsTest {
  private static final SizePlan.Machine MACHINE =
      new SizePlan.Machine(8, Costs.of(BuiltInCosts.RUN), 70, 50, 1, 0.2);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "log writer | log writer, SET",
        "table writer | table writer, touched sessions",
        "read threads | 28 read threads, 0.2 ms per read",
        "expiry sweeper | expiry sweeper, 0.2 ms per read",
        "purge | purge, 0.2 ms per read",
        "collector | collector, 0.2 ms per read"
      })
  void agreeWithTheManual(String stage, String row) throws IOException {
    String line =
        Files.readAllLines(WorkingTree.resolve("docs/reference/RESULTS.md")).stream()
            .filter(each -> each.startsWith("| " + row + " |"))
            .findFirst()
            .orElseThrow();
    double ceiling = Double.parseDouble(line.split("\\|", -1)[3].replace(",", ""));
    double ends = stage.equals("table writer") ? 0 : ceiling;

    assertThat(Ceilings.uses(ceiling, ends, ceiling, 28, MACHINE))
        .filteredOn(use -> use.resource().equals(stage))
        .singleElement()
        .satisfies(use -> assertThat(use.share()).isCloseTo(1, withinPercentage(15)));
  }
}
