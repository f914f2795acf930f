package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.replica.OtherCopies;
import dev.rondo.cluster.replica.RangeSource;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the copies of all other replicas of a key. Thread-safe. */
public final class PeerCopies implements OtherCopies {
  private final ClusterState state;
  private final ReplicaClient client;
  private final Requests requests;
  private final long timeoutMillis;

  public PeerCopies(ClusterState state, Replica local, Requests requests, long timeoutMillis) {
    this.state = state;
    this.client = new ReplicaClient(state, local, requests);
    this.requests = requests;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Finds out what another node's copy misses that this node has.
   *
   * @param done receives the latest changes, or the whole entry, encoded; empty when nothing is
   *     missing
   */
  public void missing(NodeId node, Key key, Completion<Optional<byte[]>> done) {
    client.missing(node, key, requests.deadlineIn(timeoutMillis), done);
  }

  @Override
  public boolean exist(Key key) {
    List<NodeId> replicas = state.replicas(key.slot());
    return replicas.size() > 1 || (replicas.size() == 1 && !replicas.contains(state.self()));
  }

  @Override
  public void read(Key key, Completion<Found> done) {
    List<NodeId> others =
        state.replicas(key.slot()).stream().filter(node -> !node.equals(state.self())).toList();
    if (others.isEmpty() || !others.stream().allMatch(state::isLive)) {
      done.failure(unavailable());
      return;
    }
    Gathering gathering = new Gathering(others.size(), done);
    long deadlineNanos = requests.deadlineIn(timeoutMillis);

    others.forEach(
        node ->
            client.read(
                node,
                key,
                ReadKind.FULL_OR_OFFER,
                deadlineNanos,
                gathering.of(client.copy(node, key))));
  }

  private static ClusterException unavailable() {
    return new ClusterException(
        ClusterException.Kind.UNAVAILABLE,
        "this node's copy of the key is damaged, and not all other replicas answer");
  }

  /** Merges the copies. */
  private static final class Gathering {
    private final List<RangeSource> large = new ArrayList<>();
    private final Completion<Found> done;
    private int missing;
    private @Nullable Entry merged;
    private boolean everywhere = true;
    private boolean anyReadable;
    private boolean failed;

    Gathering(int asked, Completion<Found> done) {
      this.missing = asked;
      this.done = done;
    }

    ReplicaClient.ReadOutcome of(RangeSource copy) {
      return new ReplicaClient.ReadOutcome() {
        @Override
        public void answered(@Nullable Entry stored) {
          add(stored, copy);
          ended();
        }

        /** That replica's row is damaged as well; it recovers it from the others. */
        @Override
        public void unreadable() {
          ended();
        }

        @Override
        public void failed() {
          synchronized (Gathering.this) {
            failed = true;
          }
          ended();
        }

        @Override
        public void slow() {
          // no other node can answer
        }
      };
    }

    private synchronized void add(@Nullable Entry stored, RangeSource copy) {
      anyReadable = true;
      if (stored == null) {
        everywhere = false;
      } else if (stored.isLoaded()) {
        merged = merged == null ? stored : merged.merge(stored);
      } else {
        large.add(copy);
      }
    }

    private void ended() {
      Found found;
      synchronized (this) {
        if (--missing > 0) {
          return;
        }
        found = failed || !anyReadable ? null : new Found(merged, large, everywhere);
      }
      if (found == null) {
        done.failure(unavailable());
      } else {
        done.success(found);
      }
    }
  }
}
