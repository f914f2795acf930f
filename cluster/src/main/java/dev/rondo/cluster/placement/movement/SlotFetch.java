package dev.rondo.cluster.placement.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.ring.Movement;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the slots of one plan: first what a {@link BodyFetch} brings, then a few runs of slots at
 * a time, each with a {@link RunFetch}. Thread-safe.
 */
final class SlotFetch {
  private static final Logger LOG = LoggerFactory.getLogger(SlotFetch.class);

  /** Concurrent runs overlap the work of senders and receiver. */
  private static final int RUNS_AT_ONCE = 4;

  /** For the progress: the share of a slot's time that its bodies take. */
  private static final double BODIES_SHARE = 0.85;

  private static final long CLEARING_MILLIS = 50;

  /** Longer runs of slots are split, so that little has to be repeated after a failure. */
  private static final int MAX_SLOTS = 64;

  private final SlotReceiver.Dependencies dependencies;
  private final BooleanSupplier isCleared;
  private final List<NodeId> gone;
  private final RowIntake intake;
  private final BodyFetch bodies;

  @GuardedBy("this")
  private final List<Movement> missing = new ArrayList<>();

  private final int slotsInAll;

  @GuardedBy("this")
  private int slotsDone;

  @GuardedBy("this")
  private FetchedSlots taken;

  @GuardedBy("this")
  private boolean complete;

  @GuardedBy("this")
  private boolean stopped;

  /**
   * @param isCleared whether no rows are being dropped: a node that restarts during a plan drops
   *     old rows again, and would drop the rows it has just fetched
   * @param epoch of the topology
   * @param gains the slots to fetch; those that this node has already are only synced
   * @param gone nodes that are not asked
   */
  SlotFetch(
      SlotReceiver.Dependencies dependencies,
      BooleanSupplier isCleared,
      long epoch,
      List<Movement> gains,
      List<NodeId> gone) {
    this.dependencies = dependencies;
    this.isCleared = isCleared;
    this.gone = gone;
    this.taken = FetchedSlots.of(dependencies.file().load(), epoch);
    this.intake = new RowIntake(dependencies);
    this.bodies =
        new BodyFetch(
            dependencies,
            intake,
            slotsByNearHolder(gains.stream().filter(this::isNew).toList()),
            taken.bodies(),
            place -> remember(saved -> saved.with(place)),
            this::isStopped);
    int all = 0;
    for (Movement gain : gains) {
      for (int first = gain.firstSlot(); first <= gain.lastSlot(); first += MAX_SLOTS) {
        int last = Math.min(gain.lastSlot(), first + MAX_SLOTS - 1);
        all += isNew(gain) ? last - first + 1 : 0;
        Movement part = new Movement(first, last, gain.from(), gain.to(), gain.holders());
        if (!taken.contains(run(part))) {
          missing.add(part);
        }
      }
    }
    this.slotsInAll = all;
    this.slotsDone = all - missing.stream().filter(this::isNew).mapToInt(Movement::slots).sum();
  }

  private SortedMap<NodeId, BitSet> slotsByNearHolder(List<Movement> gains) {
    SortedMap<NodeId, BitSet> slots = new TreeMap<>();
    for (Movement gain : gains) {
      senders(gain).stream()
          .filter(dependencies.state()::isNear)
          .forEach(node ->
              slots
                  .computeIfAbsent(node, _ -> new BitSet())
                  .set(gain.firstSlot(), gain.lastSlot() + 1));
    }
    return slots;
  }

  private boolean isNew(Movement run) {
    return !run.holders().contains(dependencies.state().self());
  }

  private static SlotRun run(Movement movement) {
    return new SlotRun(movement.firstSlot(), movement.lastSlot());
  }

  void start() {
    later(0, this::startWhenCleared);
  }

  synchronized void stop() {
    stopped = true;
  }

  synchronized boolean isComplete() {
    return complete;
  }

  synchronized MoveProgress progress() {
    double begun =
        missing.stream().mapToDouble(run -> run.slots() * bodies.shareOf(run.firstSlot())).sum();
    return intake.progress(slotsDone + (int) (BODIES_SHARE * begun), slotsInAll);
  }

  private void later(long millis, Runnable step) {
    var _ = dependencies.scheduler().schedule(millis, step);
  }

  private synchronized List<Movement> missing() {
    return List.copyOf(missing);
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  private void startWhenCleared() {
    if (isCleared.getAsBoolean()) {
      bodies.start(this::fetchRuns);
    } else if (!isStopped()) {
      later(CLEARING_MILLIS, this::startWhenCleared);
    }
  }

  private void fetchRuns() {
    Loop.forEach(missing(), RUNS_AT_ONCE, this::fetch, Completions.always(this::completed));
  }

  private synchronized void completed() {
    complete = true;
    LOG.info("all slots are fetched: {}", progress());
  }

  private void fetch(Movement run, Completion<Done> fetched) {
    boolean hasBodies = bodies.shareOf(run.firstSlot()) >= 1;
    RunFetch fetch =
        new RunFetch(
            dependencies,
            intake,
            run(run),
            senders(run),
            hasBodies,
            run.holders().stream().anyMatch(gone::contains),
            this::isStopped,
            () -> done(run, fetched));
    if (isNew(run)) {
      fetch.copy();
    } else {
      fetch.sync();
    }
  }

  /** The node that gives the slots away, and then their other replicas. */
  private List<NodeId> senders(Movement run) {
    return Stream.concat(run.from().stream(), run.holders().stream())
        .distinct()
        .filter(node -> !gone.contains(node) && !node.equals(dependencies.state().self()))
        .toList();
  }

  private void done(Movement run, Completion<Done> fetched) {
    synchronized (this) {
      if (missing.remove(run) && isNew(run)) {
        slotsDone += run.slots();
      }
    }
    remember(saved -> saved.with(run(run)));
    later(0, () -> fetched.success(Done.DONE));
  }

  /** Saves a step once its rows are on the disk. An unsaved one is retried after a restart. */
  private void remember(UnaryOperator<FetchedSlots> step) {
    dependencies.store().whenSynced(() -> dependencies.fileThread().execute(() -> save(step)));
  }

  private void save(UnaryOperator<FetchedSlots> step) {
    synchronized (dependencies.file()) { // event loops take this object's lock
      byte[] bytes;
      synchronized (this) {
        if (stopped) {
          return;
        }
        taken = step.apply(taken);
        bytes = taken.toBytes();
      }
      dependencies.file().save(bytes);
    }
  }
}
