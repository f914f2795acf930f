package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDeltaCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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

  /** Prepares the next row, or sends all. */
  void next() {
    if (rows.size() == changes.rows().size()) {
      client.writeAll(
          node, new TransactionRows(changes.flushed(), rows), lease, deadlineNanos, outcome);
      return;
    }
    KeyedRow sent = changes.rows().get(rows.size());
    client
        .local()
        .encoded(
            sent.key(),
            then(
                present -> {
                  if (present.isEmpty()) {
                    outcome.failed();
                  } else if (!EntryCodec.isOffer(present.get())) {
                    add(new KeyedRow(sent.key(), present.get()));
                  } else if (EntryDeltaCodec.isDelta(sent.bytes())) {
                    client.missing(
                        node,
                        sent.key(),
                        deadlineNanos,
                        then(missed -> addLarge(sent, missed.orElse(sent.bytes()))));
                  } else {
                    add(sent);
                  }
                }));
  }

  private void addLarge(KeyedRow sent, byte[] missed) {
    if (EntryCodec.isOffer(missed)) {
      client.writeOwn(
          node,
          sent.key(),
          null,
          lease,
          deadlineNanos,
          RowWriter.Outcome.of(then(fetched -> add(sent))));
    } else {
      add(new KeyedRow(sent.key(), missed));
    }
  }

  private void add(KeyedRow row) {
    rows.add(row);
    next();
  }

  private <T> Completion<T> then(Consumer<T> next) {
    return Completions.of(next, cause -> outcome.failed());
  }
}
