package dev.rondo.server.admin.doctor;

import dev.rondo.server.json.Json;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The verdict as gauges. Every kind of finding has one, so that a rule can tell 0 from absent. */
public final class HealthMeters {
  private final Doctor doctor;
  private volatile @Nullable Verdict verdict;

  public HealthMeters(Doctor doctor, MeterRegistry registry) {
    this.doctor = doctor;
    Gauge.builder("rondo.health.safe", () -> read(now -> now.safe() ? 1 : 0))
        .description("1 if one more node may fail without any slot losing its quorum, otherwise 0.")
        .register(registry);
    for (Check check : Check.values()) {
      String name = Json.name(check);
      Gauge.builder(
              "rondo.health.findings",
              () ->
                  read(now ->
                      now.findings().stream().filter(each -> each.finding().equals(name)).count()))
          .description("The findings of rondo doctor.")
          .tags("finding", name, "severity", Json.name(check.severity()))
          .register(registry);
    }
  }

  /** To be called before each scrape. It waits for no node: their answers serve the next scrape. */
  public void update() {
    verdict = Verdict.of(doctor.survey());
    var _ = doctor.refresh();
  }

  private double read(ToDoubleFunction<Verdict> figure) {
    Verdict now = verdict;
    return now == null ? Double.NaN : figure.applyAsDouble(now);
  }
}
