package dev.rondo.compat.faults;

import dev.rondo.compat.support.Program;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Runs {@link CentresDrill} where it may make network namespaces and can hold packets back. */
class CentresTest {
  @Test
  void twoDataCentresServeOnTheirOwn() {
    for (String program : DelayLine.PROGRAMS) {
      boolean isThere =
          Program.run(Duration.ofSeconds(10), "", List.of("sh", "-c", "command -v " + program))
                  .exitCode()
              == 0;
      Assumptions.assumeTrue(isThere, "no " + program + " here, which delays packets");
    }
    Drill.run(CentresDrill.class);
  }
}
