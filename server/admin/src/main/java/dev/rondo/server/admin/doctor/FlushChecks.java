package dev.rondo.server.admin.doctor;

import static dev.rondo.server.admin.doctor.Words.count;
import static dev.rondo.server.admin.doctor.Words.duration;

import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.storage.version.HybridInstant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reports the latest flush that can be undone, and the largest. */
final class FlushChecks {
  private FlushChecks() {}

  static void run(Survey survey, boolean showsWho, Consumer<Finding> findings) {
    List<List<FlushReport>> ofNodes = new ArrayList<>();
    int replicas = 1;
    for (Facts facts : survey.answers().values()) {
      ofNodes.add(Objects.requireNonNullElse(facts.flushes(), List.of()));
      replicas = Math.max(replicas, replicasOf(facts));
    }
    List<List<RetainedFlush>> parts =
        ofNodes.stream().map(own -> own.stream().map(FlushReport::flush).toList()).toList();
    List<FlushReport> open =
        RetainedFlush.ofCluster(parts, replicas).stream()
            .map(flush -> merged(flush, ofNodes))
            .filter(report -> !report.isUndone())
            .toList();
    Stream.concat(
            open.stream().limit(1),
            open.stream().max(Comparator.comparingLong(each -> each.flush().keys())).stream())
        .distinct()
        .map(report -> showsWho ? report : new FlushReport(report.flush(), null, null, false))
        .forEach(report -> findings.accept(finding(report, survey.nowMillis())));
  }

  private static int replicasOf(Facts facts) {
    String setting = facts.settings().getOrDefault("cluster-replicas", "");
    return setting.matches("\\d{1,3}") ? Integer.parseInt(setting) : 1;
  }

  /** The cluster metadata needs a moment to reach all nodes, so any of them may know more. */
  private static FlushReport merged(RetainedFlush flush, List<List<FlushReport>> ofNodes) {
    FlushReport merged = new FlushReport(flush, null, null, false);
    for (FlushReport each : ofNodes.stream().flatMap(List::stream).toList()) {
      if (each.flush().time() == flush.time()) {
        FlushReport origin = merged.command() == null ? each : merged;
        boolean isUndone = merged.isUndone() || each.isUndone();
        merged = new FlushReport(flush, origin.command(), origin.user(), isUndone);
      }
    }
    return merged;
  }

  private static Finding finding(FlushReport report, long nowMillis) {
    RetainedFlush flush = report.flush();
    long ageMillis = nowMillis - HybridInstant.of(flush.time()).clusterMillisAtMost(nowMillis);
    return Check.FLUSH_UNDOABLE.found(
        "%s removed about %s %s ago."
            .formatted(report.origin(), count(flush.keys(), "key"), duration(ageMillis)),
        "If that was an accident, undo it within %s (see docs/operating/UNDO-FLUSH.md):"
            .formatted(duration(Math.max(0, flush.expiresMillis() - nowMillis))),
        report.undoCommand());
  }
}
