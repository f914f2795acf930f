package dev.rondo.server.edge.sentinel;

import dev.rondo.cluster.NodeId;

/**
 * A node that clients can be sent to.
 *
 * @param host empty for the address at which the client has reached this node
 * @param port its port for commands
 * @param sentinelPort 0 if it does not offer one
 */
public record Candidate(NodeId id, String host, int port, int sentinelPort) {
  /** The id in the 40 digits that clients expect. */
  String runId() {
    return runId(id);
  }

  static String runId(NodeId id) {
    return "%040x".formatted(id.actor());
  }

  Candidate reachedAt(String localHost) {
    return host.isEmpty() ? new Candidate(id, localHost, port, sentinelPort) : this;
  }

  boolean hasAddressOf(Candidate other) {
    return host.equals(other.host) && port == other.port;
  }
}
