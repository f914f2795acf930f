package dev.rondo.server.tools.sizing;

/**
 * The requests that the nodes of a region send to other nodes, and the work that they add.
 *
 * @param loops the event loops of each node
 * @param clusterClients whether clients send each request to its leaseholder
 * @param reads of all clients, per second
 */
record PeerTraffic(
    int nodes,
    int loops,
    int copies,
    int regions,
    boolean clusterClients,
    double reads,
    double writes) {
  /** A write on its leaseholder, as a multiple of a read. */
  static final double WRITE = 1.5;

  /** Forwarding a read, on both nodes, as a multiple of a read. */
  private static final double FORWARD = 1.7;

  /** Sending a write to one more node, on both nodes, as a multiple of a write. */
  private static final double SEND = 1.15;

  /** The requests per second and link at which those two apply. */
  private static final double FULL_LINK = 3300;

  /** Below this, nearly each request has a message of its own. */
  private static final double SPARSE_LINK = 500;

  private static final double LINK_EXPONENT = 0.3;

  /**
   * The work per second, in reads on a leaseholder, from which a node uses a further event loop.
   */
  private static final double WORK_PER_LOOP = 18_600;

  /** A plain client picks the leaseholder with a probability of 1 / nodes. */
  double sentPerRead() {
    return clusterClients ? 0 : 1 - 1.0 / nodes;
  }

  /** The leaseholder also sends a write to the other replicas of its region. */
  double sentPerWrite() {
    return sentPerRead() + copies - 1;
  }

  /** The work of a read on all nodes, as a multiple of that on its leaseholder. */
  double readFactor(double linkFactor) {
    return 1 + sentPerRead() * FORWARD * linkFactor;
  }

  /**
   * The work of a write on all nodes of a region, as a multiple of that on its leaseholder. Both
   * ends of the stream to each other region count, so this also covers importing a write.
   */
  double writeFactor(double linkFactor) {
    return 1 + (sentPerWrite() + regions - 1) * SEND * linkFactor;
  }

  /** The work of all nodes per second, in reads on a leaseholder. */
  double work(double linkFactor) {
    return reads * readFactor(linkFactor) + writes * WRITE * writeFactor(linkFactor);
  }

  /** Whether one node holds all leases. Cluster clients make the nodes share them. */
  boolean hasLeader() {
    return nodes > 1 && nodes <= copies && !clusterClients;
  }

  /** The leader's share of all work: that of a leaseholder, and one end of each message. */
  double leaderShare() {
    double all = work(linkFactor());
    return all == 0 ? 0 : (1 + work(0) / all) / 2;
  }

  /**
   * How much dearer sending is than on a full link. Each event loop in use has a link to each other
   * node, so the messages of a larger cluster carry fewer requests.
   */
  double linkFactor() {
    double loopsInUse = Math.max(1, Math.min(loops, work(1) / nodes / WORK_PER_LOOP));
    double links = nodes * loopsInUse * Math.max(1, nodes - 1);
    double perLink = (reads * sentPerRead() + writes * sentPerWrite()) / links;
    return Math.pow(FULL_LINK / Math.clamp(perLink, SPARSE_LINK, FULL_LINK), LINK_EXPONENT);
  }
}
