package dev.rondo.server.tools.sizing;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.ThreadPlan;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes that a load needs in each region, all nodes being equal. A region is planned for the
 * worst case: it has all users, and sends their writes to the other regions.
 *
 * @param nodes how many nodes each region has
 * @param readMicros CPU time of a read in microseconds, of all nodes together
 * @param writeMicros CPU time of a write
 * @param churnCores CPUs that the expiry of sessions keeps busy, of all nodes together
 * @param cores CPUs that the load keeps busy, including those
 * @param memoryBytes {@code node-memory} of each node
 * @param diskBytes disk space of each node
 * @param networkBytes what each node sends per second, and about what it receives
 * @param replaceSeconds how long a new node takes to fetch the sessions of a lost one
 * @param hasLeader whether one node of each region holds all leases
 * @param degraded the load of the busiest node while the allowed number of others is down
 */
public record SizePlan(
    int nodes,
    double readMicros,
    double writeMicros,
    double churnCores,
    double cores,
    long memoryBytes,
    long diskBytes,
    long networkBytes,
    long replaceSeconds,
    boolean hasLeader,
    NodeLoad degraded) {
  /** The share of its CPUs, its disk and each serial stage that a node should use. */
  public static final double TARGET = 0.7;

  /** The share of the sessions that the nodes keep in memory: the others are read from the disk. */
  public static final double IN_MEMORY = 0.2;

  /** Replaced and expired sessions may take as much of the disk as the present ones. */
  public static final int DISK_FACTOR = 2;

  /** The event loops, and one CPU each for the store and for garbage collection. */
  public static final int MAX_USED_CORES = ThreadPlan.MAX_LOOPS + 2;

  /** A topology with more nodes does not fit a gossip packet, see docs/reference/LIMITS.md. */
  public static final int MAX_NODES = 300;

  /**
   * The speed of a join; see docs/reference/PERFORMANCE.md. The default move-bandwidth allows it.
   */
  private static final long MOVE_BYTES_PER_SECOND = 55_000_000;

  // What a session takes beside its value: on the disk, in memory, and in a message.
  private static final int ROW_BYTES = 100;
  private static final int CACHED_BYTES = 200;
  private static final int MESSAGE_BYTES = 150;

  /** The key, the version, and a share of the batch, its reply and the packet headers. */
  private static final int WAN_RECORD_BYTES = 250;

  /** The bytes that the collector reads to free one. It writes the live ones again. */
  private static final double COLLECTOR_READS = 1.3;

  /** A body is written once, and the collector moves three in ten. */
  private static final double BODY_WRITES = 1.3;

  /** The rest of a row goes to the log, the table and the expiry index, and is compacted. */
  private static final int ROW_WRITES = 10;

  /** A read from the disk fetches whole blocks. */
  private static final int DISK_BLOCK_BYTES = 4096;

  // The CPU time of zstd for a kilobyte of a session.
  private static final double COMPRESS_MICROS = 5;
  private static final double DECOMPRESS_MICROS = 2;

  /** What the sessions of docs/reference/PERFORMANCE.md reach. */
  private static final double TYPICAL_COMPRESSION_RATIO = 3;

  private static final double TOMBSTONE_SECONDS = 600;
  private static final double MICROS_PER_SECOND = 1e6;
  private static final long GB = 1L << 30;
  private static final long MAX_MEMORY_BYTES = 64 * GB;

  /**
   * The workload that a cluster must handle.
   *
   * @param sessions how many there are at once
   * @param sessionBytes the size of each
   * @param compressionRatio that size over the stored one
   * @param sessionSeconds from a session's creation to its expiry; 0 if none expires
   * @param reads per second
   * @param writes per second
   * @param diskShare the share of the reads that need the disk
   * @param clusterClients whether clients send each request to its leaseholder
   * @param copies N, the replicas of each session in each region
   * @param failures how many nodes may fail at once
   */
  public record Load(
      long sessions,
      long sessionBytes,
      double compressionRatio,
      double sessionSeconds,
      double reads,
      double writes,
      double diskShare,
      boolean clusterClients,
      int copies,
      int failures,
      int regions) {
    Load withSetup(boolean hasClusterClients, double ratio) {
      return new Load(
          sessions,
          sessionBytes,
          ratio,
          sessionSeconds,
          reads,
          writes,
          diskShare,
          hasClusterClients,
          copies,
          failures,
          regions);
    }

    /** The bytes per second from a region that has all users to each other region. */
    public long wanBytes() {
      return Math.round(writes * (sessionBytes + WAN_RECORD_BYTES));
    }

    /** How many nodes may fail while every session still has a majority of its replicas. */
    public int tolerable() {
      return copies - (copies / 2 + 1);
    }

    /** The size of a session in memory and on the disk. */
    double storedBytes() {
      return sessionBytes / compressionRatio;
    }

    /** The bytes of a session that pass through zstd, in kilobytes. */
    double compressedKilobytes() {
      return compressionRatio > 1 ? sessionBytes / 1024.0 : 0;
    }

    /** The sessions that expire per second. */
    public double ends() {
      return sessionSeconds == 0 ? 0 : sessions / sessionSeconds;
    }
  }

  /**
   * The hardware of each node.
   *
   * @param diskReadMicros the CPU time of a read from the disk
   * @param endMicros the CPU time of a session's expiry and purge on one replica
   * @param diskBandwidth bytes per second, read and written together
   * @param diskMillis the latency of a read from the disk
   */
  public record Machine(
      int cores,
      Costs costs,
      double diskReadMicros,
      double endMicros,
      long diskBandwidth,
      double diskMillis) {}

  /** The share of a resource that a node uses. */
  public record Use(String resource, double share) {}

  /**
   * What one node has to do.
   *
   * @param diskReads per second
   * @param diskTraffic bytes per second, read and written together
   * @param cpu the share of the CPUs that a node can use
   * @param disk the share of the disk's bandwidth
   * @param stages the shares of the serial ceilings
   */
  public record NodeLoad(
      double diskReads, long diskTraffic, double cpu, double disk, List<Use> stages) {
    private static final Comparator<Use> BY_SHARE = Comparator.comparingDouble(Use::share);

    public Use busiestStage() {
      return Collections.max(stages, BY_SHARE);
    }

    /** The resource that decides the number of nodes. */
    public Use limit() {
      return Collections.max(
          List.of(new Use("CPU", cpu), new Use("disk bandwidth", disk), busiestStage()), BY_SHARE);
    }
  }

  /**
   * The smallest cluster that handles a load even with the allowed number of nodes down.
   *
   * @throws IllegalArgumentException when {@value #MAX_NODES} nodes are too few
   */
  public static SizePlan of(Load load, Machine machine) {
    for (int nodes = Math.max(1, load.copies()); nodes <= MAX_NODES; nodes++) {
      SizePlan plan = withNodes(nodes, load, machine);
      if (plan.isEnough()) {
        return plan;
      }
    }
    boolean fitsWithClusterClients =
        withNodes(MAX_NODES, load.withSetup(true, load.compressionRatio()), machine).isEnough();
    throw new IllegalArgumentException(
        "%d nodes of %d CPUs are too few for this load; the limit: %s%s"
            .formatted(
                MAX_NODES,
                machine.cores(),
                withNodes(MAX_NODES, load, machine).degraded().limit().resource(),
                fitsWithClusterClients ? ". They suffice with clients in cluster mode" : ""));
  }

  /** The cost of a load on the given number of nodes. */
  public static SizePlan withNodes(int nodes, Load load, Machine machine) {
    int loops = ThreadPlan.eventLoops(Config.defaults(), machine.cores());
    PeerTraffic traffic =
        new PeerTraffic(
            nodes,
            loops,
            load.copies(),
            load.regions(),
            load.clusterClients(),
            load.reads(),
            load.writes());
    Costs.Prices prices = machine.costs().prices(traffic);
    double fromDisk = Math.max(0, machine.diskReadMicros() - machine.costs().readMicros());
    double read =
        prices.read()
            + load.diskShare() * fromDisk
            + load.compressedKilobytes() * DECOMPRESS_MICROS;
    double write = prices.write() + load.copies() * load.compressedKilobytes() * COMPRESS_MICROS;
    double churn = load.ends() * load.copies() * machine.endMicros() / MICROS_PER_SECOND;
    double cores = (load.reads() * read + load.writes() * write) / MICROS_PER_SECOND + churn;

    double messages =
        load.reads() * (1 + traffic.sentPerRead()) + load.writes() * (1 + traffic.sentPerWrite());
    double sent =
        messages * (load.sessionBytes() + MESSAGE_BYTES) + (load.regions() - 1.0) * load.wanBytes();
    double sessions = (double) load.sessions() * load.copies() / nodes;
    double tombstones = load.ends() * TOMBSTONE_SECONDS * load.copies() / nodes;
    double stored = sessions * (load.storedBytes() + ROW_BYTES) + tombstones * ROW_BYTES;
    // rows travel uncompressed
    double moved = stored + sessions * (load.sessionBytes() - load.storedBytes());
    long memory = memory(sessions * IN_MEMORY * (load.storedBytes() + CACHED_BYTES));
    return new SizePlan(
        nodes,
        read,
        write,
        churn,
        cores,
        memory,
        (long) (stored * DISK_FACTOR / TARGET),
        (long) (sent / nodes),
        Math.round(moved / MOVE_BYTES_PER_SECOND),
        traffic.hasLeader(),
        nodeLoad(traffic, load, machine, cores, memory));
  }

  private static NodeLoad nodeLoad(
      PeerTraffic traffic, Load load, Machine machine, double cores, long memory) {
    int up = traffic.nodes() - load.failures();
    double share = Math.max(1.0 / up, traffic.hasLeader() ? traffic.leaderShare() : 0);
    double stored = (double) Math.min(load.copies(), up) / up;
    double writes = load.writes() * stored;
    double ends = load.ends() * stored;
    double diskReads = load.reads() * load.diskShare() / (traffic.hasLeader() ? 1 : up);
    double diskTraffic =
        writes * load.storedBytes() * (BODY_WRITES + COLLECTOR_READS)
            + (writes + 2 * ends) * ROW_BYTES * ROW_WRITES
            + diskReads * (load.storedBytes() + DISK_BLOCK_BYTES);
    int threads = ThreadPlan.readThreads(Config.defaults(), machine.cores(), MemoryPlan.of(memory));
    return new NodeLoad(
        diskReads,
        (long) diskTraffic,
        cores * share / Math.min(machine.cores(), MAX_USED_CORES),
        diskTraffic / machine.diskBandwidth(),
        Ceilings.uses(writes, ends, diskReads, threads, machine));
  }

  /**
   * The load with the kind of client and the compression that need the fewest nodes; empty if no
   * setup needs fewer than the given one. Of equal setups, the one that changes least wins.
   */
  public static Optional<Load> smallerSetup(Load load, Machine machine) {
    double otherRatio = load.compressionRatio() > 1 ? 1 : TYPICAL_COMPRESSION_RATIO;
    int nodes = of(load, machine).nodes();
    return Stream.of(
            load.withSetup(true, load.compressionRatio()),
            load.withSetup(load.clusterClients(), otherRatio),
            load.withSetup(true, otherRatio))
        .filter(setup -> nodes > load.copies() && withNodes(nodes - 1, setup, machine).isEnough())
        .min(Comparator.comparingInt(setup -> of(setup, machine).nodes()));
  }

  /** Whether no resource is used beyond the target. */
  public boolean isEnough() {
    return degraded.limit().share() <= TARGET;
  }

  /**
   * The smallest {@code node-memory}, in whole gigabytes, whose rows have room for this. The cache
   * of blocks does not count: a block has other sessions, too, which are used less.
   */
  private static long memory(double cachedBytes) {
    long bytes = GB;
    while (bytes < MAX_MEMORY_BYTES) {
      if (MemoryPlan.of(bytes).rowBytes() >= cachedBytes) {
        break;
      }
      bytes += GB;
    }
    return bytes;
  }
}
