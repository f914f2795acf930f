package dev.rondo.cluster.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Requests;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.MerkleStore;
import dev.rondo.storage.store.SlotLeaves;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out for which slots this node's copy has every acknowledged write: those whose Merkle
 * hashes a majority of the replicas shares, while this node holds the lease. An acknowledged write
 * is on a majority as well, so at least one of the equal copies has it, and then all have.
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
  private final MerkleStore store;
  private final LongSupplier nanoClock;
  private final AtomicInteger underWay = new AtomicInteger();
  private int next;
  private long nextPassNanos;

  public CopyComparison(
      ClusterState state,
      Leases leases,
      Requests requests,
      MerkleStore store,
      LongSupplier nanoClock) {
    this.state = state;
    this.leases = leases;
    this.requests = requests;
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
      new Run(first, end - 1, replicas, leases.gaps()).begin();
    }
  }

  /** Neighbouring slots with the same replicas. */
  private final class Run implements Completion<List<SlotLeaves>> {
    private final int first;
    private final int last;
    private final List<NodeId> replicas;
    private final long gaps;
    private final int[] equal;
    private int outstanding;

    /**
     * @param gaps how often this node had lost leases when it began
     */
    Run(int first, int last, List<NodeId> replicas, long gaps) {
      this.first = first;
      this.last = last;
      this.replicas = replicas;
      this.gaps = gaps;
      this.equal = new int[last - first + 1];
    }

    void begin() {
      store.leaves(first, last, this);
    }

    @Override
    public void success(List<SlotLeaves> mine) {
      List<NodeId> others = state.live(replicas);
      others.remove(state.self());
      synchronized (this) {
        outstanding = others.size() + 1;
      }
      others.forEach(node -> ask(node, mine));
      answered(null, mine);
    }

    @Override
    public void failure(Throwable cause) {
      underWay.decrementAndGet(); // the store has logged it
    }

    private void ask(NodeId node, List<SlotLeaves> mine) {
      requests.send(
          node,
          state.addressOf(node),
          ConnectionClass.BULK,
          requests.deadlineIn(TIMEOUT_MILLIS),
          id -> new Message.Hashes(id, state.epoch(), false, first, last),
          new Requests.Outcome() {
            @Override
            public void replied(Message.Reply reply) {
              boolean isOk =
                  reply instanceof Message.HashesReply hashes && hashes.status() == Status.OK;
              answered(isOk ? ((Message.HashesReply) reply).hashes() : null, mine);
            }

            @Override
            public void failed(Requests.Failure failure) {
              answered(null, mine);
            }
          });
    }

    private void answered(byte @Nullable [] theirs, List<SlotLeaves> mine) {
      synchronized (this) {
        if (theirs != null && theirs.length == equal.length * Long.BYTES) {
          ByteBuffer roots = ByteBuffer.wrap(theirs);
          for (int i = 0; i < equal.length; i++) {
            equal[i] += roots.getLong() == mine.get(i).root() ? 1 : 0;
          }
        }
        if (--outstanding > 0) {
          return;
        }
      }
      BitSet same = new BitSet(Slots.COUNT);
      for (int i = 0; i < equal.length; i++) {
        if (1 + equal[i] > replicas.size() / 2) {
          same.set(first + i);
        }
      }
      leases.settle(same, gaps);
      underWay.decrementAndGet();
    }
  }
}
