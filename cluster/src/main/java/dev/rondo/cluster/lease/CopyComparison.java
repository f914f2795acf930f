package dev.rondo.cluster.lease;

import dev.rondo.cluster.Answers;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.ReplyCallback;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.cluster.transport.RepairMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.MerkleStore;
import dev.rondo.storage.store.SlotLeaves;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Finds out for which slots this node's copy has every acknowledged write: those whose Merkle
 * hashes a majority of the replicas shares, after these have granted this term. An acknowledged
 * write is on a majority as well, so at least one of the equal copies has it, and then all have.
 *
 * <p>Compares some runs of slots at a time. A slot that is being written often differs for a
 * moment, and is compared again in the next pass. Anti-entropy repairs lasting differences. Called
 * by one thread; answers may come on others.
 */
public final class CopyComparison {
  /** The most slots that one message may ask for; see {@code PROTOCOL.md}. */
  private static final int MAX_SLOTS = 64;

  /** How many runs are compared at once. */
  private static final int MAX_RUNS = 64;

  private static final long TIMEOUT_MILLIS = 1000;

  /** The pause between two passes that found differences. */
  private static final long PAUSE_NANOS = 250_000_000;

  private final ClusterState state;
  private final Leases leases;
  private final Requests requests;
  private final Timers timers;
  private final MerkleStore store;
  private final LongSupplier nanoClock;
  private final AtomicInteger underWay = new AtomicInteger();
  private int next;
  private long nextPassNanos;

  public CopyComparison(
      ClusterState state,
      Leases leases,
      Requests requests,
      Timers timers,
      MerkleStore store,
      LongSupplier nanoClock) {
    this.state = state;
    this.leases = leases;
    this.requests = requests;
    this.timers = timers;
    this.store = store;
    this.nanoClock = nanoClock;
    this.nextPassNanos = nanoClock.getAsLong();
  }

  /** Begins to compare more runs, if there are any. */
  public void tick() {
    if (nanoClock.getAsLong() - nextPassNanos < 0 || underWay.get() >= MAX_RUNS) {
      return;
    }
    BitSet open = leases.unsettled();
    while (underWay.get() < MAX_RUNS) {
      int first = open.nextSetBit(next);
      if (first < 0) {
        next = 0;
        nextPassNanos = nanoClock.getAsLong() + PAUSE_NANOS;
        return;
      }
      List<NodeId> replicas = state.replicas(first);
      int limit = Math.min(first + MAX_SLOTS, open.nextClearBit(first));
      int end = SlotRuns.endOfSameReplicas(first, limit, state::replicas);
      next = end;
      underWay.incrementAndGet();
      new Run(first, end - 1, replicas, leases.terms()).begin();
    }
  }

  /** Neighbouring slots with the same replicas. */
  private final class Run implements Completion<List<SlotLeaves>> {
    private final int first;
    private final int last;
    private final List<NodeId> replicas;
    private final Terms terms;

    /**
     * @param terms when it began
     */
    Run(int first, int last, List<NodeId> replicas, Terms terms) {
      this.first = first;
      this.last = last;
      this.replicas = replicas;
      this.terms = terms;
    }

    void begin() {
      store.leaves(first, last, this);
    }

    @Override
    public void success(List<SlotLeaves> mine) {
      List<NodeId> others = state.live(replicas);
      others.removeIf(node -> node.equals(state.self()) || !hasGrantedAll(node));
      Answers.gather(others, this::ask, answers -> compare(mine, answers.values().values()));
    }

    @Override
    public void failure(Throwable cause) {
      underWay.decrementAndGet(); // the store has logged it
    }

    private boolean hasGrantedAll(NodeId node) {
      return IntStream.rangeClosed(first, last).allMatch(slot -> leases.hasGranted(node, slot));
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

    private void compare(List<SlotLeaves> mine, Collection<RepairMessages.HashesReply> replies) {
      int slots = last - first + 1;
      List<LongBuffer> roots =
          replies.stream()
              .filter(
                  reply ->
                      reply.status() == Status.OK && reply.hashes().length == slots * Long.BYTES)
              .map(reply -> ByteBuffer.wrap(reply.hashes()).asLongBuffer())
              .toList();
      BitSet same = new BitSet(Slots.COUNT);
      for (int i = 0; i < slots; i++) {
        int equal = 1;
        for (LongBuffer theirs : roots) {
          equal += theirs.get(i) == mine.get(i).root() ? 1 : 0;
        }
        same.set(first + i, equal > replicas.size() / 2);
      }
      leases.settle(same, terms);
      underWay.decrementAndGet();
    }
  }
}
