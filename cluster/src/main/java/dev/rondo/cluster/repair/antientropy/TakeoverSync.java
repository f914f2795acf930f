package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;

/**
 * Fetches the acknowledged writes that a new leaseholder lacks, in one scope. Requests do not need
 * that, because they read a majority first (rule 4 of {@code cluster/WRITES.md}). But no request
 * precedes the expiry of a key. So each slot that is not up to date is merged, once in a term, from
 * a majority of the replicas that have granted the term. Thread-safe.
 */
public final class TakeoverSync {
  private final ClusterState state;
  private final SlotLeases leases;
  private final Supplier<BitSet> notUpToDate;
  private final SlotSync sync;
  private final Bandwidth bandwidth;
  private final AtomicLongArray syncedTerms = new AtomicLongArray(Slots.COUNT);

  @GuardedBy("this")
  private int syncsInFlight;

  /** The term of a slot when its syncs began, and how many more of them must succeed. */
  private static final class Progress {
    final long term;
    int missing;

    Progress(long term, int missing) {
      this.term = term;
      this.missing = missing;
    }
  }

  /**
   * @param notUpToDate the slots that this node holds, without those that are up to date
   */
  public TakeoverSync(
      ClusterState state,
      SlotLeases leases,
      Supplier<BitSet> notUpToDate,
      SlotSync sync,
      Bandwidth bandwidth) {
    this.state = state;
    this.leases = leases;
    this.notUpToDate = notUpToDate;
    this.sync = sync;
    this.bandwidth = bandwidth;
  }

  /**
   * Whether this node, as the coordinator of a slot, may lack acknowledged writes that it can
   * fetch. Without a majority it cannot.
   */
  public boolean isPending(int slot) {
    return !leases.isUpToDate(slot)
        && syncedTerms.get(slot) != leases.term(slot)
        && leases.areUsed(slot);
  }

  /** Begins to sync the pending slots, unless syncs are in flight; one thread calls it. */
  public void tick() {
    synchronized (this) {
      if (syncsInFlight > 0 || state.hasLaggingRegions()) {
        return;
      }
    }
    Map<Integer, Progress> progress = new LinkedHashMap<>();
    Map<NodeId, BitSet> slotsOfPeers = new LinkedHashMap<>();
    for (int slot : notUpToDate.get().stream().filter(this::isPending).toArray()) {
      long term = leases.term(slot);
      if (term == SlotLeases.NO_TERM) {
        continue;
      }
      progress.put(slot, new Progress(term, state.replicas(slot).size() / 2));
      for (NodeId peer : state.live(state.replicas(slot))) {
        if (!peer.equals(state.self()) && leases.hasGranted(peer, slot)) {
          slotsOfPeers.computeIfAbsent(peer, _ -> new BitSet()).set(slot);
        }
      }
    }
    synchronized (this) {
      syncsInFlight = slotsOfPeers.size();
    }
    slotsOfPeers.forEach((peer, slots) -> {
      if (state.region() == 0) {
        sync.forPlan(peer, slots, bandwidth, result -> synced(result.slots(), progress));
      } else {
        sync.forRegion(peer, slots, bandwidth, result -> synced(result.slots(), progress));
      }
    });
  }

  private synchronized void synced(BitSet slots, Map<Integer, Progress> progress) {
    syncsInFlight--;
    progress.forEach((slot, each) -> {
      if (slots.get(slot) && --each.missing == 0) {
        syncedTerms.set(slot, each.term);
      }
    });
  }
}
