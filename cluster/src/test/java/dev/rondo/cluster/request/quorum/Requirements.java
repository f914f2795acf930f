package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.network.peer.Placement;

/** Requirements for the tests of other packages. */
public final class Requirements {
  private Requirements() {}

  /** A number of answers; while the slot moves, from each ring. */
  public static Requirement of(int answers, Placement placement) {
    Requirement each = Requirement.anywhere(answers);
    return placement.others().isEmpty()
        ? each
        : Requirement.both(each, placement.replicas(), each, placement.others());
  }
}
