package dev.rondo.cluster.placement.movement;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store.Commit;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills one run of slots. A new copy first gets the rows of one sender, chunk by chunk, which is
 * cheaper than comparing them. Then the run is synced with every sender. A step that fails is
 * retried until the plan ends.
 *
 * @param senders the old replicas that are not lost, the preferred one first
 * @param hasBodies whether a {@link BodyFetch} has brought the rows of the body log
 * @param hasLostReplica whether an old replica is lost. Then the senders cannot replace their
 *     unreadable rows before the plan ends
 * @param done runs when the rows are committed
 */
record RunFetch(
    SlotReceiver.Dependencies node,
    RowIntake intake,
    SlotRun run,
    List<NodeId> senders,
    boolean hasBodies,
    boolean hasLostReplica,
    BooleanSupplier isStopped,
    Runnable done) {
  private static final Logger LOG = LoggerFactory.getLogger(RunFetch.class);
  private static final long RETRY_MILLIS = 500;

  /** Copies the rows, and then syncs. */
  void copy() {
    if (senders.isEmpty()) {
      sync();
    } else {
      copy(0, ScanChunk.END);
    }
  }

  /** Requests a chunk from the sender with this index. */
  private void copy(int sender, long cursor) {
    if (isStopped.getAsBoolean()) {
      return;
    }
    NodeId from = senders.get(sender);
    Runnable again = () -> retry(() -> copy(sender, cursor));
    if (!node.state().isLive(from)) {
      again.run();
      return;
    }
    intake.ask(
        from,
        id -> request(id, cursor),
        new ReplyCallback<>(
            RingMessages.FetchRowsReply.class,
            chunk -> {
              if (chunk.status() == Status.OK) {
                merge(sender, chunk, again);
              } else if (hasLostReplica && sender == senders.size() - 1) {
                sync(); // a sync skips the unreadable rows
              } else { // the sender cannot read all its rows
                retry(() -> copy((sender + 1) % senders.size(), ScanChunk.END));
              }
            },
            again));
  }

  private Message.Request request(long id, long cursor) {
    RingMessages.FetchRows rows =
        new RingMessages.FetchRows(
            id,
            node.state().epoch(),
            ReadKind.FULL_OR_OFFER,
            run.first(),
            run.last(),
            cursor,
            RowChunk.BYTES);
    return hasBodies ? new RingMessages.FetchUnloggedRows(rows) : rows;
  }

  private void merge(int sender, RingMessages.FetchRowsReply chunk, Runnable again) {
    List<RowChunk.Row> rows;
    try {
      rows = RowChunk.read(chunk.rows());
    } catch (IllegalArgumentException malformed) {
      LOG.warn("node {} sent rows that cannot be decoded", senders.get(sender), malformed);
      again.run();
      return;
    }
    long cursor = chunk.nextCursor();
    Runnable next = cursor == ScanChunk.END ? this::sync : () -> copy(sender, cursor);
    intake.count(chunk.rows().length, rows.size());
    intake.merge(
        senders.get(sender),
        rows,
        Completions.of(
            _ -> intake.whenDue(next),
            cause -> {
              LOG.warn("a row cannot be fetched", cause);
              again.run();
            }));
  }

  /** Syncs with one sender after the other. */
  void sync() {
    BitSet slots = new BitSet();
    slots.set(run.first(), run.last() + 1);
    Loop.forEach(senders, (sender, next) -> sync(sender, slots, next), this::commit);
  }

  private void sync(NodeId sender, BitSet slots, Runnable next) {
    if (!isStopped.getAsBoolean()) {
      intake.sync(
          sender,
          slots,
          failed -> {
            if (failed.isEmpty()) {
              next.run();
            } else {
              retry(() -> sync(sender, failed, next));
            }
          });
    }
  }

  private void commit() {
    try {
      Commit commit =
          node.store()
              .commit(failure -> {
                if (failure == null) {
                  done.run();
                } else {
                  retry(this::sync);
                }
              });
      if (commit == Commit.DONE) {
        done.run();
      }
    } catch (StoreException failure) {
      LOG.warn("the fetched rows cannot be committed", failure);
      retry(this::sync);
    }
  }

  private void retry(Runnable step) {
    if (!isStopped.getAsBoolean()) {
      var _ = node.scheduler().schedule(RETRY_MILLIS, step);
    }
  }
}
