package dev.rondo.server.admin.capacity;

import dev.rondo.server.config.MemoryPlan;

/**
 * The cluster that a load needs, all nodes being equal.
 *
 * @param nodes how many nodes
 * @param readMicros processor time of a read in microseconds, of all nodes together
 * @param writeMicros processor time of a write
 * @param cores processors that the load keeps busy, of all nodes together
 * @param memoryBytes {@code node-memory} of each node
 * @param diskBytes disk space of each node
 * @param networkBytes what each node sends in a second, and about what it receives
 */
public record SizePlan(
    int nodes,
    double readMicros,
    double writeMicros,
    double cores,
    long memoryBytes,
    long diskBytes,
    long networkBytes) {
  /** The share of its processors and its disk that a node should use. */
  public static final double TARGET = 0.7;

  /** The share of the sessions that the nodes keep in memory: the others are read from the disk. */
  public static final double IN_MEMORY = 0.2;

  /** Replaced and expired sessions may take as much of the disk as the present ones. */
  public static final int DISK_FACTOR = 2;

  /**
   * The speed of a join; see docs/reference/PERFORMANCE.md. The default move-bandwidth allows it.
   */
  private static final long MOVE_BYTES_PER_SECOND = 55_000_000;

  /** A topology with more nodes does not fit a gossip packet, see docs/operating/MOVEMENT.md. */
  public static final int MAX_NODES = 300;

  private static final double MICROS_A_SECOND = 1e6;
  private static final long GB = 1L << 30;
  private static final long MAX_MEMORY_BYTES = 64 * GB;

  /**
   * The workload that a cluster must handle.
   *
   * @param sessions how many there are at once
   * @param sessionBytes the size of each
   * @param reads per second
   * @param writes per second
   * @param copies N, the replicas of each session
   * @param failures how many nodes may fail at once
   * @param coresOfNode the processors of each node
   */
  public record Load(
      long sessions,
      long sessionBytes,
      double reads,
      double writes,
      int copies,
      int failures,
      int coresOfNode) {
    /** The replicas that answer each request: a majority. */
    int quorum() {
      return copies / 2 + 1;
    }

    /** How many nodes may fail while every session still has a majority of its replicas. */
    public int tolerable() {
      return copies - quorum();
    }
  }

  /**
   * The smallest cluster that handles a load even with the allowed number of nodes down.
   *
   * @param readMicros processor time of a read on one node, in microseconds
   * @param writeMicros processor time of a write on one node
   * @param diskMicros what reads from the disk add to the mean read
   * @throws IllegalArgumentException when {@value #MAX_NODES} nodes are too few
   */
  public static SizePlan of(Load load, double readMicros, double writeMicros, double diskMicros) {
    return of(load, Costs.of(readMicros, writeMicros, diskMicros));
  }

  static SizePlan of(Load load, Costs costs) {
    for (int nodes = Math.max(1, load.copies()); nodes <= MAX_NODES; nodes++) {
      SizePlan plan = withNodes(nodes, load, costs);
      if (plan.cores <= TARGET * load.coresOfNode() * (nodes - load.failures())) {
        return plan;
      }
    }
    throw new IllegalArgumentException(
        MAX_NODES + " nodes of " + load.coresOfNode() + " processors are too few for this load");
  }

  /** How long a new node takes to fetch the sessions of a lost one. */
  public long replaceSeconds() {
    return Math.round(diskBytes * TARGET / DISK_FACTOR / MOVE_BYTES_PER_SECOND);
  }

  /** The cost of a load on the given number of nodes, when clients pick nodes at random. */
  static SizePlan withNodes(int nodes, Load load, Costs costs) {
    // requests go to the key's coordinator, which a client picks with probability 1 / nodes
    double forwarded = 1 - 1.0 / nodes;
    double read = costs.readMicros() * (1 + forwarded * costs.forward()) + costs.diskMicros();
    // the coordinator sends writes to the other replicas
    double sent = forwarded + load.copies() - 1;
    double write = costs.writeMicros() * (1 + sent * costs.send());

    double message = load.sessionBytes() + costs.messageBytes();
    double readBytes = message * (1 + forwarded);
    double writeBytes = message * (1 + sent);
    double sessions = (double) load.sessions() * load.copies() / nodes;
    return new SizePlan(
        nodes,
        read,
        write,
        (load.reads() * read + load.writes() * write) / MICROS_A_SECOND,
        memory(sessions * IN_MEMORY * (load.sessionBytes() + costs.cachedBytes())),
        (long) (sessions * (load.sessionBytes() + costs.rowBytes()) * DISK_FACTOR / TARGET),
        (long) ((load.reads() * readBytes + load.writes() * writeBytes) / nodes));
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
