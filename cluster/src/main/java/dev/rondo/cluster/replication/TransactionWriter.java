package dev.rondo.cluster.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one transaction. Whichever row a replica is to receive, it receives all of
 * them in one message, also when a write is repeated. So a replica has all rows or none of them,
 * even if this node fails meanwhile. Hints are kept row by row. Thread-safe.
 */
public final class TransactionWriter implements RowWriter {
  private final ReplicaClient client;

  private final TransactionRows changes;

  /**
   * The message's contents; null if rows travel alone: there is one, or no frame takes them all.
   */
  private final byte @Nullable [] encoded;

  /** The operations that wait for each node's answer. Guarded by this. */
  private final Map<NodeId, List<Outcome>> waiting = new LinkedHashMap<>();

  private boolean isSent;

  /**
   * @param flushed as in {@link dev.rondo.cluster.replica.AppliedTransaction#flushed}
   */
  public TransactionWriter(
      ReplicaClient client, Map<Integer, Long> flushed, Map<Key, EncodedEntry> entries) {

    this.client = client;

    List<KeyedRow> rows = new ArrayList<>(entries.size());
    entries.forEach((key, entry) -> rows.add(new KeyedRow(key, entry.bytes())));
    this.changes = new TransactionRows(flushed, rows);
    boolean travelAlone =
        flushed.isEmpty() && (rows.size() <= 1 || changes.size() > TransactionRows.MAX_BYTES);
    this.encoded = travelAlone ? null : changes.encode();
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
    if (encoded == null || hintFor != null) {
      client.write(node, key, entry, hintFor, lease, deadlineNanos, outcome);
    } else if (awaitAnswer(node, outcome)) {
      sendTo(node, lease, deadlineNanos);
    }
  }

  /** Returns whether the caller has to send the message, because none is planned or under way. */
  private synchronized boolean awaitAnswer(NodeId node, Outcome outcome) {
    List<Outcome> outcomes = waiting.computeIfAbsent(node, id -> new ArrayList<>());
    outcomes.add(outcome);
    return isSent && outcomes.size() == 1;
  }

  private synchronized List<Outcome> takeWaiting(NodeId node) {
    return Objects.requireNonNull(waiting.remove(node));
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
  public void send(
      List<NodeId> flushing, long lease, long deadlineNanos, Completion<Boolean> flushedAt) {
    List<NodeId> nodes;
    synchronized (this) {
      flushing.forEach(node -> awaitAnswer(node, outcomeOfFlush(flushedAt)));
      nodes = new ArrayList<>(waiting.keySet());
      isSent = true;
    }
    nodes.forEach(node -> sendTo(node, lease, deadlineNanos));
  }

  private void sendTo(NodeId node, long lease, long deadlineNanos) {
    client.writeAll(
        node,
        changes,
        Objects.requireNonNull(encoded),
        lease,
        deadlineNanos,
        new BatchOutcome(() -> takeWaiting(node)));
  }

  private static Outcome outcomeOfFlush(Completion<Boolean> flushedAt) {
    return new Outcome() {
      @Override
      public void written() {
        flushedAt.success(true);
      }

      @Override
      public void failed() {
        flushedAt.failure(ClusterException.timeout("a node did not answer; it may not be empty"));
      }
    };
  }

  /** Passes the outcome of the message to the operation of each row. */
  private record BatchOutcome(Supplier<List<Outcome>> rows) implements Outcome {
    @Override
    public void written() {
      rows.get().forEach(Outcome::written);
    }

    @Override
    public void failed() {
      rows.get().forEach(Outcome::failed);
    }

    @Override
    public void superseded() {
      rows.get().forEach(Outcome::superseded);
    }

    @Override
    public void writtenBesideLease(boolean byHolder) {
      rows.get().forEach(row -> row.writtenBesideLease(byHolder));
    }
  }
}
