package dev.rondo.compat.faults;

import dev.rondo.compat.apps.ExpressApplication;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Runs {@link QueuesDrill} where it may make network namespaces. */
class QueuesTest {
  @Test
  void eachJobIsDoneAndInOneStateWhileNodesAreKilledAndCutOff() throws IOException {
    ExpressApplication.requireNode();
    Drill.run(QueuesDrill.class, ExpressApplication.install().toString());
  }
}
