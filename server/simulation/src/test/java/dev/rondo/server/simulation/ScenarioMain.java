package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.Seeds;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs scenarios without Maven, for {@code scripts/dev/remove-rules}. */
final class ScenarioMain {
  private ScenarioMain() {}

  /**
   * Exits with 1 at the first failure, and prints it.
   *
   * @param scenarios each is {@code Class#method}, or {@code Class#method@seed} for one seed
   */
  public static void main(String[] scenarios) throws ClassNotFoundException {
    for (String scenario : scenarios) {
      String[] parts = scenario.split("[#@]", -1);
      if (parts.length > 2) {
        System.setProperty(Seeds.PROPERTY, parts[2]);
      } else {
        System.clearProperty(Seeds.PROPERTY);
      }
      Class<?> type = Class.forName(ScenarioMain.class.getPackageName() + "." + parts[0]);
      Method test =
          Stream.of(type.getDeclaredMethods())
              .filter(method -> method.getName().equals(parts[1]))
              .findFirst()
              .orElseThrow();
      SummaryGeneratingListener results = new SummaryGeneratingListener();
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectMethod(type, test))
                  .build(),
              results);
      TestExecutionSummary summary = results.getSummary();
      if (summary.getTotalFailureCount() > 0 || summary.getTestsSucceededCount() == 0) {
        summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
        System.exit(1);
      }
    }
  }
}
