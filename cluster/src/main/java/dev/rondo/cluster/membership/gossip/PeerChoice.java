package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Chooses the members for a round of gossip. */
final class PeerChoice {
  /** With fewer members than this, a seed is asked in every round. */
  private static final int FEW_MEMBERS = 3;

  /**
   * Larger clusters ask a seed once in this number of rounds: it may be the only connection to a
   * separate cluster.
   */
  private static final int ROUNDS_PER_SEED = 5;

  private final MemberTable table;
  private final FailureDetector detector;
  private final Supplier<List<NodeAddress>> seeds;
  private final int fanout;
  private final RandomGenerator random;
  private long turn;

  PeerChoice(
      MemberTable table,
      FailureDetector detector,
      Supplier<List<NodeAddress>> seeds,
      int fanout,
      RandomGenerator random) {
    this.table = table;
    this.detector = detector;
    this.seeds = seeds;
    this.fanout = fanout;
    this.random = random;
  }

  /** A few members that are not suspected. */
  List<NodeAddress> members() {
    return some(addresses(false), fanout);
  }

  /** A few members of this node's region that are not suspected. */
  List<NodeAddress> neighbours() {
    return some(trustedByRegion().getOrDefault(ownRegion(), List.of()), fanout);
  }

  /**
   * For a round: the {@link #neighbours}, and one member of each other region. Those take turns, so
   * that one which has just failed cannot take several rounds in a row.
   */
  List<NodeAddress> membersByRegion() {
    List<NodeAddress> chosen = new ArrayList<>(neighbours());
    long index = table.self().member().id().actor() + turn++;
    trustedByRegion()
        .forEach((region, members) -> {
          if (!region.equals(ownRegion())) {
            chosen.add(members.get(Math.floorMod(index, members.size())));
          }
        });
    return chosen;
  }

  /** Whether a node is known to be in another region. */
  boolean isFar(NodeId node) {
    Report report = table.get(node);
    return report != null && !report.member().dataCentre().equals(ownRegion());
  }

  private String ownRegion() {
    return table.self().member().dataCentre();
  }

  private Map<String, List<NodeAddress>> trustedByRegion() {
    Map<String, List<NodeAddress>> regions = new TreeMap<>();
    for (Member member : table.others()) {
      if (!detector.isSuspect(member.id())) {
        regions
            .computeIfAbsent(member.dataCentre(), _ -> new ArrayList<>())
            .add(member.busAddress());
      }
    }
    return regions;
  }

  /** Some suspects: each may be live again, or must learn that it is suspected. */
  List<NodeAddress> suspects(int most) {
    return some(addresses(true), most);
  }

  private List<NodeAddress> addresses(boolean areSuspected) {
    List<NodeAddress> addresses = new ArrayList<>();
    for (Member member : table.others()) {
      if (detector.isSuspect(member.id()) == areSuspected) {
        addresses.add(member.busAddress());
      }
    }
    return addresses;
  }

  /** At most one seed, if no trusted member has its address. */
  List<NodeAddress> seed() {
    List<NodeAddress> unknown = new ArrayList<>(seeds.get());
    unknown.removeAll(addresses(false));
    unknown.removeIf(table.self().member().busAddress()::equals);
    boolean few = table.others().size() < FEW_MEMBERS - 1;
    if (unknown.isEmpty() || !(few || random.nextInt(ROUNDS_PER_SEED) == 0)) {
      return List.of();
    }
    return some(unknown, 1);
  }

  /** Some random elements of a list; shuffles the list. */
  private List<NodeAddress> some(List<NodeAddress> from, int most) {
    int count = Math.min(most, from.size());
    for (int i = 0; i < count; i++) {
      int other = i + random.nextInt(from.size() - i);
      NodeAddress chosen = from.get(other);
      from.set(other, from.get(i));
      from.set(i, chosen);
    }
    return from.subList(0, count);
  }
}
