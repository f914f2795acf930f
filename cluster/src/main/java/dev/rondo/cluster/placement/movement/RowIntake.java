package dev.rondo.cluster.placement.movement;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Merges;
import dev.rondo.cluster.data.replication.RemoteCopy;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.repair.antientropy.Bandwidth;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Requests and merges the rows of one plan, and keeps them within the bandwidth. Thread-safe. */
final class RowIntake {
  private static final long TIMEOUT_MILLIS = 30_000;

  /** Bandwidth that was not used may be made up for within this time. */
  private static final int BURST_MILLIS = 50;

  private final SlotReceiver.Dependencies node;
  private final long startedMillis;

  private final Bandwidth bandwidth;
  private final LongAdder rowsTaken = new LongAdder();

  RowIntake(SlotReceiver.Dependencies node) {
    this.node = node;
    this.startedMillis = node.timers().monotonicMillis();
    this.bandwidth =
        new Bandwidth(
            node::bytesPerSecond,
            BURST_MILLIS,
            node.timers()::nowNanos,
            node.scheduler(),
            node.store().budget().of(BackgroundJob.MOVES));
  }

  MoveProgress progress(int slotsDone, int slotsInAll) {
    long millis = node.timers().monotonicMillis() - startedMillis;
    return new MoveProgress(slotsDone, slotsInAll, bandwidth.spentBytes(), rowsTaken.sum(), millis);
  }

  void ask(NodeId sender, LongFunction<Message.Request> message, ReplyCallback<?> reply) {
    Requests requests = node.requests();
    Timers timers = node.timers();
    requests.send(
        sender,
        node.state().addressOf(sender),
        ConnectionClass.BULK,
        timers.deadlineIn(TIMEOUT_MILLIS),
        message,
        reply);
  }

  /** Counts what has arrived. */
  void count(long bytes, int rows) {
    bandwidth.spend(bytes, rows);
    rowsTaken.add(rows);
  }

  /** Runs a step when the bandwidth allows more, as a task of its own. */
  void whenDue(Runnable step) {
    var _ = node.scheduler().schedule(0, () -> bandwidth.whenFree(step));
  }

  /** Merges whole rows, and fetches those that are only offered. */
  void merge(NodeId sender, List<RowChunk.Row> rows, Completion<Done> done) {
    AllOf.each(rows, (row, merged) -> merge(sender, row.key(), row.entry(), merged), done);
  }

  private void merge(NodeId sender, Key key, Entry entry, Completion<Done> merged) {
    new RemoteCopy(
            node.state(),
            node.requests(),
            node.timers(),
            sender,
            key,
            (bytes, next) -> {
              count(bytes, 0);
              whenDue(next);
            })
        .mergeInto(node.local(), entry, Merges.NOT_COMPARED, Completions.withoutResult(merged));
  }

  /**
   * Merges whatever another replica has of some slots and this node lacks.
   *
   * @param done receives the slots for which that failed
   */
  void sync(NodeId sender, BitSet slots, Consumer<BitSet> done) {
    node.sync()
        .forPlan(
            sender,
            slots,
            bandwidth,
            result -> {
              rowsTaken.add(result.rows());
              BitSet failed = (BitSet) slots.clone();
              failed.andNot(result.slots());
              done.accept(failed);
            });
  }
}
