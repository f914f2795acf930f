package dev.rondo.server.command.cluster;

/** The rule by which both the slot map and redirections choose a master among live replicas. */
public final class MasterRank {
  private MasterRank() {}

  /**
   * The first replica with the lowest rank is the master.
   *
   * @param isNear whether it is in this node's data centre
   */
  public static int of(boolean isNear, boolean isCaughtUp, boolean isInFullService) {
    return (isNear ? 0 : 4) + (isCaughtUp ? 0 : 2) + (isInFullService ? 0 : 1);
  }
}
