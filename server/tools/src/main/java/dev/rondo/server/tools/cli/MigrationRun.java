package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.json.Json;
import dev.rondo.server.tools.migration.ExtraKeys;
import dev.rondo.server.tools.migration.Migration;
import dev.rondo.server.tools.migration.Problems;
import dev.rondo.server.tools.migration.Progress;
import dev.rondo.server.tools.migration.Progress.Phase;
import dev.rondo.storage.key.Key;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Runs a migration to its end: shows the progress on standard error, ends it when the user presses
 * Enter, and prints the result.
 */
final class MigrationRun implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(MigrationRun.class);
  private static final long LOOK_MILLIS = 200;

  /** How many problems are printed; JSON has them all. */
  private static final int MAX_PRINTED = 100;

  private final Migration migration;
  private final MigrationOptions options;
  private final PrintWriter out;
  private final PrintWriter err;
  private final ProgressLine display;
  private volatile boolean hasEnded;

  MigrationRun(CommandLine line, Migration migration, MigrationOptions options)
      throws InterruptedException {
    this.migration = migration;
    this.options = options;
    this.out = line.getOut();
    this.err = line.getErr();
    this.display = ProgressLine.on(err);
  }

  /** Returns the exit code: 1 if anything was not copied exactly, or an export left extra keys. */
  @Override
  public Integer call() throws IOException, InterruptedException {
    err.println("copying " + migration.description());
    Runtime.getRuntime().addShutdownHook(new Thread(this::interrupted, "rondo-import-interrupted"));
    try {
      follow();
      List<Key> different = migration.complete();
      display.end();
      return report(different);
    } finally {
      hasEnded = true;
    }
  }

  private void interrupted() {
    if (!hasEnded) {
      display.say(
          "rondo: interrupted. The copy is not complete: run the same command before using it");
    }
  }

  private void follow() throws IOException, InterruptedException {
    if (options.isOnce()) {
      migration.finish();
    }
    migration.start();
    boolean isAsked = options.isOnce();
    while (!migration.await(LOOK_MILLIS)) {
      Progress progress = migration.progress();
      show(progress);
      if (progress.phase() == Phase.FOLLOWING && !isAsked) {
        isAsked = true;
        migration.warnings().forEach(warning -> display.say("rondo: warning: " + warning));
        display.say(
            "Everything is copied, and changes are followed. For the cutover, stop the application and"
                + " press Enter.");
        finishOnEnter();
      }
    }
  }

  private void show(Progress progress) {
    if (progress.phase() == Phase.ENDED) {
      return;
    }
    String stats = "%,d keys copied".formatted(progress.copied());
    display.show(
        progress.phase().name().toLowerCase(Locale.ROOT),
        progress.phase() == Phase.FOLLOWING
            ? -1
            : (double) progress.done() / Math.max(1, progress.total()),
        progress.waiting() == 0
            ? stats
            : stats + ", %,d changed keys wait".formatted(progress.waiting()),
        progress.stallReason());
  }

  private void finishOnEnter() {
    Runnable reader =
        () -> {
          // not closed: standard input belongs to the process
          BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
          try {
            if (in.readLine() != null) {
              migration.finish();
            }
          } catch (IOException e) {
            LOG.debug("standard input cannot be read", e);
          }
        };
    Thread.ofPlatform().name("rondo-import-enter").daemon().start(reader);
  }

  private int report(List<Key> different) {
    Problems problems = migration.problems();
    problems.warnings().forEach(warning -> err.println("rondo: warning: " + warning));
    Map<String, String> refused = problems.refused(options.keyNames()::of);
    Map<String, String> reduced = problems.reduced(options.keyNames()::of);
    Progress progress = migration.progress();
    boolean isComplete =
        different.isEmpty()
            && refused.isEmpty()
            && reduced.isEmpty()
            && problems.unnamed() == 0
            && problems.extraKeys() == 0;
    if (options.isJson()) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("copied", progress.copied());
      fields.put("bytes", progress.bytes());
      fields.put("different", different.stream().map(options.keyNames()::of).toList());
      fields.put("refused", refused);
      fields.put("reduced", reduced);
      fields.put("unnamed", problems.unnamed());
      fields.put("extra", problems.extraKeys());
      out.println(Json.of(fields));
      return isComplete ? 0 : 1;
    }
    out.println(
        "copied %,d keys (changed ones repeatedly), %,d MB"
            .formatted(progress.copied(), progress.bytes() / 1_000_000));
    print("were not copied", refused);
    print("were copied incompletely", reduced);
    Map<String, String> differences = new LinkedHashMap<>();
    different.forEach(
        key -> differences.put(options.keyNames().of(key), "differs from the source"));
    print("differ", differences);
    if (!different.isEmpty()) {
      out.println("If the application is still writing, stop it and run the same command again");
    }
    if (problems.unnamed() > 0) {
      out.println("%,d more have problems".formatted(problems.unnamed()));
    }
    if (problems.extraKeys() > 0) {
      out.println(
          "%,d keys exist only in the target, and may be sessions that have ended: --mirror deletes them"
              .formatted(problems.extraKeys()));
    }
    if (isComplete) {
      out.println(
          migration.extraKeys() == ExtraKeys.KEEP
              ? "all keys of the source are equal in the target; its other keys were not compared"
              : "no difference in keys, types, values and expiries");
    }
    return isComplete ? 0 : 1;
  }

  private void print(String what, Map<String, String> problems) {
    if (problems.isEmpty()) {
      return;
    }
    out.println("%,d keys %s:".formatted(problems.size(), what));
    problems.entrySet().stream()
        .limit(MAX_PRINTED)
        .forEach(problem -> out.println("  " + problem.getKey() + ": " + problem.getValue()));
    if (problems.size() > MAX_PRINTED) {
      out.println("  and more: --json names them all");
    }
  }
}
