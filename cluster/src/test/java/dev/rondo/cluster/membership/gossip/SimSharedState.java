package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.upgrade.ClusterVersion;

/** Keeps the newest value it was given. */
final class SimSharedState implements SharedState {
  static final Value NONE = new Value(0, 0, new byte[0]);

  private Value value = NONE;
  int clusterVersion = ClusterVersion.PREVIOUS;

  @Override
  public int clusterVersion() {
    return clusterVersion;
  }

  @Override
  public Value current() {
    return value;
  }

  @Override
  public void offer(Value offered) {
    if (offered.isNewerThan(value.epoch(), value.tieBreak())) {
      value = offered;
    }
  }
}
