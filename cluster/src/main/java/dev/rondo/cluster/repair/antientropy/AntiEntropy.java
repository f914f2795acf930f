package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the anti-entropy of one node: compares its slots in passes, one range at a time. A pass is
 * spread over its interval. If it was requested, or hints were dropped, it runs as fast as the
 * bandwidth allows. Between its ranges, those of the {@link PurgeSchedule} are settled. Both pause
 * while the node has many requests of clients. Thread-safe.
 */
public final class AntiEntropy {
  private static final Logger LOG = LoggerFactory.getLogger(AntiEntropy.class);
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** How often dropped hints start a pass, at most. */
  private static final long BEHIND_MILLIS = 60_000;

  private static final int BURST_MILLIS = 1000;

  private final ClusterState state;
  private final Scheduler scheduler;
  private final LongSupplier nanoClock;
  private final RepairSettings settings;
  private final Replica local;
  private final WriteSources sources;
  private final Bandwidth bandwidth;
  private final RepairParts parts;

  private final Promises promises;
  private final Purge purge;
  private final PurgeSchedule purgeSchedule;
  private final RepairService service;
  private final RepairCounts total = new RepairCounts();
  private final AtomicLongArray comparedMillis = new AtomicLongArray(Slots.COUNT);

  /** The present pass. */
  @GuardedBy("this")
  private @Nullable Pass pass;

  @GuardedBy("this")
  private List<SlotRange> lastPlan = List.of();

  @GuardedBy("this")
  private boolean asked;

  @GuardedBy("this")
  private boolean roundInProgress;

  @GuardedBy("this")
  private long nextPassNanos;

  @GuardedBy("this")
  private long lastBehindNanos;

  @GuardedBy("this")
  private long passes;

  @GuardedBy("this")
  private long lastPassMillis;

  @GuardedBy("this")
  private int lastIncomplete;

  /** One comparison of all slots. */
  private static final class Pass {
    final List<SlotRange> plan;
    final long epoch;
    final boolean urgent;
    final long beganNanos;

    /**
     * Nodes that miss writes, and how many hints for them had been dropped when this pass began.
     */
    final Map<NodeId, Long> behind;

    final int slots;
    int next;
    int slotsDone;
    int incomplete;

    /** Whether a node that is behind was left out of a range, or a comparison has failed. */
    boolean leavesBehind;

    Pass(
        List<SlotRange> plan,
        long epoch,
        boolean urgent,
        long beganNanos,
        Map<NodeId, Long> behind) {
      this.plan = plan;
      this.epoch = epoch;
      this.urgent = urgent;
      this.beganNanos = beganNanos;
      this.behind = behind;
      this.slots = plan.stream().mapToInt(SlotRange::slots).sum();
    }
  }

  /**
   * @param onIntent receives the keys with a write intent that purging finds
   */
  public AntiEntropy(
      ClusterState state,
      Replica local,
      Requests requests,
      Timers timers,
      Scheduler scheduler,
      RepairSettings settings,
      int databases,
      WriteSources sources,
      Consumer<Key> onIntent) {
    Store store = local.store();
    this.state = state;
    this.scheduler = scheduler;
    this.nanoClock = timers::nowNanos;
    this.settings = settings;
    this.local = local;
    this.sources = sources;
    this.bandwidth =
        new Bandwidth(
            settings.bytesPerSecond(),
            BURST_MILLIS,
            nanoClock,
            scheduler,
            local.store().budget().of(BackgroundJob.REPAIR));
    RepairClient client =
        new RepairClient(
            state,
            local,
            requests,
            timers,
            bandwidth,
            settings.timeoutMillis(),
            RepairClient.Purpose.ANTI_ENTROPY);
    this.parts =
        new RepairParts(store, local, new LeafChunks(store), client, scheduler, settings, null);
    this.purge =
        new Purge(
            store,
            databases,
            local.undoWindow(),
            scheduler,
            local::nowMillis,
            settings.settleAgeMillis(),
            onIntent);
    this.promises =
        new Promises(state, local, requests, timers, client, sources, settings.settleAgeMillis());
    this.service = new RepairService(state, store, client, promises, purge);
    this.nextPassNanos = nanoClock.getAsLong() + settings.firstPassMillis() * NANOS_PER_MILLI;
    this.purgeSchedule =
        new PurgeSchedule(
            state, store, local.undoWindow(), databases, settings.settleAgeMillis(), nextPassNanos);
    this.lastBehindNanos = nanoClock.getAsLong() - BEHIND_MILLIS * NANOS_PER_MILLI;
    // events that were settled before a restart must stay in the past, whatever the clock shows now
    local.observe(store.settledUpTo());
  }

  /** Adds the handlers of the messages about repair. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    service.addHandlers(table);
  }

  /** Starts a pass over everything now, and cancels the present one. */
  public void begin() {
    synchronized (this) {
      asked = true;
      pass = null;
    }
    tick();
  }

  /** Does the next steps that are possible; called regularly. */
  public void tick() {
    if (sources.isMoving().getAsBoolean() || state.isRecovering()) {
      return;
    }
    Runnable round = nextRound(nanoClock.getAsLong());
    if (round != null) {
      round.run();
    }
  }

  /** A pass goes first, because it settles its ranges, too. */
  private synchronized @Nullable Runnable nextRound(long now) {
    Pass current = currentPass(now);
    boolean isPassDue = current != null && isDue(current);
    if (roundInProgress || !(isPassDue || purgeSchedule.isDue(now))) {
      return null;
    }
    if (current != null && isPassDue) {
      SlotRange range = current.plan.get(current.next).withoutDead(state);
      roundInProgress = true;
      return () -> round(current, range);
    }
    SlotRange offered = purgeSchedule.take(now);
    if (offered == null) {
      return null;
    }
    roundInProgress = true;
    return () -> settleIfWorthwhile(offered);
  }

  @GuardedBy("this")
  private @Nullable Pass currentPass(long now) {
    if (pass != null && pass.epoch == state.epoch()) {
      return pass;
    }
    boolean interrupted = pass != null;
    pass = null;
    Map<NodeId, Long> behind = behind();
    boolean presses = !behind.isEmpty() && now - lastBehindNanos >= BEHIND_MILLIS * NANOS_PER_MILLI;
    if (!asked && !presses && !interrupted && now - nextPassNanos < 0) {
      return null;
    }
    List<SlotRange> plan = SlotRange.plan(state, behind.keySet());
    if (presses) {
      lastBehindNanos = now;
    }
    Pass begun = new Pass(plan, state.epoch(), asked || presses, now, behind);
    begun.leavesBehind = !behind.keySet().stream().allMatch(state::isLive);
    if (plan.isEmpty()) {
      finish(begun);
      return null;
    }
    pass = begun;
    lastPlan = plan;
    return begun;
  }

  private Map<NodeId, Long> behind() {
    Map<NodeId, Long> behind = new HashMap<>();
    for (NodeId node : sources.members().get()) {
      if (sources.hints().overflown(node.actor())) {
        behind.put(node, sources.hints().dropped(node.actor()));
      }
    }
    return behind;
  }

  private boolean isDue(Pass current) {
    long dueNanos = settings.passMillis() * NANOS_PER_MILLI / current.plan.size() * current.next;
    return current.urgent || nanoClock.getAsLong() - current.beganNanos >= dueNanos;
  }

  private void round(Pass current, SlotRange range) {
    promises.obtain(promisedUpTo -> {
      RangeRound round = new RangeRound(parts, purge, range, new Goal(promisedUpTo, true));
      round.run(() -> ended(current, round));
    });
  }

  private void settleIfWorthwhile(SlotRange range) {
    purgeSchedule.isWorthwhile(
        range,
        Completions.of(
            isWorthwhile -> {
              if (isWorthwhile) {
                promises.obtain(promisedUpTo -> settle(range, promisedUpTo));
              } else {
                goOn();
              }
            },
            cause -> {
              LOG.debug("slots {} to {} could not be counted", range.first(), range.last(), cause);
              goOn();
            }));
  }

  private void settle(SlotRange range, long promisedUpTo) {
    if (promisedUpTo == 0 || !range.isComplete()) {
      goOn();
      return;
    }
    RangeRound round = new RangeRound(parts, purge, range, new Goal(promisedUpTo, false));
    round.run(() -> {
      count(round);
      goOn();
    });
  }

  private void count(RangeRound round) {
    RepairCounts found = round.tally();
    total.add(found);
    if (found.differences() > 0) {
      LOG.info(
          "slots {} to {}: {} keys differed, {} were repaired",
          round.range().first(),
          round.range().last(),
          found.differences(),
          found.repairedKeys());
    }
  }

  private void ended(Pass of, RangeRound round) {
    count(round);
    SlotRange range = round.range();
    boolean complete = range.isComplete() && round.tally().failures() == 0;
    if (complete) {
      long now = local.nowMillis();
      for (int slot = range.first(); slot <= range.last(); slot++) {
        comparedMillis.set(slot, now);
      }
    }
    synchronized (this) {
      of.next++;
      of.leavesBehind |=
          round.tally().failures() > 0
              || range.replicas().stream()
                  .anyMatch(node -> of.behind.containsKey(node) && !range.peers().contains(node));
      of.slotsDone += range.slots();
      of.incomplete += complete ? 0 : range.slots();
      if (of == pass && of.next == of.plan.size()) {
        finish(of);
      }
    }
    goOn();
  }

  /** Ends a round, and starts the next one if it is due. */
  private void goOn() {
    boolean goesOn;
    synchronized (this) {
      roundInProgress = false;
      goesOn = asked || (pass != null && isDue(pass)) || purgeSchedule.isDue(nanoClock.getAsLong());
    }
    if (goesOn) {
      // as a task of its own, so that the stack does not grow
      var _ = scheduler.schedule(1, this::tick);
    }
  }

  @GuardedBy("this")
  private void finish(Pass ended) {
    pass = null;
    asked = false;
    passes++;
    lastPassMillis = local.nowMillis();
    lastIncomplete = ended.incomplete;
    nextPassNanos =
        Math.max(nanoClock.getAsLong(), ended.beganNanos + settings.passMillis() * NANOS_PER_MILLI);
    // Neither implies the other: a range that was compared only with the nodes that are behind is
    // incomplete, and a pass can be complete while such a node is down, if they share no slot.
    if (ended.incomplete == 0 || !ended.leavesBehind) {
      ended.behind.forEach((node, dropped) -> sources.hints().repaired(node.actor(), dropped));
    }
  }

  /** The present pass, and the totals since the start. */
  public synchronized RepairStatus status() {
    Pass now = pass;
    long nanos = now == null ? 0 : nanoClock.getAsLong() - now.beganNanos;
    return new RepairStatus(
        asked || (now != null && now.urgent),
        now != null,
        now == null ? 0 : now.slotsDone,
        now == null ? 0 : now.slots,
        now == null ? 0 : remainingMillis(now, nanos / NANOS_PER_MILLI),
        passes,
        lastPassMillis,
        now == null ? lastIncomplete : now.incomplete,
        total.differences(),
        total.repairedKeys(),
        total.failures(),
        bandwidth.spentBytes(),
        purge.purged(),
        ranges());
  }

  private long remainingMillis(Pass now, long elapsedMillis) {
    if (!now.urgent) {
      return Math.max(0, settings.passMillis() - elapsedMillis);
    }
    return now.slotsDone == 0
        ? settings.passMillis()
        : elapsedMillis * (now.slots - now.slotsDone) / now.slotsDone;
  }

  @GuardedBy("this")
  private List<RepairStatus.Range> ranges() {
    List<RepairStatus.Range> ranges = new ArrayList<>(lastPlan.size());
    for (SlotRange range : lastPlan) {
      long oldest = Long.MAX_VALUE;
      for (int slot = range.first(); slot <= range.last(); slot++) {
        oldest = Math.min(oldest, comparedMillis.get(slot));
      }
      ranges.add(new RepairStatus.Range(range.first(), range.last(), oldest));
    }
    return ranges;
  }
}
