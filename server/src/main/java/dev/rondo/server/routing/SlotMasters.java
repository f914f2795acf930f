package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.server.command.cluster.MasterRank;
import dev.rondo.storage.key.Slots;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The master of each slot in this node's slot map, and whether it is stable. Thread-safe; one
 * thread calls {@link #tick}.
 *
 * <p>Time is counted in ticks, so a pause of this process does not make an old view look stable.
 */
public final class SlotMasters {
  /**
   * Three seconds. By then gossip has told the master what this node knows, or the two suspect each
   * other. So the master does not redirect the client back.
   */
  static final int STABLE_TICKS = 12;

  /** One second, in which the next master learns that it has a slot. */
  static final int OVERLAP_TICKS = 4;

  private final ClusterState state;

  /** The master at the last tick, if that is another node in full service. */
  private final @Nullable NodeId[] candidates = new NodeId[Slots.COUNT];

  /** The tick at which each candidate was first seen. */
  private final long[] candidateSince = new long[Slots.COUNT];

  private final AtomicReferenceArray<@Nullable NodeId> stable =
      new AtomicReferenceArray<>(Slots.COUNT);

  /** This node's slots at each of the last ticks. */
  private final BitSet[] ownAtTick = new BitSet[OVERLAP_TICKS];

  private volatile BitSet recentlyOwn = new BitSet();
  private long ticks;

  public SlotMasters(ClusterState state) {
    this.state = state;
    Arrays.setAll(ownAtTick, i -> new BitSet());
  }

  /** To be called four times per second. */
  public void tick() {
    ticks++;
    BitSet own = new BitSet(Slots.COUNT);
    forEachRun(
        (from, to, master) -> {
          boolean isOwn = state.self().equals(master);
          own.set(from, to, isOwn);
          NodeId candidate = master == null || isOwn || state.isLagging(master) ? null : master;
          for (int slot = from; slot < to; slot++) {
            observe(slot, candidate);
          }
        });
    ownAtTick[(int) (ticks % OVERLAP_TICKS)] = own;
    BitSet recent = new BitSet(Slots.COUNT);
    Arrays.stream(ownAtTick).forEach(recent::or);
    recentlyOwn = recent;
  }

  private void observe(int slot, @Nullable NodeId candidate) {
    if (!Objects.equals(candidate, candidates[slot])) {
      candidates[slot] = candidate;
      candidateSince[slot] = ticks;
      stable.set(slot, null);
    } else if (ticks - candidateSince[slot] == STABLE_TICKS) {
      stable.set(slot, candidate);
    }
  }

  /**
   * The other node that is the master of a slot, and has been in full service as such for {@link
   * #STABLE_TICKS}; otherwise null. For this node's slots it costs one array access.
   */
  @Nullable NodeId stableOther(int slot) {
    NodeId master = stable.get(slot);
    // the view may have changed since the last tick
    return master != null && master.equals(masterOf(slot)) && !state.isLagging(master)
        ? master
        : null;
  }

  /** The slots of which this node is the master; the set belongs to the caller. */
  BitSet own() {
    BitSet own = new BitSet(Slots.COUNT);
    forEachRun((from, to, master) -> own.set(from, to, state.self().equals(master)));
    return own;
  }

  /**
   * Whether this node is the master of a slot, or was until a moment ago. Nodes learn of a change
   * at different times, and a duplicate keyspace event is better than a lost one.
   */
  public boolean isOrWasOwn(int slot) {
    return recentlyOwn.get(slot) || state.self().equals(masterOf(slot));
  }

  private @Nullable NodeId masterOf(int slot) {
    NodeId master = null;
    int lowest = Integer.MAX_VALUE;
    for (NodeId node : state.replicas(slot)) {
      int rank = MasterRank.of(state.isNear(node), state.isCaughtUp(node), !state.isLagging(node));
      if (rank < lowest && state.isLive(node)) {
        master = node;
        lowest = rank;
      }
    }
    return master;
  }

  /** Receives neighbouring slots with the same replicas; {@code to} is excluded. */
  private interface RunVisitor {
    void visit(int from, int to, @Nullable NodeId master);
  }

  private void forEachRun(RunVisitor visitor) {
    for (int from = 0, to; from < Slots.COUNT; from = to) {
      List<NodeId> replicas = state.replicas(from);
      to = from + 1;
      while (to < Slots.COUNT && state.replicas(to).equals(replicas)) {
        to++;
      }
      visitor.visit(from, to, masterOf(from));
    }
  }
}
