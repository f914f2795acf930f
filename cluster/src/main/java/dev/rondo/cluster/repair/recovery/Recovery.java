package dev.rondo.cluster.repair.recovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.RecoveryMessages;
import dev.rondo.cluster.repair.antientropy.PullRule;
import dev.rondo.cluster.repair.antientropy.SlotSync;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Store;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node's copy counts, and merges the other replicas until it does. {@code
 * cluster/RECOVERY.md} has the rules. Thread-safe.
 */
public final class Recovery {
  private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

  /** The drain times after which undelivered hints must be waiting for another recovering node. */
  private static final int DRAINS_FOR_HINTS = 3;

  private static final long SAVE_MILLIS = 1000;
  private static final BitSet NO_SLOTS = new BitSet();

  private static final long FSYNC_RETRY_MILLIS = 60_000;

  /**
   * What a recovery uses.
   *
   * @param members the members of the ring that are not declared lost; none while there is no ring
   * @param file stores the rollback counters
   * @param drainMillis how long a message may be in flight
   */
  public record Dependencies(
      ClusterState state,
      Replica local,
      HintStore hints,
      Requests requests,
      Timers timers,
      Scheduler scheduler,
      Supplier<List<NodeId>> members,
      StateFile file,
      SlotSync sync,
      int databases,
      long drainMillis) {}

  private final Dependencies uses;
  private final ClusterState state;
  private final Store store;
  private final RollbackCounters counters;
  private final RollbackCounterExchange exchange;

  private volatile boolean isMerging;

  /** Whether only replicas of other regions that cannot be reached are missing. */
  private volatile boolean hasMergedRegion;

  private volatile boolean isChecking = true;
  private volatile long savedMillis;

  @GuardedBy("this")
  private @Nullable StartCheck check;

  @GuardedBy("this")
  private final Map<NodeId, PeerMerge> merges = new TreeMap<>();

  @GuardedBy("this")
  private long beganMillis;

  @GuardedBy("this")
  private boolean isEnding;

  /** The slots that this node has to merge from each member, in the ring of {@link #epoch}. */
  @GuardedBy("this")
  private Map<NodeId, BitSet> shared = Map.of();

  @GuardedBy("this")
  private long epoch = -1;

  /** The latest event up to which any member has settled a slot. */
  @GuardedBy("this")
  private long settledUpTo;

  public Recovery(Dependencies uses) {
    this.uses = uses;
    this.state = uses.state();
    this.store = uses.local().store();
    this.counters = new RollbackCounters(uses.file(), store);
    this.exchange =
        new RollbackCounterExchange(
            state, uses.requests(), uses.timers(), counters, this::judge, this::answered);

    this.settledUpTo = store.settledUpTo();
    this.isMerging = store.mayHaveLostWrites() || counters.wentBack() || counters.hasUnmerged();
  }

  /**
   * This node is about to take a lost node's place, so it is like that node with an empty disk.
   * Waits for the disk.
   */
  public synchronized void beginAsSubstitute() {
    counters.saveWentBack();
    begin();
  }

  /** Where this node's directory was last used; null if that is unknown. */
  public @Nullable NodeAddress formerAddress() {
    return counters.address();
  }

  /** Starts, when the node begins to gossip. */
  public void start(NodeAddress address) {
    counters.address(address);
    synchronized (this) {
      check = new StartCheck(now());
      savedMillis = now() - SAVE_MILLIS;
      if (isMerging) {
        begin();
      }
    }
    tick();
  }

  /** Whether this node's copy does not count, because it is behind or that is not known yet. */
  public boolean isRecovering() {
    return isChecking || isMerging;
  }

  /** As {@link #isRecovering}, for the LOCAL levels of a cluster with several regions. */
  public boolean isRecoveringInRegion() {
    return isChecking || isMergingRegion();
  }

  /** As {@link #isMerging}, unless it waits only for other regions. */
  public boolean isMergingRegion() {
    return isMerging && !(hasMergedRegion && state.hasRegions());
  }

  /** Whether this node has just started, and waits for the answers to its rollback counters. */
  public boolean isChecking() {
    return isChecking;
  }

  /** Whether this node may have lost writes, and is merging the other replicas. */
  public boolean isMerging() {
    return isMerging;
  }

  /** Whether this node's rows are known to be old: the others may have deleted them since. */
  public boolean wentBack() {
    return counters.wentBack();
  }

  /** The members whose copies this node has yet to merge. */
  @SuppressWarnings("GuardedBy") // the stream ends inside the lock
  public synchronized List<NodeId> unmerged() {
    return merges.keySet().stream().filter(member -> !missing(member).isEmpty()).toList();
  }

  /** Answers the rollback counter of another node. */
  public void answer(NodeId from, RecoveryMessages.RollbackCounter request, ReplyTo replyTo) {
    boolean deliversHints =
        uses.hints().targets().stream()
            .map(NodeId::new)
            .anyMatch(target -> !target.equals(from) && state.isLive(target));
    replyTo.send(
        new RecoveryMessages.RollbackCounterReply(
            request.id(),
            counters.hear(from, request.counter()),
            counters.wentBack(),
            deliversHints,
            store.settledUpTo(),
            ownFlushes()));
  }

  /** A donor may not have forgotten the flushes of its former cluster yet. */
  private List<Long> ownFlushes() {
    return flushTimes(state.donors().contains(state.self()) ? _ -> 0L : store::flushedUpTo);
  }

  private List<Long> flushTimes(IntFunction<Long> ofDatabase) {
    return IntStream.range(0, uses.databases()).mapToObj(ofDatabase).toList();
  }

  /** Does the next steps; called regularly, and when the members have changed. */
  public void tick() {
    List<NodeId> others = others();
    synchronized (this) {
      if (check == null) {
        return;
      }
    }
    if (now() - savedMillis >= SAVE_MILLIS && counters.save(others)) {
      savedMillis = now();
    }
    // a node that is about to get leases needs the latest flush times
    exchange.ask(state.live(others), isMerging || !state.isCaughtUp(state.self()));
    decide(others).forEach(Runnable::run);
  }

  private List<NodeId> others() {
    return uses.members().get().stream().filter(node -> !node.equals(state.self())).toList();
  }

  private long now() {
    return uses.timers().monotonicMillis();
  }

  private synchronized void judge(NodeId member, RecoveryMessages.RollbackCounterReply reply) {
    settledUpTo = Math.max(settledUpTo, reply.settledUpTo());
    for (int i = 0; i < Math.min(uses.databases(), reply.flushedUpTo().size()); i++) {
      uses.local().flushReported(i, reply.flushedUpTo().get(i));
    }
    boolean isNews = !isMerging || !counters.wentBack();
    if (isNews && counters.isUnknown(member, reply.counter())) {
      LOG.warn("node {} knows a later state of this node: its directory is an old copy", member);
      counters.wentBack(true);
      savedMillis = now() - SAVE_MILLIS;
      if (isMerging) {
        dropHints();
      } else {
        begin();
      }
    }
  }

  private void answered() {
    if (isChecking) {
      tick();
      var _ = uses.scheduler().schedule(StartCheck.REST_MILLIS, this::tick);
    }
  }

  private synchronized void updateCheck(List<NodeId> others) {
    if (check != null && !check.isOver()) {
      int answered = (int) others.stream().filter(exchange::hasAnswered).count();
      isChecking = check.waits(others.size(), state.live(others).size(), answered, now());
    }
  }

  @GuardedBy("this")
  private void begin() {
    LOG.warn("this node may have lost writes: it counts when it has merged the other replicas");
    hasMergedRegion = false;
    isMerging = true;
    beganMillis = now();
    merges.clear();
    if (counters.wentBack()) {
      dropHints();
    }
  }

  /** Old hints may have rows that were deleted since. Anti-entropy replaces the others. */
  private void dropHints() {
    List.copyOf(uses.hints().targets())
        .forEach(target -> uses.hints().giveUp(target, Long.MAX_VALUE));
  }

  /** Returns what to do outside the lock. */
  private synchronized List<Runnable> decide(List<NodeId> others) {
    updateCheck(others);
    List<Runnable> steps = new ArrayList<>();
    if (!isMerging || isEnding) {
      return steps;
    }
    // any replica may have the only copy of an acknowledged write, so none is ever given up
    merges.keySet().retainAll(others);
    boolean mayMerge = !awaitsHints(others);
    boolean isAwaited = uses.members().get().isEmpty();
    // gossip needs a moment to name the members that can be reached
    boolean isRegionAwaited = isAwaited || now() - beganMillis < uses.drainMillis();
    for (NodeId member : others) {
      PeerMerge merge = merges.computeIfAbsent(member, _ -> new PeerMerge());
      BitSet missing = missing(member);
      isAwaited |= !missing.isEmpty();
      isRegionAwaited |= !missing.isEmpty() && (state.isNear(member) || state.isLive(member));
      if (!missing.isEmpty() && exchange.hasAnswered(member)) {
        merge.answered(now() + uses.drainMillis());
        if (mayMerge && merge.tryBegin(now())) {
          PullRule rule = ruleFor(member);
          steps.add(() ->
              uses.sync()
                  .forRecovery(member, missing, rule, result -> ended(merge, result.slots())));
        }
      }
    }
    if (!isAwaited) {
      isEnding = true;
      steps.add(this::end);
    } else if (!isRegionAwaited && !hasMergedRegion) {
      LOG.info("this node has merged its region; the other levels wait for the other regions");
      hasMergedRegion = true;
    }
    return steps;
  }

  /** A fallback node may have the only copy of a write that this node has lost. */
  @GuardedBy("this")
  private boolean awaitsHints(List<NodeId> others) {
    return others.size() >= state.replicas(0).size()
        && now() - beganMillis < DRAINS_FOR_HINTS * uses.drainMillis()
        && others.stream()
            .map(exchange::answerOf)
            .anyMatch(answer -> answer != null && answer.deliversHints());
  }

  @GuardedBy("this")
  private PullRule ruleFor(NodeId member) {
    RecoveryMessages.RollbackCounterReply answer = exchange.answerOf(member);
    uses.local().observe(settledUpTo);
    List<Long> flushes = flushTimes(uses.local()::lastFlush);
    flushes.forEach(uses.local()::observe); // other replicas would drop a write with a lower number

    return new PullRule(flushes, answer != null && answer.wentBack() ? settledUpTo : 0);
  }

  @GuardedBy("this")
  private BitSet missing(NodeId member) {
    if (epoch != state.epoch()) {
      epoch = state.epoch();
      shared = sharedSlots();
    }
    PeerMerge merge = merges.get(member);
    return merge == null ? NO_SLOTS : merge.missing(shared.getOrDefault(member, NO_SLOTS));
  }

  /** Includes the slots that move to this node, once it confirms their writes. */
  private Map<NodeId, BitSet> sharedSlots() {
    Map<NodeId, BitSet> slots = new HashMap<>();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      Placement placement = state.placement(slot);
      if (placement.replicas().contains(state.self())
          || (placement.contains(state.self()) && !placement.othersTakeHints())) {
        for (NodeId replica : placement.replicas()) {
          slots.computeIfAbsent(replica, _ -> new BitSet()).set(slot);
        }
      }
    }
    return slots;
  }

  private void ended(PeerMerge merge, BitSet slots) {
    synchronized (this) {
      merge.ended(slots, now());
    }
    var _ = uses.scheduler().schedule(0, this::tick);
  }

  /** The merged rows must be on the disk before the store forgets that it missed them. */
  private void end() {
    store.execute(
        () -> {
          store.setRecovered();
          return true;
        },
        Completions.of(_ -> count(), this::endFailed));
  }

  private synchronized void count() {
    merges.clear();
    counters.clearUnmerged();
    counters.wentBack(false);
    savedMillis = now() - SAVE_MILLIS;
    isEnding = false;
    isMerging = false;
    LOG.info("this node has merged the other replicas in {} ms", now() - beganMillis);
  }

  private void endFailed(Throwable cause) {
    LOG.warn("the merged rows cannot be forced to disk, trying again", cause);
    var _ = uses.scheduler().schedule(FSYNC_RETRY_MILLIS, this::end);
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table
        .on(RecoveryMessages.RollbackCounter.class, this::answer)
        .on(
            RecoveryMessages.Recover.class,
            (from, asked, replyTo) -> table.handle(from, asked.request(), replyTo));
  }
}
