package dev.rondo.cluster.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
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
  private final Map<NodeId, List<Consumer<Written>>> waiting = new LinkedHashMap<>();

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
  public void write(Destination to, Key key, EncodedEntry entry, Consumer<Written> result) {
    if (encoded == null || to.hintFor() != null) {
      client.write(to, key, entry, result);
    } else if (awaitAnswer(to.node(), result)) {
      sendTo(to);
    }
  }

  /** Returns whether the caller has to send the message, because none is planned or under way. */
  private synchronized boolean awaitAnswer(NodeId node, Consumer<Written> outcome) {
    List<Consumer<Written>> outcomes = waiting.computeIfAbsent(node, id -> new ArrayList<>());
    outcomes.add(outcome);
    return isSent && outcomes.size() == 1;
  }

  private synchronized List<Consumer<Written>> takeWaiting(NodeId node) {
    return Objects.requireNonNull(waiting.remove(node));
  }

  @Override
  public void writeOwn(Destination to, Key key, Consumer<Written> result) {
    client.writeOwn(to, key, result);
  }

  /**
   * Sends what waits; to be called once, when all operations have started.
   *
   * @param flushing the nodes that must empty databases; they get a message even without rows
   * @param flushedAt completes once for each of them
   */
  public void send(
      List<NodeId> flushing, long lease, long deadlineNanos, Completion<Boolean> flushedAt) {
    Consumer<Written> flush =
        Written.to(
            Completions.of(
                flushedAt::success,
                cause ->
                    flushedAt.failure(
                        ClusterException.timeout("a node did not answer; it may not be empty"))));
    List<NodeId> nodes;
    synchronized (this) {
      flushing.forEach(node -> awaitAnswer(node, flush));
      nodes = new ArrayList<>(waiting.keySet());
      isSent = true;
    }
    nodes.forEach(node -> sendTo(new Destination(node, null, lease, deadlineNanos)));
  }

  private void sendTo(Destination to) {
    client.writeAll(
        to,
        changes,
        Objects.requireNonNull(encoded),
        result -> takeWaiting(to.node()).forEach(row -> row.accept(result)));
  }
}
