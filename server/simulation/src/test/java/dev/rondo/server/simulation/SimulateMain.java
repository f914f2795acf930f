package dev.rondo.server.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.rondo.cluster.simulation.Scenario;
import dev.rondo.cluster.simulation.Search;
import dev.rondo.cluster.simulation.Seeds;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.slf4j.LoggerFactory;

/**
 * The program behind {@code scripts/dev/simulate}, whose flags it gets as system properties. Exits
 * with 1 if a seed fails, and with 2 if no scenario has the name.
 */
final class SimulateMain {
  private static final String PREFIX = "rondo.simulation.";

  private SimulateMain() {}

  public static void main(String[] arguments) {
    Integer minutes = Integer.getInteger(PREFIX + "minutes");
    boolean reduces = Boolean.getBoolean(PREFIX + "reduce");
    if (reduces || System.getProperty(Seeds.PROPERTY) == null) { // the logs of many runs would mix
      ((Logger) LoggerFactory.getLogger("dev.rondo")).setLevel(Level.OFF);
    }
    boolean hasPassed;
    if (minutes != null) {
      hasPassed = search(Duration.ofMinutes(minutes));
    } else if (reduces) {
      long seed = Long.getLong(Seeds.PROPERTY);
      hasPassed = scenarios().stream().allMatch(each -> Search.reduce(each, seed, System.out));
    } else {
      TestExecutionSummary summary = runTests(true);
      hasPassed = summary.getTotalFailureCount() == 0;
      System.out.printf(
          "%d scenarios passed, %d failed%n",
          summary.getTestsSucceededCount(), summary.getTotalFailureCount());
    }
    System.exit(hasPassed ? 0 : 1);
  }

  private static boolean search(Duration duration) {
    long endNanos = System.nanoTime() + duration.toNanos();
    Search.Options options =
        new Search.Options(
            Long.getLong(Seeds.FROM_PROPERTY, ThreadLocalRandom.current().nextInt(1, 1 << 30)),
            Integer.getInteger(Seeds.COUNT_PROPERTY, 1),
            Integer.getInteger(PREFIX + "jobs"),
            Boolean.getBoolean(PREFIX + "keep-going"),
            () -> System.nanoTime() - endNanos < 0);
    System.out.println("simulate: the seeds from " + options.firstSeed() + " on");
    return new Search(scenarios(), options, System.out).run();
  }

  private static List<Scenario> scenarios() {
    return Seeds.collect(() -> {
      if (runTests(false).getTotalFailureCount() > 0) {
        System.exit(1);
      }
    });
  }

  private static TestExecutionSummary runTests(boolean inParallel) {
    SummaryGeneratingListener results = new SummaryGeneratingListener();
    String parallel = "junit.jupiter.execution.parallel.";
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    DiscoverySelectors.selectPackage(SimulateMain.class.getPackageName()),
                    DiscoverySelectors.selectClass(
                        "dev.rondo.cluster.membership.gossip.MembershipSimulationTest"))
                .filters((PostDiscoveryFilter) test -> FilterResult.includedIf(isChosen(test)))
                .configurationParameter(parallel + "enabled", "" + inParallel)
                .configurationParameter(parallel + "mode.classes.default", "concurrent")
                .configurationParameter(parallel + "config.strategy", "fixed")
                .configurationParameter(
                    parallel + "config.fixed.parallelism", System.getProperty(PREFIX + "jobs"))
                .build(),
            results);
    TestExecutionSummary summary = results.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    if (summary.getTestsFoundCount() == 0) {
      System.err.println("simulate: no scenario " + System.getProperty(PREFIX + "test"));
      System.exit(2);
    }
    return summary;
  }

  /** As in Maven, a plus sign separates names, and {@code *} and {@code ?} are wildcards. */
  private static boolean isChosen(TestDescriptor test) {
    String names =
        Pattern.quote(System.getProperty(PREFIX + "test", "*"))
            .replace("*", "\\E.*\\Q")
            .replace("?", "\\E.\\Q")
            .replace("+", "\\E|\\Q");
    return test.getSource().orElse(null) instanceof MethodSource source
        && source.getMethodName().matches(names);
  }
}
