package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.command.cluster.MasterRank;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The master of each slot in this node's slot map, and whether it is stable. Thread-safe; one
 * thread calls {@link #tick}.
 *
 * <p>Time is counted in ticks, so a pause of this process does not make an old view look stable.
 */
public final class SlotMasters {
  /**
   * How long a master must be unchanged before clients are redirected to it: three seconds. By then
   * gossip has told the master what this node knows, or the two suspect each other. So the master
   * does not redirect the client back.
   */
  static final int STABLE_TICKS = 12;

  /**
   * Replaces {@link #STABLE_TICKS} while this node drains: one second. A stopping node has only its
   * drain time to redirect its clients, and after a second the next master has heard of the
   * shutdown.
   */
  static final int DRAINING_TICKS = 4;

  /**
   * How long a former slot still counts as this node's own: one second, in which the next master
   * learns that it has the slot.
   */
  static final int OVERLAP_TICKS = 4;

  private final ClusterState state;

  /** Each slot's master at the last tick, if that is another node to which clients may go. */
  private final @Nullable NodeId[] candidates = new NodeId[Slots.COUNT];

  /** The tick at which each candidate was first seen. */
  private final long[] candidateSince = new long[Slots.COUNT];

  private final AtomicReferenceArray<@Nullable NodeId> stable =
      new AtomicReferenceArray<>(Slots.COUNT);

  /** This node's slots at each of the last ticks. */
  private final BitSet[] ownAtTick = new BitSet[OVERLAP_TICKS];

  private volatile BitSet lastOwn = new BitSet();
  private volatile BitSet recentlyOwn = new BitSet();
  private volatile List<Run> lastRuns = List.of();
  private volatile long version;
  private volatile boolean isDraining;
  private long ticks;

  public SlotMasters(ClusterState state) {
    this.state = state;
    Arrays.setAll(ownAtTick, _ -> new BitSet());
  }

  /** Notes that this node has begun to stop. */
  void drain() {
    isDraining = true;
  }

  boolean isDraining() {
    return isDraining;
  }

  /**
   * Whether clients may be redirected to a master. While this node drains, even a master that is
   * warming up or slow is better than this node.
   */
  private boolean takesClients(NodeId master) {
    return isDraining || !state.isLagging(master);
  }

  /** To be called four times per second. Returns whether another master has become stable. */
  boolean tick() {
    ticks++;
    List<Run> runs = runs();

    boolean hasSettled = false;
    BitSet own = new BitSet(Slots.COUNT);
    for (Run run : runs) {
      NodeId master = run.master();
      boolean isOwn = state.self().equals(master);
      own.set(run.from(), run.to(), isOwn);
      NodeId candidate = master == null || isOwn || !takesClients(master) ? null : master;
      for (int slot = run.from(); slot < run.to(); slot++) {
        hasSettled |= observe(slot, candidate);
      }
    }
    ownAtTick[(int) (ticks % OVERLAP_TICKS)] = own;
    BitSet recent = new BitSet(Slots.COUNT);
    Arrays.stream(ownAtTick).forEach(recent::or);
    recentlyOwn = recent;
    lastOwn = own;
    if (!runs.equals(lastRuns)) {
      lastRuns = runs;
      version = ticks;
    }
    return hasSettled;
  }

  private boolean observe(int slot, @Nullable NodeId candidate) {
    if (!Objects.equals(candidate, candidates[slot])) {
      candidates[slot] = candidate;
      candidateSince[slot] = ticks;
      stable.set(slot, null);
    } else if (candidate != null
        && stable.get(slot) == null
        && ticks - candidateSince[slot] >= (isDraining ? DRAINING_TICKS : STABLE_TICKS)) {
      stable.set(slot, candidate);
      return true;
    }
    return false;
  }

  /**
   * The other node that is the master of a slot, and has been in full service as such for {@link
   * #STABLE_TICKS}; otherwise null. While this node drains, it is any master of the last {@link
   * #DRAINING_TICKS}. For this node's slots it costs one array access.
   */
  @Nullable NodeId stableOther(int slot) {
    NodeId master = stable.get(slot);
    // the view may have changed since the last tick
    return master != null && master.equals(masterOf(slot)) && takesClients(master) ? master : null;
  }

  /** The slots of which this node is the master; the set belongs to the caller. */
  BitSet own() {
    return slots(run -> state.self().equals(run.master()));
  }

  /** The slots of which this node was the master at one of the last ticks; must not be modified. */
  BitSet recentlyOwn() {
    return recentlyOwn;
  }

  /** The slots of which this node is the master now, or whenever it is in full service. */
  BitSet ownOrPreferred() {
    return slots(run ->
        state.self().equals(run.master()) || state.self().equals(preferredMasterOf(run.from())));
  }

  private @Nullable NodeId preferredMasterOf(int slot) {
    return state.replicas(slot).stream().filter(state::isNear).findFirst().orElse(null);
  }

  /** Whether this node was the master of a slot at the last tick. */
  boolean wasOwnAtTick(int slot) {
    return lastOwn.get(slot);
  }

  /** The slots of which this node was the master at the last tick because another has failed. */
  BitSet inherited() {
    BitSet slots = new BitSet();
    for (Run run : lastRuns) {
      NodeId usual = state.self().equals(run.master()) ? preferredMasterOf(run.from()) : null;
      slots.set(run.from(), run.to(), usual != null && !state.isLive(usual));
    }
    return slots;
  }

  /** The slots whose master is not one of the given nodes. */
  BitSet notOf(Set<NodeId> nodes) {
    return slots(run -> run.master() != null && !nodes.contains(run.master()));
  }

  /** The nodes that are masters. */
  Set<NodeId> all() {
    return lastRuns.stream()
        .map(run -> masterOf(run.from()))
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  /** A number that changes with the slot map. */
  long version() {
    return version;
  }

  private BitSet slots(Predicate<Run> isChosen) {
    BitSet slots = new BitSet(Slots.COUNT);
    runs().stream().filter(isChosen).forEach(run -> slots.set(run.from(), run.to()));
    return slots;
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

  /** A range of consecutive slots with the same replicas; {@code to} is exclusive. */
  private record Run(int from, int to, @Nullable NodeId master) {}

  private List<Run> runs() {
    List<Run> runs = new ArrayList<>();
    for (int from = 0, to; from < Slots.COUNT; from = to) {
      List<NodeId> replicas = state.replicas(from);
      to = from + 1;
      while (to < Slots.COUNT && state.replicas(to).equals(replicas)) {
        to++;
      }
      runs.add(new Run(from, to, masterOf(from)));
    }
    return runs;
  }
}
