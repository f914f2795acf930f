package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import java.util.List;

/** Counts answers until a {@link Requirement} is met. No I/O; not thread-safe. */
public final class Quorum {
  private final List<Requirement.Part> parts;
  private final int[] missing;
  private int missingInAll;

  public Quorum(Requirement requirement) {
    this.parts = requirement.parts();
    this.missing = new int[parts.size()];
    for (int i = 0; i < missing.length; i++) {
      missing[i] = parts.get(i).answers();
      missingInAll += missing[i];
    }
  }

  private Quorum(Quorum other) {
    this.parts = other.parts;
    this.missing = other.missing.clone();
    this.missingInAll = other.missingInAll;
  }

  /** A copy that counts independently. */
  public Quorum copy() {
    return new Quorum(this);
  }

  /**
   * Counts an answer.
   *
   * @param replica the replica that answered, or for which another node answered
   * @param dataCentre the data centre of the node that answered
   * @return whether the answer was still needed
   */
  public boolean answered(NodeId replica, String dataCentre) {
    boolean wasMissing = false;
    for (int i = 0; i < missing.length; i++) {
      if (missing[i] > 0 && parts.get(i).counts(replica, dataCentre)) {
        missing[i]--;
        missingInAll--;
        wasMissing = true;
      }
    }
    return wasMissing;
  }

  /** Counts a replica's answer for its own data centre. */
  public boolean answered(NodeId replica, ClusterState state) {
    boolean isAnywhere =
        parts.size() == 1 && parts.getFirst().dataCentre().equals(Requirement.ANYWHERE);
    return answered(replica, isAnywhere ? Requirement.ANYWHERE : state.dataCentreOf(replica));
  }

  /** Whether no answer is missing. */
  public boolean isReached() {
    return missingInAll == 0;
  }

  /** The number of missing answers. */
  public int missing() {
    return missingInAll;
  }
}
