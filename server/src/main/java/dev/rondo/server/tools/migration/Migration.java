package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.ClusterMaster;
import dev.rondo.server.redis.bulk.Pace;
import dev.rondo.server.redis.bulk.Server;
import dev.rondo.server.redis.client.ServerAddress;
import dev.rondo.server.redis.client.ServerErrorException;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Copies everything from one server, cluster or dump file to another server or cluster. Make one
 * with {@link #between} or {@link #ofFile}, {@link #start} it, and {@link #await} its end. Not
 * thread-safe.
 */
public final class Migration {
  private static final String KEEP = " --replace";

  private final ServerAddress target;
  private final List<MigrationTask> tasks;
  private final Problems problems;
  private final String description;
  private final List<CompletableFuture<List<Key>>> ends = new ArrayList<>();

  /**
   * The user's options.
   *
   * @param databases the only ones to copy; empty for all
   * @param replace whether the target may have other keys, which stay
   * @param retryLimitMillis how long an unreachable server is waited for
   * @param pace creates a bandwidth limiter, one for each server that is copied
   */
  public record Options(
      List<Integer> databases, boolean replace, long retryLimitMillis, Supplier<Pace> pace) {}

  private Migration(
      ServerAddress target, List<MigrationTask> tasks, Problems problems, String description) {
    this.target = target;
    this.tasks = tasks;
    this.problems = problems;
    this.description = description;
  }

  /**
   * Prepares to copy a running server or cluster. Nothing is copied yet.
   *
   * @param source if it is a master of a Redis Cluster, the others are copied, too
   * @param target any node of it
   * @throws IOException when one of them cannot be used
   */
  public static Migration between(ServerAddress source, ServerAddress target, Options options)
      throws IOException {
    try (Server from = Server.open(source);
        Server to = Server.openWhole(target)) {
      if (from.info().runId().equals(to.info().runId())) {
        throw new IOException(source + " and " + target + " are the same server");
      }
      List<Integer> databases =
          from.sizes(any -> true).keySet().stream()
              .filter(each -> options.databases().isEmpty() || options.databases().contains(each))
              .toList();
      requireDatabases(databases, to);
      boolean isEmpty = prepare(to, source.toString(), options);
      Problems problems = new Problems();
      List<MigrationTask> tasks = new ArrayList<>();
      for (ClusterMaster master : from.clusterMasters()) {
        tasks.add(
            new LiveMigration(job(target, options, isEmpty, tasks.isEmpty(), problems), master));
      }
      return new Migration(
          target,
          tasks,
          problems,
          "%s (%s%s) to %s (%s)"
              .formatted(
                  source,
                  from.info().product(),
                  tasks.size() > 1 ? ", cluster of " + tasks.size() + " masters" : "",
                  target,
                  to.info().product()));
    }
  }

  /**
   * Prepares to copy a dump file.
   *
   * @throws IOException when it is damaged, or the target cannot be used
   */
  public static Migration ofFile(Path path, ServerAddress target, Options options)
      throws IOException {
    DumpFile file = DumpFile.open(path);
    try (Server to = Server.openWhole(target)) {
      boolean isEmpty = prepare(to, String.valueOf(path.getFileName()), options);
      Problems problems = new Problems();
      MigrationTask task = new FileMigration(job(target, options, isEmpty, true, problems), file);
      return new Migration(
          target,
          List.of(task),
          problems,
          "%s to %s (%s)".formatted(path, target, to.info().product()));
    }
  }

  private static LiveMigration.Job job(
      ServerAddress target, Options options, boolean isEmpty, boolean isFirst, Problems problems) {
    return new LiveMigration.Job(
        target,
        options.databases(),
        options.replace(),
        isEmpty,
        isFirst,
        options.retryLimitMillis(),
        options.pace().get(),
        problems,
        InstantSource.system());
  }

  private static void requireDatabases(List<Integer> databases, Server target) throws IOException {
    for (int database : databases) {
      try {
        var unused = target.connection(0, database);
      } catch (ServerErrorException e) {
        throw new IOException(
            "the source has keys in database %d, and the target has no such database: give it more with --databases, or copy single databases with redis://HOST:PORT/NUMBER"
                .formatted(database),
            e);
      }
    }
  }

  /**
   * Checks that the target may be written to, and marks it.
   *
   * @return whether it has no keys
   */
  private static boolean prepare(Server target, String source, Options options) throws IOException {
    String mark = "from " + source + (options.replace() ? KEEP : "");
    Optional<String> earlier = Marker.read(target);
    long keys =
        target.sizes(any -> true).entrySet().stream()
                .filter(
                    each ->
                        options.databases().isEmpty()
                            || options.databases().contains(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum()
            - (earlier.isPresent() ? 1 : 0);
    if (earlier.isPresent() && !earlier.get().equals(mark)) {
      throw new IOException(
          "the target has an interrupted copy %s: complete that first, or delete the key rondo:import"
              .formatted(earlier.get()));
    }
    if (earlier.isEmpty() && keys > 0 && !options.replace()) {
      throw new IOException(
          "the target has %d keys already: --replace keeps them, and replaces those that the source has, too"
              .formatted(keys));
    }
    Marker.write(target, mark);
    return keys <= 0;
  }

  /** What is copied to where, for the output. */
  public String description() {
    return description;
  }

  /** Begins to copy, in the background. */
  public void start() {
    for (MigrationTask task : tasks) {
      CompletableFuture<List<Key>> end = new CompletableFuture<>();
      ends.add(end);
      Thread thread =
          new Thread(
              () -> {
                try {
                  end.complete(task.run());
                } catch (IOException | InterruptedException | RuntimeException | Error e) {
                  end.completeExceptionally(e);
                }
              },
              "rondo-import");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Ends the migration once the target has caught up. Until then it follows the source. */
  public void finish() {
    tasks.forEach(MigrationTask::finish);
  }

  /** The combined progress of all parts. */
  public Progress progress() {
    return tasks.stream().map(MigrationTask::progress).reduce(Progress::and).orElseThrow();
  }

  /** What the user should know meanwhile. */
  public List<String> warnings() {
    return tasks.stream()
        .map(MigrationTask::warning)
        .filter(warning -> !warning.isEmpty())
        .toList();
  }

  /** What could not be copied as it is. */
  public Problems problems() {
    return problems;
  }

  /**
   * Waits for the end.
   *
   * @return whether the migration ended before the timeout
   * @throws IOException when a part has failed
   */
  public boolean await(long millis) throws IOException, InterruptedException {
    try {
      CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new))
          .get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException stillUnderWay) {
      for (CompletableFuture<List<Key>> end : ends) {
        if (end.isCompletedExceptionally()) {
          return await(end);
        }
      }
      return false;
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  private static boolean await(CompletableFuture<List<Key>> failed)
      throws IOException, InterruptedException {
    try {
      failed.get();
      return true;
    } catch (ExecutionException e) {
      throw failure(e);
    }
  }

  private static IOException failure(ExecutionException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    String reason = cause instanceof IOException ? cause.getMessage() : cause.toString();
    return new IOException(reason + ". When that is repaired, the same command resumes", cause);
  }

  /**
   * Ends a successful migration: the target is no longer marked as incomplete.
   *
   * @return keys that differ, which should be none
   */
  public List<Key> complete() throws IOException {
    try (Server to = Server.openWhole(target)) {
      Marker.delete(to);
    }
    return ends.stream().flatMap(end -> end.join().stream()).toList();
  }
}
