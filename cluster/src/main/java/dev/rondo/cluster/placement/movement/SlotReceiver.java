package dev.rondo.cluster.placement.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.repair.antientropy.SlotSync;
import dev.rondo.cluster.ring.Movement;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Store;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a plan to this node's own rows. New slots are cleared in PREPARE and fetched in MOVE.
 * Lost slots are dropped some time after the plan is done, as are new slots of a cancelled plan.
 * Thread-safe.
 *
 * <p>A slot is fetched from all its replicas, and their rows are merged. The node that gives it
 * away is not enough: clearing drops writes that this node has confirmed in PREPARE, and such a
 * write may reach that node after the fetch. Its coordinator is a replica, and has it before.
 */
public final class SlotReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(SlotReceiver.class);

  /**
   * Lost slots stay for this long after SWITCH, because new leases and write-backs need the CPU
   * first.
   */
  private static final long SETTLING_MILLIS = 2000;

  private final Dependencies dependencies;
  private final SlotClearing clearing;
  private final Leftovers leftovers;
  private final EarlyWrites earlyWrites;

  /** The fetch in progress; null when there is none. */
  @GuardedBy("this")
  private @Nullable SlotFetch fetching;

  /**
   * Of the last topology that was applied. Other threads see a topology before this object does.
   */
  @GuardedBy("this")
  private long epoch;

  @GuardedBy("this")
  private long settledMillis;

  /** The result of the last fetch. */
  @GuardedBy("this")
  private MoveProgress last = MoveProgress.NONE;

  /**
   * The slots that this node is to gain, until their old rows may be dropped: a hint may still need
   * them, as after two rings have merged.
   */
  @GuardedBy("this")
  private List<SlotRun> toBeCleared = List.of();

  /**
   * The parts that this class uses.
   *
   * @param state says which nodes can be reached
   * @param store has the rows
   * @param local merges fetched rows
   * @param sync completes the fetched slots
   * @param requests sends requests to other nodes
   * @param scheduler runs tasks later
   * @param file stores which slots are fetched
   * @param leftoversFile stores which slots are still to be dropped
   * @param fileThread saves the fetched slots; may drop tasks
   * @param bytesPerSecond the limit for fetching
   */
  public record Dependencies(
      ClusterState state,
      Store store,
      Replica local,
      SlotSync sync,
      Requests requests,
      Timers timers,
      Scheduler scheduler,
      StateFile file,
      StateFile leftoversFile,
      Executor fileThread,
      long bytesPerSecond) {}

  public SlotReceiver(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.clearing = new SlotClearing(dependencies.store(), dependencies.scheduler());
    this.leftovers = new Leftovers(dependencies.state().self(), dependencies.leftoversFile());
    this.earlyWrites = new EarlyWrites(dependencies.state().self());
  }

  /**
   * Applies a new topology.
   *
   * @param before the previous one; null when there is none, or the node has just started
   */
  public void follow(@Nullable Topology before, Topology now) {
    NodeId self = dependencies.state().self();
    if (before != null && before.plan() != null) {
      leftovers.add(takeForeignSlots(before, now));
    }
    if (before == null) {
      leftovers.add(abandonedSlots(now));
    }
    leftovers.add(earlyWrites.takeForeignSlots(now));
    Plan plan = now.plan();
    synchronized (this) {
      epoch = now.epoch();
      boolean hasSwitched = before != null && before.isSwitching();
      settledMillis = dependencies.timers().monotonicMillis() + (hasSwitched ? SETTLING_MILLIS : 0);
      toBeCleared = List.of();
      if (fetching != null) {
        fetching.stop();
        last = fetching.progress();
        fetching = null;
      }
      if (plan != null && plan.phase() == Phase.PREPARE) {
        last = MoveProgress.NONE;
        toBeCleared = now.toBeGained(self);
      }
      List<Movement> gains =
          Stream.concat(now.gains(self).stream(), now.sharedWithGone(self).stream()).toList();
      if (plan != null && !gains.isEmpty()) {
        LOG.info("{} runs of slots are to be fetched", gains.size());
        fetching = new SlotFetch(dependencies, clearing::isDone, now.epoch(), gains, plan.gone());
        fetching.start();
      }
    }
  }

  /**
   * This node comes from another cluster. Its rows are dropped where it is no replica, and the
   * epochs of what it has fetched mean nothing here.
   */
  public void forgetFormerCluster() {
    leftovers.add(List.of(new SlotRun(0, Slots.COUNT - 1)));
    synchronized (dependencies.file()) {
      dependencies.file().save(FetchedSlots.none(0).toBytes());
    }
  }

  /**
   * A row was written to a slot that does not belong to this node yet, by a newer topology.
   *
   * @param epoch of that topology
   */
  public void writtenEarly(int slot, long epoch) {
    earlyWrites.add(slot, epoch);
  }

  /**
   * No write from this node is in flight, and no hint is kept here: rows of lost slots, and old
   * rows of new ones, can be dropped.
   */
  public void hintsAreDelivered(Topology now) {
    synchronized (this) {
      clearing.clear(toBeCleared);
      toBeCleared = List.of();
    }
    if (!leftovers.isEmpty() && clearing.isDone() && hasSettled()) {
      clearing.clear(leftovers.next(now));
    }
  }

  private synchronized boolean hasSettled() {
    return dependencies.timers().monotonicMillis() - settledMillis >= 0;
  }

  /**
   * The slots that this node lost without a plan, and never cleared. Only a replica settles a slot,
   * and clearing resets that.
   */
  private List<SlotRun> abandonedSlots(Topology now) {
    return IntStream.range(0, Slots.COUNT)
        .filter(slot -> dependencies.store().settledUpTo(slot) > 0)
        .filter(slot -> !now.isWritten(slot, dependencies.state().self()))
        .mapToObj(slot -> new SlotRun(slot, slot))
        .toList();
  }

  /** The slots that no longer belong to this node, or never did. */
  private List<SlotRun> takeForeignSlots(Topology before, Topology now) {
    NodeId self = dependencies.state().self();
    if (now.origin().hasSameSlotsAs(before.target())) {
      return before.toBeLost(self);
    }
    boolean cancelled =
        now.origin().hasSameSlotsAs(before.origin())
            && !now.target().hasSameSlotsAs(before.target());
    return cancelled ? before.toBeGained(self) : List.of();
  }

  /** Whether no rows remain of slots that do not belong to this node. */
  public synchronized boolean isCleared(Topology topology) {
    return topology.epoch() == epoch
        && toBeCleared.isEmpty()
        && leftovers.isEmpty()
        && clearing.isDone();
  }

  /** Whether a slot's rows are being dropped. */
  public boolean isBeingCleared(int slot) {
    return clearing.contains(slot);
  }

  /** Whether all slots that are to be fetched in the phase MOVE are. */
  public synchronized boolean isComplete(Topology topology) {
    return topology.epoch() == epoch && (fetching == null || fetching.isComplete());
  }

  /** The progress of this node; after the end of a plan, the final state. */
  public synchronized MoveProgress progress() {
    return fetching == null ? last : fetching.progress();
  }
}
