package dev.rondo.server.admin.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** How many of its clients' commands on keys this node forwards. Thread-safe. */
public final class ForwardedShare {
  /** One minute. */
  static final int WINDOW_TICKS = 240;

  /** Commands that ran on this node, and those that it sent to another. */
  public record Counts(long local, long forwarded) {}

  private final LongSupplier local;
  private final LongSupplier forwarded;

  /** The totals at the last ticks, the oldest first. */
  @GuardedBy("this")
  private final Deque<Counts> totals = new ArrayDeque<>();

  /** Both suppliers return totals since the start. */
  public ForwardedShare(LongSupplier local, LongSupplier forwarded) {
    this.local = local;
    this.forwarded = forwarded;
    totals.add(new Counts(0, 0));
  }

  /** To be called four times per second. */
  public synchronized void tick() {
    if (totals.size() == WINDOW_TICKS) {
      totals.removeFirst();
    }
    totals.addLast(new Counts(local.getAsLong(), forwarded.getAsLong()));
  }

  public synchronized Counts lastMinute() {
    Counts before = totals.getFirst();
    return new Counts(
        local.getAsLong() - before.local(), forwarded.getAsLong() - before.forwarded());
  }

  /** Registers the totals. */
  public void bind(MeterRegistry registry) {
    count(registry, "local", local);
    count(registry, "forwarded", forwarded);
  }

  private static void count(MeterRegistry registry, String route, LongSupplier total) {
    FunctionCounter.builder("rondo.routed.commands", total, LongSupplier::getAsLong)
        .tag("route", route)
        .description("Commands on keys from this node's clients, by where they ran.")
        .register(registry);
  }
}
