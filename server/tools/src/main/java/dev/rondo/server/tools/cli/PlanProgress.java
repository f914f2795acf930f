package dev.rondo.server.tools.cli;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The progress of a change of the ring on all nodes together.
 *
 * @param kind the kind of change
 * @param phase prepare, move or switch
 * @param nodes the number of nodes in the old ring
 * @param targetNodes the number of nodes in the new ring
 * @param waitsFor ids of nodes that delay it
 * @param slotsTaken slots that have arrived, counted once for each node
 * @param slotsInAll slots that must move
 * @param bytesTaken bytes that arrived with them
 * @param millisLeft the estimated time of the slowest node; -1 when it is not known
 */
record PlanProgress(
    String kind,
    String phase,
    long nodes,
    long targetNodes,
    String waitsFor,
    long slotsTaken,
    long slotsInAll,
    long bytesTaken,
    long millisLeft) {
  private static final int BAR = 30;

  /** Asks all nodes that answer; empty when no change is in progress. */
  static Optional<PlanProgress> ask(ClusterQueries questions)
      throws IOException, InterruptedException {
    Map<String, Object> plan = questions.plan();
    if ("none".equals(plan.get("kind"))) {
      return Optional.empty();
    }
    long taken = 0;
    long inAll = 0;
    long bytes = 0;
    long left = -1;
    for (Map<String, Object> part : questions.plansOfAll()) {
      long done = number(part, "slots-taken");
      long all = number(part, "slots-to-take");
      taken += done;
      inAll += all;
      bytes += number(part, "bytes-taken");
      if (done > 0) {
        left = Math.max(left, number(part, "millis") * (all - done) / done);
      }
    }
    return Optional.of(
        new PlanProgress(
            String.valueOf(plan.get("kind")),
            String.valueOf(plan.get("phase")),
            number(plan, "nodes"),
            number(plan, "target-nodes"),
            String.valueOf(plan.get("waits-for")),
            taken,
            inAll,
            bytes,
            left));
  }

  private static long number(Map<String, Object> fields, String name) {
    return fields.get(name) instanceof Long number ? number : 0;
  }

  private long bytesLeft() {
    return slotsTaken == 0 ? -1 : bytesTaken * (slotsInAll - slotsTaken) / slotsTaken;
  }

  /** One readable line. */
  String line() {
    int done = slotsInAll == 0 ? 0 : (int) (slotsTaken * BAR / slotsInAll);
    StringBuilder line = new StringBuilder();
    line.append(kind).append(" (").append(nodes).append(" -> ").append(targetNodes);
    line.append(" nodes), ").append(phase).append(" [");
    line.append("#".repeat(done)).append(".".repeat(BAR - done)).append("] ");
    line.append(slotsTaken).append(" of ").append(slotsInAll).append(" slots, ");
    line.append(megabytes(bytesTaken)).append(" moved");
    if (bytesLeft() >= 0) {
      line.append(", ").append(megabytes(bytesLeft())).append(" left");
    }
    if (millisLeft >= 0) {
      line.append(", ").append((millisLeft + 999) / 1000).append(" s");
    }
    if (!waitsFor.isEmpty()) {
      line.append("; waits for ").append(waitsFor);
    }
    return line.toString();
  }

  private static String megabytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }

  /** The fields for JSON output. */
  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("kind", kind);
    fields.put("phase", phase);
    fields.put("nodes", nodes);
    fields.put("target-nodes", targetNodes);
    fields.put("waits-for", waitsFor.isEmpty() ? List.of() : List.of(waitsFor.split(",")));
    fields.put("slots-taken", slotsTaken);
    fields.put("slots-to-take", slotsInAll);
    fields.put("bytes-taken", bytesTaken);
    fields.put("bytes-left", bytesLeft());
    fields.put("millis-left", millisLeft);
    return fields;
  }
}
