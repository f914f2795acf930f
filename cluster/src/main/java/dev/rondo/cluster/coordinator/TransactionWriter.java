package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one transaction. It collects what each replica must receive, until {@link
 * #send} is called, and sends that in one message. So a replica has all rows or none of them, even
 * if this node fails meanwhile. What is written later, such as hints, is sent row by row.
 */
final class TransactionWriter implements RowWriter {
  /** A row that waits, and its operation. */
  private record Waiting(Key key, EncodedEntry entry, Outcome outcome) {}

  private final ReplicaClient client;
  private final ClusterState state;
  private final Map<Integer, Long> flushed;
  private final Map<NodeId, List<Waiting>> waiting = new LinkedHashMap<>();
  private boolean isSent;

  /**
   * @param flushed as in {@link dev.rondo.cluster.replica.AppliedTransaction#flushed}
   */
  TransactionWriter(ReplicaClient client, ClusterState state, Map<Integer, Long> flushed) {
    this.client = client;
    this.state = state;
    this.flushed = flushed;
  }

  @Override
  public void write(
      NodeId node,
      Key key,
      EncodedEntry entry,
      @Nullable NodeId hintFor,
      long lease,
      long deadlineNanos,
      Outcome outcome) {
    if (hintFor != null
        || !state.knowsTransactions(node)
        || !isWaiting(node, new Waiting(key, entry, outcome))) {
      client.write(node, key, entry, hintFor, lease, deadlineNanos, outcome);
    }
  }

  private synchronized boolean isWaiting(NodeId node, Waiting row) {
    if (!isSent) {
      waiting.computeIfAbsent(node, id -> new ArrayList<>()).add(row);
    }
    return !isSent;
  }

  @Override
  public void writeOwn(
      NodeId node,
      Key key,
      @Nullable NodeId hintFor,
      long lease,
      long deadlineNanos,
      Outcome outcome) {
    client.writeOwn(node, key, hintFor, lease, deadlineNanos, outcome);
  }

  /**
   * Sends what waits; to be called once, when all operations have started.
   *
   * @param flushing the nodes that must empty databases; they get a message even without rows
   * @param flushedAt completes once for each of them
   */
  void send(List<NodeId> flushing, long lease, long deadlineNanos, Completion<Boolean> flushedAt) {
    synchronized (this) {
      isSent = true;
    }
    flushing.forEach(node -> waiting.computeIfAbsent(node, id -> new ArrayList<>()));
    waiting.forEach(
        (node, rows) -> {
          List<Outcome> outcomes = new ArrayList<>();
          rows.forEach(row -> outcomes.add(row.outcome()));
          if (flushing.contains(node)) {
            outcomes.add(outcomeOfFlush(flushedAt));
          }
          send(node, rows, new BatchOutcome(outcomes), lease, deadlineNanos);
        });
  }

  private void send(
      NodeId node, List<Waiting> rows, Outcome outcome, long lease, long deadlineNanos) {
    List<KeyedRow> encoded =
        rows.stream().map(row -> new KeyedRow(row.key(), row.entry().bytes())).toList();
    long bytes = encoded.stream().mapToLong(KeyedRow::size).sum();
    boolean isOne = rows.size() == 1;
    if (flushed.isEmpty() && (isOne || bytes > TransactionRows.MAX_BYTES)) {
      for (Waiting row : rows) {
        client.write(node, row.key(), row.entry(), null, lease, deadlineNanos, row.outcome());
      }
    } else {
      client.writeAll(node, new TransactionRows(flushed, encoded), lease, deadlineNanos, outcome);
    }
  }

  private static Outcome outcomeOfFlush(Completion<Boolean> flushedAt) {
    return new Outcome() {
      @Override
      public void written() {
        flushedAt.success(true);
      }

      @Override
      public void failed() {
        flushedAt.failure(
            new ClusterException(
                ClusterException.Kind.TIMEOUT, "a node did not answer; it may not be empty"));
      }
    };
  }

  /** Passes the outcome of the message to the operation of each row. */
  private record BatchOutcome(List<Outcome> rows) implements Outcome {
    @Override
    public void written() {
      rows.forEach(Outcome::written);
    }

    @Override
    public void failed() {
      rows.forEach(Outcome::failed);
    }

    @Override
    public void superseded() {
      rows.forEach(Outcome::superseded);
    }

    @Override
    public void writtenBesideLease(boolean byHolder) {
      rows.forEach(row -> row.writtenBesideLease(byHolder));
    }
  }

  @Override
  public boolean sendsRowsAlone() {
    return false;
  }
}
