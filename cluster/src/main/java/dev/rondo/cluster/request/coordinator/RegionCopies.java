package dev.rondo.cluster.request.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.quorum.Quorum;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * Merges the copies of a majority in each region into this node's. The cluster's lease does not
 * cover LOCAL writes, so its leaseholder needs this merge to see all acknowledged writes.
 * Thread-safe.
 */
public final class RegionCopies {
  private final ClusterState state;
  private final ReplicaAvailability availability;
  private final ReplicaClient client;

  public RegionCopies(ClusterState state, ReplicaAvailability availability, ReplicaClient client) {
    this.state = state;
    this.availability = availability;
    this.client = client;
  }

  boolean areNeededBy(WriteAdmission.Request request) {
    return request.readsRegions(state);
  }

  /** Merges the copies of all keys of a request. */
  void merge(WriteAdmission.Request request, Completion<Done> done) {
    Loop.forEach(
        request.keys(),
        CoordinatorTakeover.KEYS_AT_ONCE,
        (key, merged) -> merge(key, request.deadlineNanos(), merged),
        done);
  }

  /**
   * Merges the copies of one key. All live replicas are asked, so that a replica that hangs does
   * not cost a second round trip over the WAN.
   */
  private void merge(Key key, long deadlineNanos, Completion<Done> done) {
    List<NodeId> replicas = state.replicas(key.slot());
    List<NodeId> asked = state.readers(replicas);
    Majorities majorities =
        new Majorities(
            new Quorum(availability.requirement(Level.Named.EACH_QUORUM, replicas)),
            asked.size(),
            done);
    if (asked.isEmpty()) {
      done.failure(tooFew());
    }
    for (NodeId node : asked) {
      if (node.equals(state.self())) {
        majorities.ended(node, true);
      } else {
        client.fetchMissedUntilDeadline(
            node,
            key,
            deadlineNanos,
            Completions.of(_ -> majorities.ended(node, true), _ -> majorities.ended(node, false)));
      }
    }
  }

  private static LeaseEndedException tooFew() {
    return new LeaseEndedException("too few replicas of a region said what they have");
  }

  /** Counts the replicas of one key whose copies are merged. */
  private final class Majorities {
    @GuardedBy("this")
    private final Quorum quorum;

    @GuardedBy("this")
    private int outstanding;

    private final Completion<Done> done;

    Majorities(Quorum quorum, int asked, Completion<Done> done) {
      this.quorum = quorum;
      this.outstanding = asked;
      this.done = done;
    }

    void ended(NodeId node, boolean isMerged) {
      boolean succeeds;
      boolean fails;
      synchronized (this) {
        succeeds = isMerged && quorum.answered(node, state) && quorum.isReached();
        fails = --outstanding == 0 && !quorum.isReached();
      }
      if (succeeds) {
        done.success(Done.DONE);
      } else if (fails) {
        done.failure(tooFew());
      }
    }
  }
}
