package dev.rondo.server.edge.sentinel;

import java.util.List;

/** A node without a cluster: the master of all clients. */
public record SoleCandidacy(Candidate self) implements Candidacy {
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
