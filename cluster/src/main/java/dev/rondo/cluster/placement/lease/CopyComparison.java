package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.RepairMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.MerkleStore;
import dev.rondo.storage.store.SlotLeaves;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Finds the slots in which this node's copy has every acknowledged write. That is so if a majority
 * of the replicas has this node's Merkle hash after granting this term. An acknowledged write is on
 * a majority as well, so at least one of the equal copies has it, and then all have.
 *
 * <p>Compares some runs of slots at a time. A slot that is being written often differs for a
 * moment, and is compared again in the next pass. Anti-entropy repairs lasting differences. One
 * thread calls {@link #tick}; answers may come on others.
 */
public final class CopyComparison {
  static final long TIMEOUT_MILLIS = 1000;

  /** The most slots that one message may ask for; see {@code PROTOCOL.md}. */
  private static final int MAX_SLOTS = 64;

  /** How many runs are compared at once. */
  static final int MAX_RUNS = 64;

  /** The pause between two passes, unless new terms have begun. */
  private static final long PAUSE_MILLIS = 250;

  private final ClusterState state;
  private final Leases leases;
  private final Requests requests;
  private final Timers timers;
  private final MerkleStore store;
  private Terms compared = Terms.NONE;
  private volatile boolean isInFlight;
  private volatile long nextPassNanos;

  public CopyComparison(
      ClusterState state, Leases leases, Requests requests, Timers timers, MerkleStore store) {
    this.state = state;
    this.leases = leases;
    this.requests = requests;
    this.timers = timers;
    this.store = store;
    this.nextPassNanos = timers.nowNanos();
  }

  /** When it is due, begins a pass over the slots that are not up to date. */
  public void tick() {
    Terms terms = leases.terms();
    if (isInFlight || (terms == compared && timers.nowNanos() - nextPassNanos < 0)) {
      return;
    }
    compared = terms;
    isInFlight = true;
    compare(
        leases.notUpToDate(),
        Level.Named.QUORUM,
        MAX_RUNS,
        equal -> leases.setUpToDate(equal, terms),
        () -> {
          nextPassNanos = timers.deadlineIn(PAUSE_MILLIS);
          isInFlight = false;
        });
  }

  /**
   * Compares this node's copy of some slots with those of the replicas that have granted them.
   *
   * @param level how many copies must be equal
   * @param width how many runs are compared at once
   * @param equal receives slots as soon as they reach the level, so that a slow replica delays no
   *     majority
   */
  void compare(BitSet slots, Level level, int width, Consumer<BitSet> equal, Runnable done) {
    List<Run> runs = new ArrayList<>();
    int end = 0;
    for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(end)) {
      end =
          SlotRuns.endOfSameReplicas(
              first, Math.min(first + MAX_SLOTS, Slots.COUNT), state::replicas);
      runs.add(new Run(first, slots.get(first, end), level, equal));
    }
    Loop.forEach(runs, width, Run::begin, Completions.always(done));
  }

  /**
   * Neighbouring slots with the same replicas. A run may have gaps, because the slots that remain
   * after a pass are scattered, and each would otherwise take a round trip.
   */
  private final class Run {
    private final int first;
    private final int last;

    /** The slots that are compared, counted from the first. The hashes of others are ignored. */
    private final BitSet indexes;

    private final List<NodeId> replicas;
    private final int required;
    private final Consumer<BitSet> equal;

    /** The number of equal copies of each slot. */
    private final AtomicIntegerArray copies;

    private final AtomicInteger unequalSlots;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    Run(int first, BitSet indexes, Level level, Consumer<BitSet> equal) {
      this.first = first;
      this.last = first + indexes.length() - 1;
      this.indexes = indexes;
      this.replicas = state.replicas(first);
      this.required = level.required(replicas.size());
      this.equal = equal;
      this.copies = new AtomicIntegerArray(last - first + 1);
      this.unequalSlots = new AtomicInteger(indexes.cardinality());
    }

    void begin(Completion<Done> done) {
      Runnable end =
          () -> {
            if (!hasEnded.getAndSet(true)) {
              done.success(Done.DONE);
            }
          };
      // the store logs its failures
      store.leaves(first, last, Completions.of(mine -> askOthers(mine, end), _ -> end.run()));
    }

    private void askOthers(List<SlotLeaves> mine, Runnable end) {
      count(_ -> true, end);
      List<NodeId> others = state.live(replicas);
      others.removeIf(node -> node.equals(state.self()) || !hasGrantedAll(node));
      Answers.<Done>gather(
          others,
          (node, answered) ->
              ask(
                  node,
                  Completions.then(
                      answered,
                      reply -> {
                        if (reply.status() == Status.OK
                            && reply.hashes().length == mine.size() * Long.BYTES) {
                          LongBuffer roots = ByteBuffer.wrap(reply.hashes()).asLongBuffer();
                          count(index -> roots.get(index) == mine.get(index).root(), end);
                        }
                        answered.success(Done.DONE);
                      })),
          _ -> end.run());
    }

    private boolean hasGrantedAll(NodeId node) {
      return indexes.stream().allMatch(index -> leases.hasGranted(node, first + index));
    }

    private void ask(NodeId node, Completion<RepairMessages.HashesReply> done) {
      requests.send(
          node,
          state.addressOf(node),
          ConnectionClass.BULK,
          timers.deadlineIn(TIMEOUT_MILLIS),
          id -> new RepairMessages.Hashes(id, state.epoch(), false, first, last),
          new ReplyCallback<>(RepairMessages.HashesReply.class, done));
    }

    /** Counts the slots in which one replica's copy equals this node's. */
    private void count(IntPredicate isEqual, Runnable end) {
      BitSet reached = new BitSet();
      for (int index = 0; index >= 0; index = indexes.nextSetBit(index + 1)) {
        if (isEqual.test(index) && copies.incrementAndGet(index) == required) {
          reached.set(first + index);
        }
      }
      if (!reached.isEmpty()) {
        equal.accept(reached);
      }
      if (unequalSlots.addAndGet(-reached.cardinality()) == 0) {
        end.run();
      }
    }
  }
}
