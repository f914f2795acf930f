package dev.rondo.compat.faults;

import dev.rondo.compat.apps.ExpressApplication;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Applications survive the loss of the node that they talk to. */
class FailoverTest {
  @BeforeAll
  static void installClients() throws IOException {
    ExpressApplication.requireNode();
    ExpressApplication.install();
  }

  @Test
  void rollingRestartFailsNoRequestAndClientsOfSentinelLeaveAFailedNode() {
    Drill.run(FailoverDrill.class);
  }
}
