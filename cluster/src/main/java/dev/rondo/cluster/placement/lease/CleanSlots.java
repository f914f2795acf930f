package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.LeaseMessages.AskOpenWrites;
import dev.rondo.cluster.network.transport.LeaseMessages.OpenWrites;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds the slots whose rows need no write-back: rule 12 of {@code cluster/WRITES.md}. A pass has
 * three steps, whose order matters:
 *
 * <ol>
 *   <li>All replicas have granted this term, so none begins a write of an earlier one.
 *   <li>No member has an open write or a hint in the slot, so each failed write is in a replica's
 *       copy or gone.
 *   <li>All replicas have this node's Merkle root, so none has a failed write that this node lacks.
 * </ol>
 *
 * <p>One thread calls {@link #tick}; answers may come on others.
 */
public final class CleanSlots {
  /**
   * How many runs of slots a pass normally compares at once. The number is small, because a
   * restarted replica may have to read the rows to compute their hashes.
   */
  private static final int RUNS_AT_ONCE = 2;

  /**
   * For this long after a change of the ring, a pass compares many runs at once. Nearly all slots
   * have new terms then, and their replicas have computed the hashes to fill the new ones.
   */
  private static final long AFTER_RING_CHANGE_MILLIS = 10_000;

  /**
   * The pause after the first pass of new terms. It is short, because reads need write-backs until
   * a pass succeeds, and the first pass often precedes a grant or the new ring. The pause grows by
   * half after each pass, because the copies of a busy slot may never be equal.
   */
  private static final long FIRST_PAUSE_MILLIS = 10;

  private static final long MAX_PAUSE_MILLIS = 3200;

  /**
   * The sources of what this node knows and reports about unfinished writes.
   *
   * @param members all members of the ring, and those that have just left it
   * @param slotsPassedOn the slots for which this node may have hints; all slots while it moves
   *     some
   * @param slotsBeingWritten the slots in which this node coordinates a write that has not ended
   */
  public record Sources(
      Supplier<List<NodeId>> members,
      Supplier<BitSet> slotsPassedOn,
      Supplier<BitSet> slotsBeingWritten) {}

  private final ClusterState state;
  private final Leases leases;
  private final CopyComparison copies;
  private final Requests requests;
  private final Timers timers;
  private final Sources sources;
  private Terms compared = Terms.NONE;
  private long pauseMillis = FIRST_PAUSE_MILLIS;
  private long nextPassNanos;
  private long lastEpoch;
  private long wideUntilNanos;
  private volatile boolean isInFlight;

  public CleanSlots(
      ClusterState state,
      Leases leases,
      CopyComparison copies,
      Requests requests,
      Timers timers,
      Sources sources) {
    this.state = state;
    this.leases = leases;
    this.copies = copies;
    this.requests = requests;
    this.timers = timers;
    this.sources = sources;
    this.nextPassNanos = timers.nowNanos();
    this.wideUntilNanos = nextPassNanos;
    this.lastEpoch = state.epoch();
  }

  /** Begins a pass when it is due; called every 10 to 50 ms. */
  public void tick() {
    Terms terms = leases.terms();
    boolean areNew = terms != compared;
    if (isInFlight || (!areNew && timers.nowNanos() - nextPassNanos < 0)) {
      return;
    }
    compared = terms;
    pauseMillis = areNew ? FIRST_PAUSE_MILLIS : Math.min(pauseMillis * 3 / 2, MAX_PAUSE_MILLIS);
    nextPassNanos = timers.deadlineIn(pauseMillis);

    long epoch = state.epoch();
    int width = widthIn(epoch);
    List<NodeId> others = new ArrayList<>(sources.members().get());
    others.remove(state.self());
    if (!others.stream().allMatch(state::isLive)) {
      return;
    }
    BitSet slots = new BitSet();
    leases.unclean().stream().filter(this::isGrantedByAll).forEach(slots::set);
    if (!slots.isEmpty()) {
      slots.andNot(openSlots(epoch));
    }
    if (!slots.isEmpty()) {
      isInFlight = true;
      Answers.<BitSet>gather(
          others,
          (node, done) -> ask(node, epoch, done),
          answers -> compare(slots, terms, epoch, width, answers));
    }
  }

  private int widthIn(long epoch) {
    if (epoch != lastEpoch) {
      lastEpoch = epoch;
      wideUntilNanos = timers.deadlineIn(AFTER_RING_CHANGE_MILLIS);
    }
    return timers.nowNanos() - wideUntilNanos < 0 ? CopyComparison.MAX_RUNS : RUNS_AT_ONCE;
  }

  private boolean isGrantedByAll(int slot) {
    for (NodeId replica : state.replicas(slot)) {
      if (!replica.equals(state.self()) && !leases.hasGranted(replica, slot)) {
        return false;
      }
    }
    return true;
  }

  private void ask(NodeId node, long epoch, Completion<BitSet> done) {
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.BULK,
        timers.deadlineIn(CopyComparison.TIMEOUT_MILLIS),
        id -> new AskOpenWrites(id, epoch),
        new ReplyCallback<>(
            OpenWrites.class, Completions.attempt(done, reply -> SlotRuns.decode(reply.slots()))));
  }

  private void compare(BitSet slots, Terms terms, long epoch, int width, Answers<BitSet> answers) {
    answers.values().values().forEach(slots::andNot);
    if (!answers.failures().isEmpty()) {
      slots.clear();
    }
    copies.compare(
        slots,
        Level.Named.ALL,
        width,
        equal -> {
          if (state.epoch() == epoch) {
            leases.setClean(equal, terms);
          }
        },
        () -> isInFlight = false);
  }

  /**
   * Returns the slots in which this node may have a write in flight or a hint; all slots if its
   * ring has another epoch. The writes are read first, because one that ends meanwhile may leave a
   * hint. The hints are read twice, because one may be redirected to a target that the first
   * reading has passed.
   */
  private BitSet openSlots(long epoch) {
    BitSet open = sources.slotsBeingWritten().get();
    open.or(sources.slotsPassedOn().get());
    open.or(sources.slotsPassedOn().get());
    if (epoch != state.epoch()) {
      open.set(0, Slots.COUNT);
    }
    return open;
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(
        AskOpenWrites.class,
        (_, asked, replyTo) ->
            replyTo.send(new OpenWrites(asked.id(), SlotRuns.encode(openSlots(asked.epoch())))));
  }
}
