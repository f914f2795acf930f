package dev.rondo.server.tools.bench;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides a run into intervals and phases. A request counts in those in which it was due, so an
 * interval is reported when its last request has ended.
 */
final class Timeline {
  private final long intervalNanos;
  private final Consumer<IntervalStats> progress;
  private final Tally total;
  private final Deque<Tally> open = new ArrayDeque<>();
  private final Deque<Tally> phases = new ArrayDeque<>();
  private final List<IntervalStats> intervals = new ArrayList<>();
  private List<Tally> current = List.of();

  Timeline(long startNanos, long intervalNanos, Consumer<IntervalStats> progress) {
    this.intervalNanos = intervalNanos;
    this.progress = progress;
    this.total = new Tally("total", startNanos);
    begin(open, "", startNanos);
  }

  /** The tallies of a time; none during the warm-up. */
  List<Tally> at(long nanos) {
    while (nanos - open.getLast().startNanos >= intervalNanos) {
      begin(open, "", open.getLast().startNanos + intervalNanos);
    }
    return nanos < total.startNanos ? List.of() : current;
  }

  void beginPhase(String name, long nanos) {
    if (phases.size() < Bench.MAX_PHASES) {
      begin(phases, name, Math.max(nanos, total.startNanos));
    }
  }

  private void begin(Deque<Tally> series, String name, long nanos) {
    if (!series.isEmpty()) {
      series.getLast().endNanos = nanos;
    }
    series.add(new Tally(name, nanos));
    current =
        phases.isEmpty()
            ? List.of(total, open.getLast())
            : List.of(total, open.getLast(), phases.getLast());
  }

  void disconnected(long nanos) {
    if (nanos >= total.startNanos) {
      current.forEach(tally -> tally.disconnects++);
    }
  }

  /** No request is due from this time on. */
  void end(long nanos) {
    current.forEach(tally -> tally.endNanos = Math.max(nanos, tally.startNanos));
  }

  void reportComplete() {
    while (!open.isEmpty() && open.element().isComplete()) {
      IntervalStats stats = open.remove().stats(total.startNanos);
      intervals.add(stats);
      progress.accept(stats);
    }
  }

  BenchReport report(BenchReport.@Nullable Writes writes, Map<String, Long> errors) {
    return new BenchReport(
        total.stats(total.startNanos),
        writes,
        errors,
        phases.stream().map(phase -> phase.stats(total.startNanos)).toList(),
        intervals,
        null);
  }
}
