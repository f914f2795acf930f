package dev.rondo.server.admin.metrics;

import dev.rondo.cluster.request.transaction.TransactionCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/** The meters of a node as a member of a cluster. */
public final class ClusterMeters {
  private ClusterMeters() {}

  /**
   * Registers the meters.
   *
   * @param clockOffsetMillis by how much the machine's clock is ahead of the time of the cluster
   * @param leases the number of slots that this node holds the lease of
   */
  public static void bind(
      MeterRegistry registry,
      LongSupplier clockOffsetMillis,
      IntSupplier leases,
      TransactionCounts transactions) {
    Gauge.builder("rondo.clock.offset", () -> clockOffsetMillis.getAsLong() / 1000.0)
        .baseUnit("seconds")
        .description("By how much this machine's clock is ahead of the time of the cluster.")
        .strongReference(true)
        .register(registry);
    Gauge.builder("rondo.leases.held", leases::getAsInt)
        .description("The number of slots that this node coordinates by lease.")
        .strongReference(true)
        .register(registry);
    count(
        registry,
        transactions,
        "commits",
        TransactionCounts::commits,
        "Transactions that were committed with write intents.");
    count(
        registry,
        transactions,
        "conflicts",
        TransactionCounts::conflicts,
        "Attempts of transactions that another one, or a write, has ended.");
    count(
        registry,
        transactions,
        "repetitions",
        TransactionCounts::retries,
        "Attempts of transactions after their first, because of conflicts or failures.");
    count(
        registry,
        transactions,
        "resolved",
        TransactionCounts::resolved,
        "Write intents that were resolved without their executor.");
  }

  private static void count(
      MeterRegistry registry,
      TransactionCounts counts,
      String name,
      ToDoubleFunction<TransactionCounts> count,
      String description) {
    FunctionCounter.builder("rondo.transactions." + name, counts, count)
        .description(description)
        .register(registry);
  }
}
