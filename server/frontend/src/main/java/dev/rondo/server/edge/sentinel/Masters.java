package dev.rondo.server.edge.sentinel;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.storage.bytes.SplitMix;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that clients can be sent to at one moment, and the choice among them. The choice is by
 * rendezvous hashing, so a change moves only the clients of the node that came or went.
 *
 * @param candidates at least one
 * @param forAll the one of them that all clients get; null to spread the clients
 */
public record Masters(List<Candidate> candidates, @Nullable Candidate forAll) {
  /** Some clients connect to every sentinel that is listed. */
  private static final int MAX_OTHER_SENTINELS = 5;

  public Masters {
    if (candidates.isEmpty()) {
      throw new IllegalArgumentException("no candidates");
    }
    candidates = List.copyOf(candidates);
  }

  /**
   * Takes the members that are in full service and offer a Sentinel port. While there are none, as
   * after the start of a cluster, it takes those that are up, and else all.
   *
   * @param reachable at least one
   * @param preferred all clients get the first of these nodes that is a candidate
   * @param spreads whether different clients may get different nodes
   */
  public static Masters of(List<Member> reachable, List<NodeId> preferred, boolean spreads) {
    List<Member> up =
        narrow(
            narrow(reachable, member -> member.state() == MemberState.UP), Member::isInFullService);
    List<Candidate> candidates =
        narrow(up, member -> member.sentinelPort() != 0).stream().map(Masters::candidate).toList();
    Stream<Candidate> first =
        preferred.stream().flatMap(id -> candidates.stream().filter(each -> each.id().equals(id)));
    Stream<Candidate> any = spreads ? Stream.empty() : candidates.stream().sorted(orderFor(""));
    return new Masters(candidates, Stream.concat(first, any).findFirst().orElse(null));
  }

  private static List<Member> narrow(List<Member> members, Predicate<Member> isBetter) {
    List<Member> better = members.stream().filter(isBetter).toList();
    return better.isEmpty() ? members : better;
  }

  private static Candidate candidate(Member member) {
    return new Candidate(
        member.id(),
        member.clientAddress().host(),
        member.clientAddress().port(),
        member.sentinelPort());
  }

  /** The node for the client with this IP address. */
  public Candidate masterFor(String clientHost) {
    return forAll != null ? forAll : candidates.stream().min(orderFor(clientHost)).orElseThrow();
  }

  /** The further sentinels that a client of this node learns of. */
  List<Candidate> sentinelsFor(String clientHost, NodeId self) {
    return candidates.stream()
        .filter(each -> each.sentinelPort() != 0 && !each.id().equals(self))
        .sorted(orderFor(clientHost))
        .limit(MAX_OTHER_SENTINELS)
        .toList();
  }

  /** Whether the node is a candidate. */
  public boolean contains(NodeId node) {
    return candidates.stream().anyMatch(each -> each.id().equals(node));
  }

  private static Comparator<Candidate> orderFor(String clientHost) {
    long client = mix(clientHost.hashCode());
    return Comparator.comparingLong(each -> mix(client ^ each.id().actor()));
  }

  /** The finalizer of SplitMix64. Nodes of all versions must compute the same. */
  private static long mix(long value) {
    return SplitMix.mix(value - SplitMix.GAMMA);
  }
}
