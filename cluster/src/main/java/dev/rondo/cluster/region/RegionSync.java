package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.RegionMessages.CompareSlots;
import dev.rondo.cluster.repair.antientropy.Bandwidth;
import dev.rondo.cluster.repair.antientropy.SlotSync;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * This node's part of a {@link RegionComparison}. For the slots that it is given, it merges the
 * sources' rows into its copy, and imports those that its region's other replicas lack. So a
 * missing row crosses the WAN once. Thread-safe.
 */
public final class RegionSync {
  /** A comparison that its leader has given up ends after the present pass. */
  private static final int SLOTS_PER_PASS = 2048;

  private static final long ABANDONED_MILLIS = 3000;

  private final RegionState state;
  private final Replica local;
  private final Timers timers;
  private final SlotSync sync;
  private final Bandwidth bandwidth;
  private final WriteService.Importer importer;
  private final IntPredicate holdsLease;

  /** By their leaders. There are several only while the nodes disagree on who is live. */
  @GuardedBy("this")
  private final Map<NodeId, Job> jobs = new HashMap<>();

  private static final class Job {
    final BitSet done = new BitSet();
    CompareSlots request;
    long askedMillis;
    boolean isRunning;

    /** Passes take turns, so that slots which fail block no others. */
    int nextSlot;

    Job(CompareSlots request) {
      this.request = request;
    }
  }

  /**
   * @param holdsLease whether this node holds a slot's lease in its region
   */
  public RegionSync(
      RegionState state,
      Replica local,
      Timers timers,
      SlotSync sync,
      Bandwidth bandwidth,
      WriteService.Importer importer,
      IntPredicate holdsLease) {
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.sync = sync;
    this.bandwidth = bandwidth;
    this.importer = importer;
    this.holdsLease = holdsLease;
  }

  /** Begins or continues the work of a request, and returns the slots that are done. */
  BitSet work(NodeId leader, CompareSlots request) {
    Job job;
    BitSet done;
    synchronized (this) {
      long now = timers.monotonicMillis();
      jobs.values().removeIf(each -> !each.isRunning && isAbandoned(each));
      job =
          jobs.compute(
              leader,
              (_, last) ->
                  last != null && last.request.comparison() == request.comparison()
                      ? last
                      : new Job(request));
      job.request = request;
      job.askedMillis = now;
      done = (BitSet) job.done.clone();
    }
    beginPass(job);
    return done;
  }

  private boolean isAbandoned(Job job) {
    return timers.monotonicMillis() - job.askedMillis > ABANDONED_MILLIS;
  }

  private void beginPass(Job job) {
    BitSet slots;
    CompareSlots request;
    synchronized (this) {
      request = job.request;
      if (job.isRunning || isAbandoned(job) || request.epoch() != state.epoch()) {
        return;
      }
      slots = nextSlots(job);
      job.isRunning = !slots.isEmpty();
    }
    if (!slots.isEmpty()) {
      new Pass(request.sources(), slots).run(() -> endPass(job, request.epoch(), slots));
    }
  }

  private BitSet nextSlots(Job job) {
    BitSet wanted = BitSet.valueOf(job.request.slots());
    wanted.andNot(job.done);
    BitSet slots = new BitSet();
    int first = job.nextSlot;
    for (int i = 0, taken = 0; i < Slots.COUNT && taken < SLOTS_PER_PASS; i++) {
      int slot = (first + i) % Slots.COUNT;
      if (wanted.get(slot) && state.replicas(slot).contains(state.self())) {
        slots.set(slot);
        taken++;
        job.nextSlot = slot + 1;
      }
    }
    return slots;
  }

  private void endPass(Job job, long epoch, BitSet merged) {
    boolean hasProgressed = !merged.isEmpty() && epoch == state.epoch();
    synchronized (this) {
      job.isRunning = false;
      if (hasProgressed) {
        job.done.or(merged);
      }
    }
    if (hasProgressed) {
      timers.later(0, () -> beginPass(job)); // otherwise the next request tries again
    }
  }

  /** Leaves those of its slots set that have passed every step. One step at a time. */
  private final class Pass {
    private final List<NodeId> sources;
    private final BitSet slots;
    private final Regions regions = state.regions();

    Pass(List<NodeId> sources, BitSet slots) {
      this.sources = sources;
      this.slots = slots;
    }

    void run(Runnable done) {
      List<NodeId> near =
          Lists.filter(sources, node -> state.isNear(node) && !node.equals(state.self()));
      List<NodeId> far = Lists.filter(sources, node -> !state.isNear(node));
      // this node's region comes first, so that the rows which it has need not cross the WAN
      Loop.forEach(
          Stream.concat(near.stream(), far.stream()).toList(),
          this::merge,
          () ->
              Loop.forEach(
                  near,
                  this::share,
                  () -> {
                    // A majority has the rows, so every later leaseholder finds them.
                    where(slot -> hasMajority(slot) && !holdsLease.test(slot)).stream()
                        .forEach(slots::clear);
                    done.run();
                  }));
    }

    private void merge(NodeId source, Runnable next) {
      BitSet common = where(slot -> isReplica(source, slot));
      sync.forRegion(source, common, bandwidth, result -> ended(common, result, next));
    }

    private void share(NodeId replica, Runnable next) {
      BitSet common = where(slot -> isReplica(replica, slot) && hasMajority(slot));
      sync.share(
          replica,
          common,
          bandwidth,
          RegionSync.this::importRow,
          result -> ended(common, result, next));
    }

    private void ended(BitSet tried, SlotSync.Result result, Runnable next) {
      tried.stream().filter(slot -> !result.slots().get(slot)).forEach(slots::clear);
      next.run();
    }

    private BitSet where(IntPredicate condition) {
      BitSet some = new BitSet();
      slots.stream().filter(condition).forEach(some::set);
      return some;
    }

    private boolean isReplica(NodeId node, int slot) {
      Ring ring = regions.ring();
      return ring != null && ring.preferenceList(slot).contains(node);
    }

    private boolean hasMajority(int slot) {
      return RegionComparison.isMajority(sources, regions.replicas(slot));
    }
  }

  private void importRow(Key key, Completion<Done> done) {
    local
        .encoding()
        .encoded(
            key,
            Completions.then(
                done,
                found ->
                    found.ifPresentOrElse(
                        row -> importer.importRecord(WriteRecord.of(new KeyedRow(key, row)), done),
                        () -> done.success(Done.DONE))));
  }
}
