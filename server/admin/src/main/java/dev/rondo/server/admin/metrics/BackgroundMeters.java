package dev.rondo.server.admin.metrics;

import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.background.JobAccount;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** What each background job gets, and how long it waits, as meters. */
public final class BackgroundMeters {
  private static final double NANOS_PER_SECOND = 1e9;

  private BackgroundMeters() {}

  /** Registers the meters. */
  public static void bind(MeterRegistry registry, BackgroundBudget budget) {
    Gauge.builder("rondo.background.budget.cpus", budget, BackgroundBudget::cpus)
        .description("How many CPUs background work may use.")
        .register(registry);
    for (BackgroundJob job : BackgroundJob.values()) {
      JobAccount account = budget.of(job);
      FunctionCounter.builder(
              "rondo.background.cpu.seconds",
              account,
              its -> its.usage().spentNanos() / NANOS_PER_SECOND)
          .description("CPU time of a background job.")
          .tag("work", job.label())
          .register(registry);
      FunctionCounter.builder(
              "rondo.background.wait.seconds",
              account,
              its -> its.usage().waitedNanos() / NANOS_PER_SECOND)
          .description("Time for which a background job has waited for its budget.")
          .tag("work", job.label())
          .register(registry);
    }
  }
}
