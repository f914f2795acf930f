package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupName;
import dev.rondo.server.admin.backup.BackupRing;
import dev.rondo.server.admin.backup.BackupSummary;
import dev.rondo.server.admin.backup.NodeBackups;
import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.cli.ClusterSnapshot.Outcome;
import dev.rondo.server.tools.cli.NodeOptions.Address;
import dev.rondo.server.tools.client.Server;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes one backup: takes a snapshot, lets the nodes store it, and records that it is complete. */
final class BackupRun {
  private static final int MAX_ATTEMPTS = 5;

  /** Between two attempts, so that no request waits for both. */
  private static final Duration BACKOFF = Duration.ofSeconds(1);

  private static final Duration COUNT_LIMIT = Duration.ofSeconds(30);

  /**
   * What a run has written.
   *
   * @param consistent whether the parts are one snapshot
   * @param retentionFailed whether old backups could not be deleted
   * @param dataCentre the only one that was backed up; null for all
   * @param nodes the fields of each node's part, or why it has none
   */
  public record Result(
      String name,
      boolean complete,
      boolean consistent,
      List<Map<String, Object>> nodes,
      boolean retentionFailed,
      @Nullable String dataCentre) {}

  private final NodeOptions node;
  private final ClusterQueries queries;
  private final List<String> options;
  private final List<String> keep;
  private final Duration limit;
  private final @Nullable String region;
  private final Sleeper sleeper;
  private final Consumer<String> warnings;

  /**
   * @param options DIRECTORY and FULL, as arguments of BACKUP
   * @param keep KEEP and its count, or nothing
   * @param limit how long a node may take
   * @param region the only data centre to back up; null for all
   */
  BackupRun(
      NodeOptions node,
      List<String> options,
      List<String> keep,
      Duration limit,
      @Nullable String region,
      Sleeper sleeper,
      Consumer<String> warnings) {
    this.region = region;
    this.node = node;
    this.queries = new ClusterQueries(node);
    this.options = options;
    this.keep = keep;
    this.limit = limit;
    this.sleeper = sleeper;
    this.warnings = warnings;
  }

  /** Backs up a single node, or the named member of a cluster without the others. */
  Result ofNode() throws IOException, InterruptedException {
    if (isSingleNode()) {
      return ofAllNodes();
    }
    warnings.accept(
        "this backs up one node. 'rondo backup list' shows a backup that lacks the parts of other"
            + " nodes as incomplete");
    try (ClusterSnapshot part = connect(List.of(node.address()))) {
      List<Map<String, Object>> rows = rowsOf(part, part.writeIndependently(keep));
      boolean retentionFailed =
          part.failures()
              .values()
              .removeIf(e -> String.valueOf(e.getMessage()).contains(NodeBackups.RETENTION_FAILED));
      return new Result(
          part.name(),
          part.failures().isEmpty() && part.absent().isEmpty(),
          false,
          rows,
          retentionFailed,
          null);
    }
  }

  private boolean isSingleNode() throws IOException, InterruptedException {
    try {
      return !queries.isCluster();
    } catch (ServerErrorException e) {
      if (e.code().equals("NOPERM")) {
        return false;
      }
      throw e;
    }
  }

  Result ofAllNodes() throws IOException, InterruptedException {
    Long keys = countKeys();
    for (int attempt = 1; ; attempt++) {
      Map<Address, String> down = new LinkedHashMap<>();
      try (ClusterSnapshot snapshot = connect(liveNodes(down))) {
        snapshot.absent().putAll(down);
        Outcome outcome = snapshot.take();
        if (outcome != Outcome.MISSED || attempt == MAX_ATTEMPTS) {
          return finish(snapshot, outcome, keys);
        }
        snapshot
            .failures()
            .forEach((address, cause) ->
                warnings.accept(
                    "trying again, because " + address + " failed: " + cause.getMessage()));
      }
      sleeper.sleep(BACKOFF);
    }
  }

  /** A cluster that cannot count its keys is still backed up. */
  private @Nullable Long countKeys() {
    try (Server server = Server.open(node.server(COUNT_LIMIT))) {
      return server.sizes(_ -> true).values().stream().mapToLong(Long::longValue).sum();
    } catch (IOException e) {
      warnings.accept("the keys cannot be counted: " + e.getMessage());
      return null;
    }
  }

  /** The lower of two counts, because a flush since the first must not look like a loss. */
  private @Nullable Long recount(@Nullable Long keys) {
    Long after = keys == null ? null : countKeys();
    return keys != null && after != null && after < keys ? after : keys;
  }

  private List<Address> liveNodes(Map<Address, String> down)
      throws IOException, InterruptedException {
    if (isSingleNode()) {
      return List.of(node.address());
    }
    List<Address> live = new ArrayList<>();
    for (Map<String, Object> member : queries.members()) {
      if (region != null && !region.equals(member.get("data-centre"))) {
        continue;
      }
      if ("live".equals(member.get("status"))) {
        live.add(ClusterQueries.address(member));
      } else if (!"left".equals(member.get("state"))) {
        down.put(ClusterQueries.address(member), "not reachable: " + member.get("status"));
      }
    }
    if (live.isEmpty() && region != null) {
      throw new IOException("no live node is in the data centre " + region);
    }
    return Collections.unmodifiableList(live);
  }

  private ClusterSnapshot connect(List<Address> nodes) {
    ClusterSnapshot snapshot =
        new ClusterSnapshot(node, limit, BackupName.of(InstantSource.system().instant()), options);
    nodes.forEach(snapshot::connect);
    return snapshot;
  }

  private Result finish(ClusterSnapshot snapshot, Outcome outcome, @Nullable Long keys)
      throws IOException, InterruptedException {
    Map<Address, RedisValue> parts = Map.of();
    List<BackupRing> rings = outcome == Outcome.TAKEN ? snapshot.rings() : List.of();
    boolean hasAllRings = !rings.isEmpty() && rings.size() == snapshot.participants().size();
    long found = rings.stream().mapToLong(BackupRing::keys).sum();
    Long expected =
        hasAllRings && BackupSummary.shortfall(keys, found).isPresent() ? recount(keys) : keys;
    if (hasAllRings
        && isReported(
            gap(rings, rings.stream().map(BackupRing::node).toList())
                .or(() -> BackupSummary.shortfall(expected, found)))) {
      snapshot.cancel(); // no retention would delete the parts of scheduled runs that keep failing
    } else if (outcome == Outcome.TAKEN) {
      parts = snapshot.write();
    }
    BackupSummary summary = summaryOf(parts, expected);
    boolean hasAllKeys =
        !parts.isEmpty()
            && snapshot.failures().isEmpty()
            && !isReported(gap(rings, summary.nodes()));
    if (hasAllKeys && !snapshot.absent().isEmpty()) {
      warnings.accept(
          "unreachable nodes have no part; most replicas of each key have one."
              + " Writes that only those nodes have, as at LOCAL_QUORUM in a lost data centre, are missing");
    }
    Map<Address, IOException> undeleted = Map.of();
    if (hasAllKeys) {
      snapshot.failures().putAll(snapshot.commit(summary.encode(), List.of()));
      // old backups are deleted only once the new one is complete in all repositories
      if (!keep.isEmpty() && snapshot.failures().isEmpty()) {
        undeleted = snapshot.commit(summary.encode(), keep);
        undeleted.forEach((address, cause) ->
            warnings.accept(address + " cannot delete old backups: " + cause.getMessage()));
      }
    }
    return new Result(
        snapshot.name(),
        hasAllKeys && snapshot.failures().isEmpty(),
        outcome == Outcome.TAKEN,
        rowsOf(snapshot, parts),
        !undeleted.isEmpty(),
        region);
  }

  private boolean isReported(Optional<String> gap) {
    gap.ifPresent(reason -> warnings.accept("the backup is not complete: " + reason));
    return gap.isPresent();
  }

  private Optional<String> gap(List<BackupRing> rings, List<String> parts) {
    return rings.isEmpty()
        ? Optional.of("no node has answered BACKUP RING; the user may lack that permission")
        : rings.stream().flatMap(ring -> ring.gap(parts, region).stream()).findFirst();
  }

  private BackupSummary summaryOf(Map<Address, RedisValue> parts, @Nullable Long keys)
      throws IOException {
    List<String> nodes = new ArrayList<>();
    long bytes = 0;
    for (RedisValue part : parts.values()) {
      nodes.add(ClusterQueries.field(part.fields(), "node").toString());
      bytes += ClusterQueries.field(part.fields(), "bytes").number();
    }
    BackupSummary summary = BackupSummary.of(nodes, bytes, parts.isEmpty() ? keys : recount(keys));
    return region == null ? summary : summary.limitedTo(region);
  }

  private static List<Map<String, Object>> rowsOf(
      ClusterSnapshot snapshot, Map<Address, RedisValue> parts) throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Address address : snapshot.participants()) {
      IOException failure = snapshot.failures().get(address);
      RedisValue part = parts.get(address);
      String result = part == null ? "cancelled" : "ok";
      Map<String, Object> row =
          row(address, failure == null ? result : String.valueOf(failure.getMessage()));
      if (part != null) {
        row.putAll(ClusterQueries.plain(part));
      }
      rows.add(row);
    }
    snapshot.absent().forEach((address, reason) -> rows.add(row(address, reason)));
    return rows;
  }

  private static Map<String, Object> row(Address address, String result) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("address", address.toString());
    row.put("result", result);
    return row;
  }
}
