package dev.rondo.cluster.simulation;

import dev.rondo.storage.Effort;
import java.util.Collection;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a test plays under each seed.
 *
 * @param testClass the simple name of the test's class
 * @param method the test; a parameterized one has a scenario for each of its arguments
 */
public record Scenario(String testClass, String method, Consumer<Simulation> body) {

  /** One run of a scenario; {@code failure} is null if it passed. */
  record Run(Scenario scenario, Simulation simulation, @Nullable Throwable failure) {
    Schedule schedule() {
      return simulation.schedule();
    }

    /** Describes the failure, with the command that repeats it. */
    String describe() {
      return """
      seed %d failed after %d events, at %.3f ms: %s
      run it again with:
        %s
      the last events:
      %s\
      """
          .formatted(
              simulation.seed(),
              simulation.happened(),
              simulation.nowNanos() / 1e6,
              failure,
              scenario.command(simulation.seed()),
              simulation.lastEvents());
    }
  }

  /** The scenario of the test that calls this method. */
  static Scenario ofCaller(Consumer<Simulation> body) {
    StackTraceElement test =
        Stream.of(new Throwable().getStackTrace())
            .filter(element -> element.getClassName().endsWith("Test"))
            .reduce((_, outer) -> outer)
            .orElseThrow();
    String name = test.getClassName();
    return new Scenario(name.substring(name.lastIndexOf('.') + 1), test.getMethodName(), body);
  }

  /**
   * @param onlySteps the ids of the steps to play; null for all
   */
  Run run(long seed, @Nullable Set<String> onlySteps) {
    Simulation simulation = new Simulation(seed, onlySteps);
    try {
      body.accept(simulation);
      return new Run(this, simulation, null);
    } catch (AssertionError | RuntimeException failure) {
      return new Run(this, simulation, failure);
    }
  }

  /** The command that plays a seed. Only Maven can play it at the size of an ordinary build. */
  private String command(long seed) {
    return Effort.IS_FULL && testClass.matches(".+SimulationTest")
        ? simulate(seed)
        : "scripts/test '%s#%s'%s -D%s=%d"
            .formatted(testClass, method, Effort.IS_FULL ? " -Pslow" : "", Seeds.PROPERTY, seed);
  }

  /** The command that plays only some steps of a seed. */
  String command(long seed, Collection<String> steps) {
    return simulate(seed) + " --steps " + (steps.isEmpty() ? "none" : String.join(",", steps));
  }

  private String simulate(long seed) {
    return "scripts/dev/simulate --test %s --seed %d".formatted(method, seed);
  }
}
