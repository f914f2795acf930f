package dev.rondo.cluster.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDeltaCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends a transaction again to a replica that could not use its deltas, with this node's present
 * entries. Of a large collection it sends the changes that the replica misses. If these are not
 * known any more, the replica fetches that collection first, apart from the other rows, as it would
 * for a hint.
 */
final class TransactionResend {
  private final ReplicaClient client;
  private final NodeId node;
  private final TransactionRows changes;
  private final long lease;
  private final long deadlineNanos;
  private final RowWriter.Outcome outcome;
  private final List<KeyedRow> rows = new ArrayList<>();

  TransactionResend(
      ReplicaClient client,
      NodeId node,
      TransactionRows changes,
      long lease,
      long deadlineNanos,
      RowWriter.Outcome outcome) {
    this.client = client;
    this.node = node;
    this.changes = changes;
    this.lease = lease;
    this.deadlineNanos = deadlineNanos;
    this.outcome = outcome;
  }

  /** Prepares one row after the other, and sends all. */
  void start() {
    Loop.forEach(
        changes.rows(),
        1,
        (row, done) -> prepare(row, Completions.map(done, rows::add)),
        Completions.of(all -> send(), cause -> outcome.failed()));
  }

  private void send() {
    client.writeAll(
        node, new TransactionRows(changes.flushed(), rows), lease, deadlineNanos, outcome);
  }

  private void prepare(KeyedRow sent, Completion<KeyedRow> done) {
    client
        .local()
        .encoding()
        .encoded(
            sent.key(),
            Completions.then(
                done,
                present -> {
                  if (present.isEmpty()) {
                    done.failure(ClusterException.unavailable("the row is gone"));
                  } else if (!EntryCodec.isOffer(present.get())) {
                    done.success(new KeyedRow(sent.key(), present.get()));
                  } else if (EntryDeltaCodec.isDelta(sent.bytes())) {
                    client.missing(
                        node,
                        sent.key(),
                        deadlineNanos,
                        Completions.then(
                            done, missed -> prepareLarge(sent, missed.orElse(sent.bytes()), done)));
                  } else {
                    done.success(sent);
                  }
                }));
  }

  private void prepareLarge(KeyedRow sent, byte[] missed, Completion<KeyedRow> done) {
    if (EntryCodec.isOffer(missed)) {
      client.writeOwn(
          node,
          sent.key(),
          null,
          lease,
          deadlineNanos,
          RowWriter.Outcome.of(Completions.map(done, fetched -> sent)));
    } else {
      done.success(new KeyedRow(sent.key(), missed));
    }
  }
}
