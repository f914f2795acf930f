package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The ring and, while it changes, the plan. All nodes use the topology that {@link #supersedes} the
 * others. Immutable.
 *
 * @param ring the ring in use: its replicas are read and, except in {@link Phase#SWITCH},
 *     coordinate writes
 * @param plan null when the ring does not change
 */
public record Topology(Ring ring, @Nullable Plan plan) {
  /**
   * How much the epoch jumps when a plan continues without an unreachable node. A node that only
   * receives topologies late is never so far behind.
   */
  private static final long EPOCH_JUMP = 1_000;

  /** A ring that does not change. */
  public static Topology of(Ring ring) {
    return new Topology(ring, null);
  }

  /** The version of the topology: each step increases it. */
  public long epoch() {
    return ring.epoch();
  }

  /** The cluster that this topology belongs to. */
  public ClusterIdentity identity() {
    return ring.identity();
  }

  /** Whether this topology replaces another one; see {@link Ring#supersedes}. */
  public boolean supersedes(Topology former) {
    return ring.supersedes(former.ring);
  }

  /**
   * Whether this topology developed from another one by plans alone. Otherwise this node missed a
   * plan, release 0.1.0 removed a node, or the other ring was bootstrapped separately.
   */
  public boolean follows(Topology former) {
    return origin().hasSameSlotsAs(former.origin()) || origin().hasSameSlotsAs(former.target());
  }

  /**
   * Whether a node of an earlier topology was forgotten or replaced since then, instead of being
   * decommissioned.
   */
  public boolean hasLost(NodeId node, Topology former) {
    return (former.isGone(node) || (former.ring.contains(node) && !follows(former)))
        && !contains(node)
        && identity().isSameCluster(former.identity());
  }

  /** Whether a node is in the old or the new ring. */
  public boolean contains(NodeId node) {
    return ring.contains(node) || (plan != null && plan.other().contains(node));
  }

  /** The lost nodes that the plan removes without waiting for them. */
  public List<NodeId> gone() {
    return plan == null ? List.of() : plan.gone();
  }

  /** Whether a node is one of the {@link #gone} ones. */
  public boolean isGone(NodeId node) {
    return plan != null && plan.gone().contains(node);
  }

  /** Whether the plan is in its last phase: the new ring is in use. */
  public boolean isSwitching() {
    return plan != null && plan.phase() == Phase.SWITCH;
  }

  /** Whether a slot moves by the plan. */
  public boolean isMoving(int slot) {
    return plan != null && !plan.other().preferenceList(slot).equals(ring.preferenceList(slot));
  }

  /** Whether writes of a slot wait because it moves and the plan is in the phase SWITCH. */
  public boolean isSwitching(int slot) {
    return isSwitching() && isMoving(slot);
  }

  /**
   * Whether a node with a topology of this epoch was unreachable at an epoch jump, and still reads
   * the old ring.
   */
  public boolean missedEpochJump(long formerEpoch) {
    return epoch() - formerEpoch > EPOCH_JUMP;
  }

  /**
   * Whether a write of a node with this epoch is refused. Right at the jump other nodes may not
   * have the new epoch either; but a node that knows that a slot is in SWITCH does not write to it.
   */
  public boolean refusesWrites(long formerEpoch, int slot) {
    return missedEpochJump(formerEpoch)
        || (epoch() - formerEpoch == EPOCH_JUMP && isSwitching(slot));
  }

  /**
   * Whether the plan can continue without some nodes: they are no majority of any slot's old
   * replicas in any data centre, so they cannot serve clients by the old ring among themselves.
   */
  public boolean canSwitchWithout(Set<NodeId> missing) {
    Ring was = origin();
    List<NodeId> checked = List.of();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      List<NodeId> holders = was.preferenceList(slot);
      if (!holders.equals(checked) && isMoving(slot)) {
        checked = holders;
        if (missing.stream().anyMatch(node -> haveMajority(missing, holders, was, node))) {
          return false;
        }
      }
    }
    return true;
  }

  /** Whether some nodes are the majority of those holders that are in one node's data centre. */
  private static boolean haveMajority(
      Set<NodeId> some, List<NodeId> holders, Ring ring, NodeId there) {
    Optional<String> centre = ring.node(there).map(RingNode::dataCentre);
    List<NodeId> near =
        holders.stream()
            .filter(holder -> ring.node(holder).map(RingNode::dataCentre).equals(centre))
            .toList();
    return near.stream().filter(some::contains).count() > near.size() / 2;
  }

  /** Whether a node must receive writes of a slot. */
  public boolean isWritten(int slot, NodeId node) {
    return ring.preferenceList(slot).contains(node)
        || (plan != null && plan.other().preferenceList(slot).contains(node));
  }

  /**
   * The slots of which a node has no stale rows, because it receives their writes. In PREPARE it
   * may not have cleared its new slots yet.
   */
  public BitSet slotsOf(NodeId node) {
    boolean prepares = plan != null && plan.phase() == Phase.PREPARE;
    BitSet slots = new BitSet();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      slots.set(slot, prepares ? ring.preferenceList(slot).contains(node) : isWritten(slot, node));
    }
    return slots;
  }

  /** All nodes that must be ready for the next phase; empty without a plan. */
  public List<NodeId> participants() {
    if (plan == null) {
      return List.of();
    }
    Set<NodeId> nodes = new LinkedHashSet<>();
    ring.nodes().forEach(node -> nodes.add(node.id()));
    plan.other().nodes().forEach(node -> nodes.add(node.id()));
    plan.gone().forEach(nodes::remove);
    return List.copyOf(nodes);
  }

  /** The new ring of the plan; the ring itself without one. */
  public Ring target() {
    return plan == null || isSwitching() ? ring : plan.other();
  }

  /** The old ring of the plan; the ring itself without one. */
  public Ring origin() {
    return plan == null || !isSwitching() ? ring : plan.other();
  }

  /**
   * The slots that a node must fetch in the phase MOVE, ascending; none in other phases.
   *
   * @return runs of slots with their previous holders
   */
  public List<Movement> gains(NodeId node) {
    if (plan == null || plan.phase() != Phase.MOVE) {
      return List.of();
    }
    return RingChange.between(ring, plan.other()).byTaker().getOrDefault(node, List.of());
  }

  /**
   * The slots that a node keeps, and that lose a replica which is {@link #gone}; none outside the
   * phase MOVE. A write that it lacks may be left on a minority, so it syncs with the other
   * survivors.
   */
  public List<Movement> sharedWithGone(NodeId node) {
    List<Movement> runs = new ArrayList<>();
    if (plan == null || plan.phase() != Phase.MOVE || isGone(node)) {
      return runs;
    }
    for (Ring.SlotRange range : ring.ranges()) {
      List<NodeId> holders = range.replicas();
      long survivors = holders.stream().filter(holder -> !isGone(holder)).count();
      if (holders.contains(node) && survivors > 1 && survivors < holders.size()) {
        IntPredicate stays = slot -> plan.other().preferenceList(slot).contains(node);
        for (SlotRun run : runsOf(range.first(), range.last(), stays)) {
          runs.add(
              new Movement(run.first(), run.last(), Optional.empty(), Optional.of(node), holders));
        }
      }
    }
    return runs;
  }

  /** The slots that a node will get, ascending. */
  public List<SlotRun> toBeGained(NodeId node) {
    return slotsOfOne(target(), origin(), node);
  }

  /** The slots that a node will lose, ascending. */
  public List<SlotRun> toBeLost(NodeId node) {
    return slotsOfOne(origin(), target(), node);
  }

  private static List<SlotRun> slotsOfOne(Ring in, Ring butNotIn, NodeId node) {
    return runsOf(
        0,
        Slots.COUNT - 1,
        slot ->
            in.preferenceList(slot).contains(node)
                && !butNotIn.preferenceList(slot).contains(node));
  }

  private static List<SlotRun> runsOf(int from, int last, IntPredicate condition) {
    List<SlotRun> runs = new ArrayList<>();
    int first = -1;
    for (int slot = from; slot <= last + 1; slot++) {
      boolean is = slot <= last && condition.test(slot);
      if (is && first < 0) {
        first = slot;
      } else if (!is && first >= 0) {
        runs.add(new SlotRun(first, slot - 1));
        first = -1;
      }
    }
    return runs;
  }

  /**
   * This topology with another identity. It has the next epoch, so that gossip spreads it; but not
   * during a plan, whose leader makes the next one, or if the proposer is not in the ring.
   */
  public Topology with(ClusterIdentity identity, NodeId proposer) {
    Ring changed = ring.with(identity);
    if (plan != null) {
      Topology same =
          new Topology(
              changed,
              new Plan(plan.kind(), plan.phase(), plan.other().with(identity), plan.gone()));
      // the leader would wait for a substituted node forever
      return changed.hasSameSlotsAs(ring) ? same : same.withGone(plan.gone(), proposer);
    }
    return of(changed.contains(proposer) ? changed.at(epoch() + 1, proposer) : changed);
  }

  // The steps of a plan; each returns the topology of the next epoch.

  /** Starts a plan. */
  public Topology begin(Plan.Kind kind, Ring target, List<NodeId> gone, NodeId proposer) {
    if (plan != null) {
      throw new IllegalStateException("a plan is in progress");
    }
    long next = epoch() + 1;
    return new Topology(
        ring.at(next, proposer), new Plan(kind, Phase.PREPARE, target.at(next, proposer), gone));
  }

  /** The next phase of the plan, or its end. */
  public Topology advance(NodeId proposer) {
    Plan current = required();
    long next = epoch() + 1;
    Ring was = ring.at(next, proposer);
    Ring other = current.other().at(next, proposer);
    return switch (current.phase()) {
      case PREPARE ->
          new Topology(was, new Plan(current.kind(), Phase.MOVE, other, current.gone()));
      case MOVE -> new Topology(other, new Plan(current.kind(), Phase.SWITCH, was, current.gone()));
      case SWITCH -> of(was);
    };
  }

  /**
   * The current phase with an epoch from which on requests of unreachable nodes are refused: such a
   * node may be running, and coordinate writes as if no slots had moved.
   */
  public Topology jumpEpoch(NodeId proposer) {
    Plan current = required();
    long next = epoch() + EPOCH_JUMP;
    Ring other = current.other().at(next, proposer);
    return new Topology(
        ring.at(next, proposer), new Plan(current.kind(), current.phase(), other, current.gone()));
  }

  /** Cancels the plan and keeps the old ring. Not possible in {@link Phase#SWITCH}. */
  public Topology cancel(NodeId proposer) {
    if (required().phase() == Phase.SWITCH) {
      throw new IllegalStateException("the plan is being finished");
    }
    return of(ring.at(epoch() + 1, proposer));
  }

  /** The current phase, without waiting for the nodes in {@code gone}. */
  public Topology withGone(List<NodeId> gone, NodeId proposer) {
    Plan current = required();
    long next = epoch() + 1;
    Ring other = current.other().at(next, proposer);
    return new Topology(
        ring.at(next, proposer), new Plan(current.kind(), current.phase(), other, gone));
  }

  /**
   * This topology without its plan, unless that is in {@link Phase#SWITCH}: to start another one
   * instead.
   */
  public Topology withoutPlan() {
    return isSwitching() ? this : of(ring);
  }

  private Plan required() {
    if (plan == null) {
      throw new IllegalStateException("there is no plan");
    }
    return plan;
  }

  @Override
  public String toString() {
    String text = epoch() + " with " + ring.nodes().size() + " nodes";
    return plan == null
        ? text
        : text
            + ", to become "
            + target().nodes().size()
            + " ("
            + plan.kind()
            + ", "
            + plan.phase()
            + ")";
  }
}
