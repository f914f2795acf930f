package dev.rondo.server.node;

import dev.rondo.server.edge.sentinel.Candidacy;
import dev.rondo.server.edge.sentinel.Candidate;
import dev.rondo.server.edge.sentinel.Masters;
import java.util.List;

/** A node without a cluster: the master of all clients. */
record SoleCandidacy(Candidate self) implements Candidacy {
  @Override
  public Fitness fitness() {
    return Fitness.READY;
  }

  @Override
  public Masters masters() {
    return new Masters(List.of(self), self);
  }

  @Override
  public void offer(int sentinelPort) {
    // there is no other node to notify
  }
}
