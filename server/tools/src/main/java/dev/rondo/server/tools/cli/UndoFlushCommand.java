package dev.rondo.server.tools.cli;

import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.cluster.data.undo.UndoOutcome;
import dev.rondo.server.admin.doctor.FlushReport;
import dev.rondo.server.json.JsonReader;
import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.storage.version.HybridInstant;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rondo undo-flush}: restores the keys that FLUSHALL or FLUSHDB has removed. */
@Command(
    name = "undo-flush",
    description = {
      "Restores the keys that the latest FLUSHALL or FLUSHDB removed.",
      "This is possible for flush-undo-time seconds after the flush. Writes and"
          + " deletions made after the flush take precedence. It is safe to run the command"
          + " again."
    },
    sortOptions = false)
final class UndoFlushCommand implements Callable<Integer> {
  /** For how long failures are retried without any progress. */
  private static final long RETRY_MILLIS = 60_000;

  /** One step includes all parts of a large collection. */
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(11);

  private static final List<String> COLUMNS =
      List.of("flush", "time", "databases", "keys", "expires", "undone", "command");

  private static final List<UndoOutcome> ORDER =
      List.of(
          UndoOutcome.RESTORED,
          UndoOutcome.MERGED,
          UndoOutcome.KEPT,
          UndoOutcome.EXPIRED,
          UndoOutcome.IN_TRANSACTION,
          UndoOutcome.SKIPPED,
          UndoOutcome.FAILED);

  @Mixin private NodeOptions node = new NodeOptions();

  @Option(names = "--list", description = "Lists the flushes without restoring anything.")
  private boolean onlyLists;

  @Option(
      names = "--flush",
      paramLabel = "ID",
      description =
          "Undoes this flush and all later flushes of the same databases. Default: the"
              + " latest flush that removed keys")
  private @Nullable Long id;

  @Option(
      names = "--force",
      description =
          "Also restores keys and elements for which it is unknown whether they were deleted.")
  private boolean isForced;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    List<FlushReport> all = list();
    if (onlyLists) {
      TextTable.of(COLUMNS, all.stream().map(UndoFlushCommand::row).toList()).forEach(out::println);
      return 0;
    }
    FlushReport chosen = choose(all);
    out.println("Undoing: " + describe(chosen));
    out.flush();
    boolean isComplete = undo(chosen.flush(), out);
    for (FlushReport other : all) {
      if (isComplete && includes(chosen.flush(), other.flush())) {
        node.ask(List.of(List.of("UNDOFLUSH", "DONE", Long.toString(other.flush().time()))));
      } else if (!other.isUndone() && !includes(chosen.flush(), other.flush())) {
        out.println("Not undone: " + describe(other) + " To undo it: " + other.undoCommand());
      }
    }
    return isComplete ? 0 : 1;
  }

  /** A node that has just failed still counts as live for a moment. */
  private List<FlushReport> list() throws IOException, InterruptedException {
    RetryPolicy retries =
        new RetryPolicy(RETRY_MILLIS, InstantSource.system(), RondoCli.sleeperOf(spec));
    while (true) {
      try {
        String json = node.ask(List.of(List.of("UNDOFLUSH", "LIST"))).getFirst().toString();
        return JsonReader.read(json, FlushReport.All.class).flushes();
      } catch (ServerErrorException e) {
        retries.afterFailure(e);
      }
    }
  }

  private FlushReport choose(List<FlushReport> all) throws IOException {
    Long wanted = id;
    return all.stream()
        .filter(each -> wanted == null || each.flush().time() == wanted)
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                (wanted == null ? "no flush is retained" : "this flush is not retained")
                    + ", so nothing was restored. Flushed data is discarded after"
                    + " flush-undo-time, and when disk space is short"));
  }

  /** Whether the undo of one flush also undoes another. */
  private static boolean includes(RetainedFlush undone, RetainedFlush other) {
    return other.time() >= undone.time() && (other.databases() & ~undone.databases()) == 0;
  }

  /** Returns whether the expected keys were found, and none has failed or was skipped. */
  private boolean undo(RetainedFlush flush, PrintWriter out)
      throws IOException, InterruptedException {
    ProgressLine progress = ProgressLine.on(spec.commandLine().getErr());
    RetryPolicy retries =
        new RetryPolicy(RETRY_MILLIS, InstantSource.system(), RondoCli.sleeperOf(spec));
    try (UndoRun run =
        new UndoRun(node.server(STEP_TIMEOUT), flush.scope(isForced), retries, progress)) {
      try {
        run.run();
      } catch (IOException e) {
        throw new IOException(
            "%s. The undo is incomplete after %,d restored keys; run it again"
                .formatted(e.getMessage(), run.count(UndoOutcome.RESTORED)),
            e);
      } finally {
        progress.end();
      }
      report(run, out);
      // a forced step does not notice that its rows are gone
      if (isForced && list().stream().noneMatch(each -> each.flush().time() == flush.time())) {
        throw new IOException("the flushed data was discarded during the undo");
      }
      // The estimate also counts stale copies and those of moving slots, which at most double it.
      long missing = flush.keys() - run.keys();
      if (missing > 0) {
        out.printf(
            "%,11d of the estimate not found: stale copies, or flushed data that is lost%n",
            missing);
        out.flush();
      }
      return run.count(UndoOutcome.FAILED) + run.count(UndoOutcome.SKIPPED) == 0
          && missing <= run.keys() + 1;
    }
  }

  private static void report(UndoRun run, PrintWriter out) {
    for (UndoOutcome outcome : ORDER) {
      if (outcome == UndoOutcome.RESTORED || run.count(outcome) > 0) {
        out.printf("%,11d %s%n", run.count(outcome), textOf(outcome));
      }
    }
    out.flush();
  }

  private static String textOf(UndoOutcome outcome) {
    return switch (outcome) {
      case RESTORED -> "keys restored";
      case MERGED -> "merged with elements that were written after the flush";
      case KEPT -> "left as they are: written or deleted after the flush, or restored before";
      case EXPIRED -> "expired after the flush";
      case IN_TRANSACTION -> "restored without the changes of a transaction that was open";
      case SKIPPED ->
          "skipped: many of their elements were removed after the flush; --force restores them";
      case FAILED -> "FAILED: unreadable or too large; the logs of the nodes have their digests";
    };
  }

  private static String describe(FlushReport report) {
    RetainedFlush flush = report.flush();
    return "%s at %s, which removed about %,d keys."
        .formatted(
            report.origin(), timeOf(HybridInstant.of(flush.time()).millisWithLead()), flush.keys());
  }

  private static Map<String, Object> row(FlushReport report) {
    RetainedFlush flush = report.flush();
    String databases =
        BitSet.valueOf(new long[] {flush.databases()}).stream()
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(","));
    return Map.of(
        "flush", Long.toString(flush.time()),
        "time", timeOf(HybridInstant.of(flush.time()).millisWithLead()),
        "databases", databases,
        "keys", flush.keys(),
        "expires", timeOf(flush.expiresMillis()),
        "undone", report.isUndone() ? "yes" : "no",
        "command", report.origin());
  }

  private static String timeOf(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
