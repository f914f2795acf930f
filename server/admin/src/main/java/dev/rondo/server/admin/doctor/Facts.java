package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.placement.share.Delay;
import dev.rondo.cluster.upgrade.KeptFor;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about itself, for the verdict. Moments are milliseconds since 1970.
 *
 * @param isServing false while it joins, catches up or stops
 * @param keys in all databases, copies included
 * @param hints for each node that misses writes
 * @param limits of all databases together, and of each that has data or a limit
 * @param maxClients the limit of clients
 * @param pod null without {@code kubernetes-statefulset}
 * @param leases null without a cluster
 * @param certificateExpiresMillis of the certificate that expires first; null without TLS
 * @param backupMillis when it last wrote its part of a backup; null for never
 * @param backupMaxAgeMillis {@code backup-max-age}
 * @param lacksRecipients null unless it backs up to an object store without {@code
 *     backup-recipients}
 * @param isBusOpen always false; the doctor of release 0.4.0 requires the field
 * @param hasPreviousSecret null unless {@code cluster-previous-secret} is set
 * @param hasLoneSeed null unless its settings let one seed bootstrap a cluster alone
 * @param outdatedUsers those whose configuration on it is not in effect; null for none
 * @param minReplicas {@code min-replicas-to-write}; null if it is not in force
 * @param recovery null unless it may have lost writes
 * @param openTransaction null unless it has recently failed to end one
 * @param doubts null unless it cannot learn the outcome of some of its atomic records
 * @param spreadScript the busiest script with keys of several slots; null for none
 * @param flushes what it retains of each flush; null for nothing
 * @param advisedIoThreads null unless the default of {@code io-threads} leaves CPUs unused
 * @param secrets a short hash of its users and passwords, which no finding shows; null during a
 *     rotation of the cluster secret
 * @param settings those that should be equal on all nodes
 */
public record Facts(
    String version,
    long uptimeMillis,
    boolean isServing,
    long keys,
    long clients,
    Disk disk,
    Memory memory,
    List<Hints> hints,
    List<Limit> limits,
    long maxClients,
    @Nullable Pod pod,
    @Nullable Leases leases,
    @Nullable Repair repair,
    @Nullable Move move,
    @Nullable Long certificateExpiresMillis,
    @Nullable Long backupMillis,
    long backupMaxAgeMillis,
    @Nullable Boolean lacksRecipients,
    @KeptFor(version = 12) boolean isBusOpen,
    @Nullable Boolean hasPreviousSecret,
    @Nullable Boolean hasLoneSeed,
    @Nullable List<String> outdatedUsers,
    @Nullable Long minReplicas,
    @Nullable Recovery recovery,
    @Nullable OpenTransaction openTransaction,
    @Nullable Doubts doubts,
    @Nullable SpreadScript spreadScript,
    @Nullable List<FlushReport> flushes,
    Background background,
    @Nullable Long advisedIoThreads,
    @Nullable String secrets,
    Map<String, String> settings) {

  /** Whether the node stores data outside database 0. */
  boolean usesOtherDatabases() {
    return limits.stream()
        .anyMatch(it -> it.storedBytes() > 0 && it.setting().matches("maxmemory-database [1-9].*"));
  }

  /**
   * The transactions whose outcome a node cannot learn.
   *
   * @param first some of them, each with the digests of its keys
   * @param replicas the ids of the other replicas of their keys
   */
  public record Doubts(long count, List<String> first, List<String> replicas) {}

  /**
   * The data directory and its disk.
   *
   * @param reservedBytes the setting {@code min-free-disk}
   * @param isFull whether commands that add data are refused because the disk is full
   * @param isWritable false when it is full or has failed
   * @param compressionPercent the compression ratio, times 100
   * @param savedBytes by compression; null if the node does not compress new values
   */
  public record Disk(
      long dataBytes,
      long freeBytes,
      long reservedBytes,
      boolean isFull,
      boolean isWritable,
      long compressionPercent,
      @Nullable Long savedBytes) {}

  /**
   * How the data fits the memory.
   *
   * @param storedBytes the size of all keys and values
   * @param cacheBytes how much the caches can hold
   * @param limitBytes {@code maxmemory}, if writes are refused above it; otherwise 0
   * @param reads in about the last minute
   * @param diskReads those of them that waited for the disk
   * @param fullDatabases how many databases refuse new data because of a limit; null for none
   */
  public record Memory(
      long storedBytes,
      long cacheBytes,
      long limitBytes,
      long reads,
      long diskReads,
      @Nullable Long fullDatabases) {}

  /**
   * The budget of background work.
   *
   * @param cpuPercent its rate, in hundredths of a CPU
   * @param jobs in the order of their priority
   */
  public record Background(long cpuPercent, List<JobUsage> jobs) {}

  /** What a background job has got since the start, and how long it has waited for that. */
  public record JobUsage(
      String name, long spentMillis, long waitedMillis, boolean isWaiting, boolean isStarved) {}

  /**
   * A limit of the stored data, whatever the eviction policy.
   *
   * @param setting {@code maxmemory}, or for example {@code maxmemory-database 3}
   * @param maxBytes 0 for none
   */
  public record Limit(String setting, long storedBytes, long maxBytes) {}

  /**
   * The node's pod in Kubernetes.
   *
   * @param apiError why it has repeatedly failed to read its StatefulSet; null if it can
   */
  public record Pod(boolean isTerminating, @Nullable String apiError) {}

  /**
   * The writes that another node misses.
   *
   * @param target the id of the node that misses writes
   * @param isOverflown whether hints were dropped, so that repair has to find these writes
   */
  public record Hints(String target, long count, long bytes, boolean isOverflown) {}

  /**
   * The node's leases, and the delay that limits their share.
   *
   * @param held the number of slots
   * @param roundTripMicros to each other live node, by its id
   * @param forwarding null if its clients have sent no commands on keys in the last minute
   * @param regions null unless the cluster has several, with leases of their own
   * @param hasShownOneMaster null unless a cluster client has got a slot map with one master in the
   *     last hour
   */
  public record Leases(
      long held,
      long sharePercent,
      LeaseShare.Phase phase,
      long delayMillis,
      Delay.Cause cause,
      Map<String, Long> roundTripMicros,
      @Nullable Forwarding forwarding,
      @Nullable Regions regions,
      @Nullable Boolean hasShownOneMaster) {}

  /**
   * The node's view of the other regions.
   *
   * @param tombstones on this node; none is purged while a region is unreachable
   * @param countsInRegion whether its copy counts at the LOCAL levels
   * @param doubleClaims null for none
   */
  public record Regions(
      List<Region> others,
      long tombstones,
      boolean countsInRegion,
      @Nullable List<DoubleClaim> doubleClaims) {}

  /**
   * How many locks and elements the node and another region have both given to a client.
   *
   * @param prefix of their keys; empty if it may not be shown
   */
  public record DoubleClaim(String prefix, long locks, long elements) {}

  /**
   * Another region.
   *
   * @param lagMillis the node's region has all its older writes; the highest number unless {@code
   *     isKnown}
   * @param hints those that the node keeps for it
   */
  public record Region(String name, long lagMillis, boolean isKnown, long hints, long hintBytes) {}

  /**
   * The commands on keys that the node's clients have sent in the last minute.
   *
   * @param commands positive
   * @param forwarded those of them that it sent to another node
   */
  public record Forwarding(long commands, long forwarded) {
    long percent() {
      return Math.round(100.0 * forwarded / commands);
    }
  }

  /**
   * Anti-entropy; only members of a cluster have it.
   *
   * @param slots of the pass that is in progress; 0 for none
   * @param isUrgent whether that pass was requested, or replaces dropped hints
   * @param ageMillis since the last pass ended, or since the start
   * @param intervalMillis how long a pass should take
   */
  public record Repair(
      long slotsDone,
      long slots,
      boolean isUrgent,
      long differences,
      long ageMillis,
      long intervalMillis) {}

  /**
   * The merge of the other replicas after this node may have lost writes.
   *
   * @param counts always false; the doctor of release 0.4.0 requires the field
   * @param unmerged the ids of the nodes whose copies it has yet to merge
   */
  public record Recovery(@KeptFor(version = 12) boolean counts, List<String> unmerged) {}

  /**
   * This node's part in the change of the ring that is in progress.
   *
   * @param slots that it has to fetch
   * @param stillMillis for how long it has seen no progress
   * @param bytes that it has fetched
   * @param millis for how long it has fetched
   */
  public record Move(long slotsDone, long slots, long stillMillis, long bytes, long millis) {}

  /**
   * A transaction whose keys wait for its end.
   *
   * @param id the time and the origin of its write intent
   */
  public record OpenTransaction(String id, long ledgerSlot, long ageMillis, String reason) {}

  /**
   * A script or function.
   *
   * @param runs on this node, in about the last minute
   */
  public record SpreadScript(String name, long runs) {}
}
