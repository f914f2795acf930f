package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.OfferCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends a transaction again to a replica that could not use its deltas, with this node's present
 * entries. Of a large collection it sends the changes that the replica lacks. If these are not
 * known any more, the replica fetches that collection first, separately from the other rows, as it
 * would for a hint.
 */
final class TransactionResend {
  private final ReplicaClient client;
  private final Destination to;
  private final WriteRecord changes;
  private final Consumer<ReplicaAck> result;
  private final List<KeyedRow> rows = new ArrayList<>();

  TransactionResend(
      ReplicaClient client, Destination to, WriteRecord changes, Consumer<ReplicaAck> result) {
    this.client = client;
    this.to = to;
    this.changes = changes;
    this.result = result;
  }

  /** Prepares one row after the other, and sends all. */
  void start() {
    Loop.forEach(
        changes.rows(),
        1,
        (row, done) -> prepare(row, Completions.map(done, this::add)),
        Completions.of(_ -> send(), cause -> result.accept(ReplicaAck.ofUnread(cause))));
  }

  private Done add(KeyedRow prepared) {
    rows.add(prepared);
    return Done.DONE;
  }

  private void send() {
    client.write(to, new WriteRecord(changes.flushed(), rows), result);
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
                  } else if (!OfferCodec.isOffer(present.get())) {
                    done.success(new KeyedRow(sent.key(), present.get()));
                  } else if (EntryDeltaCodec.isDelta(sent.bytes())) {
                    client.missing(
                        to.node(),
                        sent.key(),
                        to.deadlineNanos(),
                        Completions.then(
                            done, missed -> prepareLarge(sent, missed.orElse(sent.bytes()), done)));
                  } else {
                    done.success(sent);
                  }
                }));
  }

  private void prepareLarge(KeyedRow sent, byte[] missed, Completion<KeyedRow> done) {
    if (OfferCodec.isOffer(missed)) {
      client.writeOwn(to, sent.key(), ReplicaAck.to(Completions.map(done, _ -> sent)));
    } else {
      done.success(new KeyedRow(sent.key(), missed));
    }
  }
}
