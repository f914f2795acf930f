package dev.rondo.server.tools.sizing;

/**
 * The requests that the nodes of a cluster send each other.
 *
 * @param loops the event loops of each node
 * @param clusterClients whether clients send each request to its leaseholder
 * @param reads of all clients, per second
 */
record PeerTraffic(
    int nodes, int loops, int copies, boolean clusterClients, double reads, double writes) {
  /** A plain client picks the leaseholder with a probability of 1 / nodes. */
  double sentPerRead() {
    return clusterClients ? 0 : 1 - 1.0 / nodes;
  }

  /** The leaseholder also sends a write to the other replicas. */
  double sentPerWrite() {
    return sentPerRead() + copies - 1;
  }

  /** Requests per second on a link; each event loop has one to each other node. */
  double perLink() {
    double links = (double) nodes * loops * Math.max(1, nodes - 1);
    return (reads * sentPerRead() + writes * sentPerWrite()) / links;
  }
}
