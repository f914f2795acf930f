package dev.rondo.cluster.request.read;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import org.jspecify.annotations.Nullable;

/**
 * Uses answers of replicas that arrive after a read was answered. A stale replica receives the
 * reader's result. If a replica has a newer entry, the replicas that answered before receive it. No
 * client waits for this, and nothing is retried: the next read that finds a difference repairs it.
 */
final class LateAnswers {
  private final ReplicaClient client;
  private final Key key;
  private final long deadlineNanos;
  private final Iterable<NodeId> heard;
  private final @Nullable Entry result;

  /**
   * @param heard the replicas that have the reader's result
   * @param result the reader's result; loaded, or null for none
   */
  LateAnswers(
      ReplicaClient client,
      Key key,
      long deadlineNanos,
      Iterable<NodeId> heard,
      @Nullable Entry result) {
    this.client = client;
    this.key = key;
    this.deadlineNanos = deadlineNanos;
    this.heard = heard;
    this.result = result;
  }

  void answered(NodeId node, @Nullable Entry stored) {
    RowVersion known = result == null ? RowVersion.EMPTY : result.version();
    RowVersion has = Entry.versionOf(stored);
    if (known.covers(has)) {
      if (result != null && !has.equals(known)) {
        write(node, result);
      }
    } else if (stored != null && stored.isLoaded()) {
      spread(node, stored);
    } else {
      client.read(
          node,
          key,
          ReadKind.FULL_OR_OFFER,
          deadlineNanos,
          Completions.of(fetched -> fetched.ifPresent(entry -> spread(node, entry)), _ -> {}));
    }
  }

  private void spread(NodeId from, Entry stored) {
    if (!stored.isLoaded() || client.local().encoding().isLarge(stored)) {
      return; // left to hints and anti-entropy
    }
    Entry merged = result == null ? stored : result.merge(stored);
    if (!merged.version().equals(stored.version())) {
      write(from, merged);
    }
    heard.forEach(node -> write(node, merged));
  }

  private void write(NodeId node, Entry entry) {
    client.write(new Destination(node, deadlineNanos), key, client.encode(entry), _ -> {});
  }
}
