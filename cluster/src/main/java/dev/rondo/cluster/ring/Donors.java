package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.bytes.SplitMix;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The nodes that hand rows over to a cluster, or have done so. It is stored and spread with the
 * ring, but has no epoch: a node becomes a donor also during a plan, or while others are down. Two
 * values merge in any order, because a node's step only rises. Immutable.
 */
public final class Donors {
  public static final Donors NONE = new Donors(List.of());

  /** The most entries; ended ones are dropped first. */
  static final int MAX = Ring.MAX_NODES;

  private static final int FORGOTTEN = Integer.MAX_VALUE - 1;

  /**
   * A node's handovers.
   *
   * @param step odd while a handover is in progress, and even after it
   */
  record Entry(NodeId node, int step) {
    Entry {
      if (step < 1 || step > FORGOTTEN) {
        throw new IllegalArgumentException("no such step of a donor: " + step);
      }
    }

    boolean hasEnded() {
      return step % 2 == 0;
    }
  }

  private final List<Entry> entries;
  private final List<NodeId> active;

  Donors(List<Entry> some) {
    Map<NodeId, Integer> steps = new TreeMap<>();
    some.forEach(entry -> steps.merge(entry.node, entry.step, Math::max));
    this.entries =
        steps.entrySet().stream()
            .map(entry -> new Entry(entry.getKey(), entry.getValue()))
            .sorted(Comparator.comparing(Entry::hasEnded))
            .limit(MAX)
            .toList();
    this.active = entries.stream().filter(entry -> !entry.hasEnded()).map(Entry::node).toList();
  }

  /** The first handover of some nodes. Merging it revives none that has ended. */
  public static Donors of(List<NodeId> nodes) {
    return new Donors(nodes.stream().map(node -> new Entry(node, 1)).toList());
  }

  /** The end of a node's handover, after which it can begin no other. */
  public static Donors forgotten(NodeId node) {
    return new Donors(List.of(new Entry(node, FORGOTTEN)));
  }

  /** The beginning or the end of a handover, which only the donor itself may record. */
  public Donors nextStepOf(NodeId node) {
    return new Donors(List.of(new Entry(node, Math.min(stepOf(node) + 1, FORGOTTEN))));
  }

  /** The higher step of each node. */
  public Donors merged(Donors other) {
    return other.entries.isEmpty()
        ? this
        : new Donors(Stream.concat(entries.stream(), other.entries.stream()).toList());
  }

  /**
   * What counts in another cluster: the handovers in progress, and the forgotten donors that it
   * does not know. One that it knows has brought its rows there, and may be a replica.
   */
  public Donors carriedTo(Topology other, Donors ofOther) {
    Predicate<NodeId> isKnown = node -> other.contains(node) || ofOther.stepOf(node) > 0;
    return new Donors(
        entries.stream()
            .filter(entry ->
                !entry.hasEnded() || (entry.step == FORGOTTEN && !isKnown.test(entry.node)))
            .toList());
  }

  /** The nodes that have rows to hand over. */
  public List<NodeId> active() {
    return active;
  }

  /** The {@link #active} donors, and those that have announced themselves in gossip. */
  public List<NodeId> and(List<NodeId> announced) {
    return announced.isEmpty()
        ? active
        : Stream.concat(active.stream(), announced.stream().filter(node -> !isForgotten(node)))
            .distinct()
            .toList();
  }

  /** Whether the cluster has given up a donor's remaining rows. */
  public boolean isForgotten(NodeId node) {
    return stepOf(node) == FORGOTTEN;
  }

  private int stepOf(NodeId node) {
    for (int i = 0; i < entries.size(); i++) { // without an iterator, because each write asks
      if (entries.get(i).node.equals(node)) {
        return entries.get(i).step;
      }
    }
    return 0;
  }

  /** The active ones first, and otherwise in the order of ids. */
  List<Entry> entries() {
    return entries;
  }

  /** A number in which different values almost certainly differ; 0 for {@link #NONE}. */
  public long digest() {
    long digest = 0;
    for (Entry entry : entries) {
      digest = SplitMix.mix(SplitMix.mix(digest + entry.node.actor()) + entry.step);
    }
    return digest;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Donors donors && entries.equals(donors.entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }

  @Override
  public String toString() {
    return entries.toString();
  }
}
