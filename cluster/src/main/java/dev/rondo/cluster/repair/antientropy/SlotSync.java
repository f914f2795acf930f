package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.repair.antientropy.RepairClient.Purpose;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills this node's copy of some slots from another replica. Plans, recovery and takeovers use it,
 * and a copy counts as complete only by its result. It compares Merkle trees, so a copy that is
 * nearly complete costs little. Unreadable rows are skipped. Thread-safe.
 */
public final class SlotSync {
  private static final Logger LOG = LoggerFactory.getLogger(SlotSync.class);

  private static final int RANGES_AT_ONCE = 16;

  /** In each range. A plan syncs few ranges at a time, and so more slots of each. */
  private static final int RECOVERY_SLOTS_AT_ONCE = 4;

  private static final int PLAN_SLOTS_AT_ONCE = 16;

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final Timers timers;
  private final Scheduler scheduler;
  private final RepairSettings settings;

  /**
   * The result of a sync.
   *
   * @param slots those of which this node has everything that the other one had at the start
   * @param rows how many rows were merged or dropped
   */
  public record Result(BitSet slots, long rows) {}

  public SlotSync(
      ClusterState state,
      Replica local,
      Requests requests,
      Timers timers,
      Scheduler scheduler,
      RepairSettings settings) {
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.timers = timers;
    this.scheduler = scheduler;
    this.settings = settings;
  }

  /**
   * Syncs for a plan or a takeover. A node that recovers does not answer, because its rows may be
   * old.
   */
  public void forPlan(NodeId peer, BitSet slots, Bandwidth bandwidth, Consumer<Result> done) {
    new Run(peer, Purpose.PLAN, SyncRule.MERGE, bandwidth, PLAN_SLOTS_AT_ONCE).start(slots, done);
  }

  /**
   * As {@link #forPlan}, in a cluster with regions. The other node answers as soon as it counts in
   * its own.
   */
  public void forRegion(NodeId peer, BitSet slots, Bandwidth bandwidth, Consumer<Result> done) {
    Purpose purpose = state.isNear(peer) ? Purpose.PLAN : Purpose.OTHER_REGION;
    inRegion().new Run(peer, purpose, SyncRule.MERGE, bandwidth, PLAN_SLOTS_AT_ONCE)
        .start(slots, done);
  }

  /**
   * Finds the rows that another replica of this region lacks.
   *
   * @param send brings this node's row of a key to the replicas
   * @param done receives the slots of which every such row was sent
   */
  public void share(
      NodeId peer,
      BitSet slots,
      Bandwidth bandwidth,
      BiConsumer<Key, Completion<Done>> send,
      Consumer<Result> done) {
    inRegion().new Run(peer, Purpose.PLAN, new SyncRule.Share(send), bandwidth, PLAN_SLOTS_AT_ONCE)
        .start(slots, done);
  }

  private SlotSync inRegion() {
    return new SlotSync(
        state, local, requests.in(RegionMessages.InRegion::new), timers, scheduler, settings);
  }

  /** Syncs for a recovery, without a limit on its bandwidth. */
  public void forRecovery(NodeId peer, BitSet slots, PullRule rule, Consumer<Result> done) {
    Bandwidth unlimited =
        Bandwidth.withoutCeiling(
            timers::nowNanos, scheduler, local.store().budget().of(BackgroundJob.CATCH_UP));
    new Run(peer, Purpose.RECOVERY, rule::of, unlimited, RECOVERY_SLOTS_AT_ONCE).start(slots, done);
  }

  /** One sync. It ends when the topology changes, because this node may have lost the slots. */
  private final class Run {
    private final NodeId peer;
    private final RepairParts parts;
    private final int slotsAtOnce;
    private final long epoch = state.epoch();

    @GuardedBy("this")
    private final BitSet synced = new BitSet();

    @GuardedBy("this")
    private long rows;

    Run(NodeId peer, Purpose purpose, SyncRule rule, Bandwidth bandwidth, int slotsAtOnce) {
      RepairClient client =
          new RepairClient(
              state, local, requests, timers, bandwidth, settings.timeoutMillis(), purpose);
      this.peer = peer;
      this.slotsAtOnce = slotsAtOnce;
      this.parts =
          new RepairParts(
              local.store(),
              local,
              new LeafChunks(local.store()),
              client,
              scheduler,
              settings,
              rule);
    }

    void start(BitSet slots, Consumer<Result> done) {
      Loop.forEach(
          SlotRange.of(slots, peer, state),
          RANGES_AT_ONCE,
          this::syncRange,
          Completions.always(() -> done.accept(result())));
    }

    private void syncRange(SlotRange range, Completion<Done> done) {
      Consumer<List<Integer>> sync =
          differing -> {
            noteEqual(range, differing);
            Loop.forEach(differing, slotsAtOnce, this::syncSlot, done);
          };
      Consumer<Throwable> skip =
          cause -> {
            LOG.debug("slots {} to {} could not be synced", range.first(), range.last(), cause);
            done.success(Done.DONE);
          };
      SlotComparison.findDiffering(parts, range, peer, Completions.of(sync, skip));
    }

    private void syncSlot(int slot, Completion<Done> done) {
      if (state.epoch() != epoch) {
        done.success(Done.DONE);
        return;
      }
      RepairCounts tally = new RepairCounts();
      SlotComparison.run(
          parts,
          slot,
          peer,
          Goal.REPAIR,
          tally,
          () -> {
            noteCompared(slot, tally);
            done.success(Done.DONE);
          });
    }

    private synchronized void noteEqual(SlotRange range, List<Integer> differing) {
      synced.set(range.first(), range.last() + 1);
      differing.forEach(synced::clear);
    }

    private synchronized void noteCompared(int slot, RepairCounts tally) {
      synced.set(slot, tally.failures() == 0);
      rows += tally.repairedKeys();
    }

    private synchronized Result result() {
      return new Result(synced, rows);
    }
  }
}
