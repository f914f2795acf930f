package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.redis.rdb.DumpFile;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.ClusterMaster;
import dev.rondo.server.tools.client.Pace;
import dev.rondo.server.tools.client.Server;
import dev.rondo.server.tools.client.ServerInfo;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  static final String DELETIONS_UNKNOWN =
      "--replace keeps keys that the source deleted while its changes were not followed";

  private final ServerAddress target;
  private final List<RoleWatch> targetMasters = new ArrayList<>();
  private final List<MigrationTask> tasks = new ArrayList<>();
  private final Problems problems = new Problems();
  private final Options options;
  private final List<CompletableFuture<List<Key>>> ends = new ArrayList<>();
  private String description = "";

  /**
   * The user's options.
   *
   * @param extraKeys what to do with keys that only the target has
   * @param retryLimitMillis how long an unreachable server is waited for
   * @param pace creates a bandwidth limiter, one for each server that is copied
   */
  public record Options(
      Selection selection,
      ExtraKeys extraKeys,
      long retryLimitMillis,
      Supplier<Pace> pace,
      Sleeper sleeper) {}

  private Migration(ServerAddress target, Options options) {
    this.target = target;
    this.options = options;
  }

  /**
   * Prepares to copy a running server or cluster. Nothing is copied yet.
   *
   * @param source if it is a node of a Redis Cluster, all masters are copied
   * @param target any node of it
   * @throws IOException when one of them cannot be used
   */
  public static Migration between(Endpoint source, Endpoint target, Options options)
      throws IOException {
    Migration migration = new Migration(target.locate(), options);
    try (Server from = Server.openWhole(source.locate());
        Server to = Server.openWhole(migration.target)) {
      ServerInfo info = from.info();
      if (info.runId().equals(to.info().runId())) {
        throw new IOException(source + " and " + target + " are the same server");
      }
      List<RoleWatch> masters = migration.watch(source, from);
      migration.targetMasters.addAll(migration.watch(target, to));
      Map<Integer, Long> sizes = from.sizes(options.selection()::readsDatabase);
      migration.requireDatabases(sizes.keySet(), to);
      if (options.extraKeys() == ExtraKeys.DELETE) {
        requireSourceOfMirror(source, info, sizes);
      }
      boolean isEmpty =
          migration.prepare(
              to, source.toString(), info.replicationId(), info.text("master_replid2"));
      for (RoleWatch master : masters) {
        migration.tasks.add(new LiveMigration(migration.nextJob(isEmpty), master));
      }
      migration.description =
          "%s (%s%s) to %s (%s)"
              .formatted(
                  source,
                  info.product(),
                  masters.size() > 1 ? ", cluster of " + masters.size() + " masters" : "",
                  target,
                  to.info().product());
    }
    return migration;
  }

  /**
   * Prepares to copy a dump file.
   *
   * @throws IOException when it is damaged, or the target cannot be used
   */
  public static Migration ofFile(Path path, ServerAddress target, Options options)
      throws IOException {
    AppendOnlyFiles.refuse(path);
    DumpFile file = DumpFile.open(path);
    Migration migration = new Migration(target, options);
    try (Server to = Server.openWhole(target)) {
      migration.requireDatabases(file.sizes().keySet(), to);
      // a later dump has the same name, and may lack keys that were copied from this one
      String name = "%s (checksum %016x)".formatted(path.getFileName(), file.checksum());
      migration.tasks.add(
          new FileMigration(migration.nextJob(migration.prepare(to, name, "", "")), file));
      migration.description = "%s to %s (%s)".formatted(path, target, to.info().product());
    }
    return migration;
  }

  /** A forgotten or mistyped address must not empty the target. */
  private static void requireSourceOfMirror(
      Endpoint source, ServerInfo info, Map<Integer, Long> sizes) throws IOException {
    if (!info.isRondo() || sizes.values().stream().allMatch(keys -> keys == 0)) {
      throw new IOException(
          "%s %s, and --mirror would delete the keys of the target: check --host and --port"
              .formatted(
                  source,
                  info.isRondo() ? "has no keys in the selected databases" : "is not Rondo"));
    }
  }

  private List<RoleWatch> watch(Endpoint endpoint, Server server) throws IOException {
    List<RoleWatch> masters = new ArrayList<>();
    for (ClusterMaster master : server.clusterMasters()) {
      masters.add(
          new RoleWatch(endpoint, master, problems, InstantSource.system(), options.sleeper()));
    }
    return masters;
  }

  private Job nextJob(boolean targetIsEmpty) {
    return new Job(
        target,
        options.selection(),
        options.extraKeys(),
        targetIsEmpty,
        tasks.isEmpty(),
        options.retryLimitMillis(),
        options.pace().get(),
        problems,
        InstantSource.system(),
        options.sleeper());
  }

  private void requireDatabases(Set<Integer> ofSource, Server to) throws IOException {
    for (int database : ofSource) {
      int number = options.selection().targetOf(database);
      try {
        if (options.selection().readsDatabase(database)) {
          var _ = to.connection(0, number);
        }
      } catch (ServerErrorException e) {
        throw new IOException(
            "the source has keys in database %d, and the target has no such database as %d (%s): raise its setting databases, or choose with --database FROM=TO"
                .formatted(database, number, e.getMessage()),
            e);
      }
    }
  }

  /**
   * Checks that the target may be written to, and writes the marker.
   *
   * @return whether it has no keys
   */
  private boolean prepare(Server to, String source, String history, String formerHistory)
      throws IOException {
    Selection selection = options.selection();
    Marker.Attempt attempt =
        new Marker.Attempt(source, selection + options.extraKeys().option(), history);
    Optional<String> earlier = Marker.read(to);
    long keys =
        to.sizes(selection::writesDatabase).values().stream().mapToLong(Long::longValue).sum()
            - (earlier.isPresent() && selection.writesDatabase(0) ? 1 : 0);
    if (earlier.isPresent() && !attempt.resumes(earlier.get(), formerHistory)) {
      throw new IOException(
          "the target has an interrupted copy %s: complete that first, or delete the key rondo:import"
              .formatted(earlier.get().lines().findFirst().orElse("")));
    }
    if (earlier.isEmpty() && keys > 0 && options.extraKeys() == ExtraKeys.REFUSE) {
      throw new IOException(
          "the target has %d keys already: --replace overwrites them and keeps the others, which an export with --mirror deletes"
              .formatted(keys));
    }
    if (earlier.isPresent() && options.extraKeys() == ExtraKeys.KEEP && !history.isEmpty()) {
      problems.warn(DELETIONS_UNKNOWN);
    }
    Marker.write(to, attempt.text());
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
      Runnable work =
          () -> {
            try {
              end.complete(task.run());
            } catch (IOException | InterruptedException | RuntimeException | Error e) {
              end.completeExceptionally(e);
            }
          };
      Thread.ofPlatform().name("rondo-import").daemon().start(work);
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

  /** What happens to keys that only the target has. */
  public ExtraKeys extraKeys() {
    return options.extraKeys();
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
    return new IOException(reason + ". When that is fixed, the same command resumes", cause);
  }

  /**
   * Ends the migration. Unless keys differ, the marker is deleted from the target.
   *
   * @return keys that differ, which should be none
   * @throws IOException if the target has failed over
   */
  public List<Key> complete() throws IOException {
    for (RoleWatch master : targetMasters) {
      try (Server server = Server.open(master.firstAddress())) {
        var _ = master.confirm(server);
      }
    }
    List<Key> different = ends.stream().flatMap(end -> end.join().stream()).toList();
    if (different.isEmpty()) {
      try (Server to = Server.openWhole(target)) {
        Marker.delete(to);
      }
    }
    return different;
  }
}
