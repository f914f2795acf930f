package dev.rondo.cluster.membership.gossip;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Views for the tests of other packages. */
public final class Views {
  private Views() {}

  /** The view of the first of some live members. */
  public static MembershipView allLive(int size) {
    List<Member> members =
        IntStream.rangeClosed(1, size).mapToObj(id -> Members.member(id, 1, 0)).toList();
    return new MembershipView(
        members.getFirst().id(),
        members,
        Collections.nCopies(size, MembershipView.Status.LIVE),
        List.of());
  }
}
