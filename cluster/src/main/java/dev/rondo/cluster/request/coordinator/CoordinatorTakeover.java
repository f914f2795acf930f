package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.cluster.request.read.Reads;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a node to coordinate writes that another node coordinated before. The node may have
 * missed some of those writes, so it first merges the copies of a majority of the replicas into its
 * own. Under a lease, only the replicas that have granted this term count, because any other may
 * still confirm a write of the former leaseholder. Without a lease, {@link WeakTakeover} does the
 * merge.
 */
public final class CoordinatorTakeover {
  /** Reads the stored entry of a key from the replicas. */
  public interface Reader {
    void read(Reads.Request request, Completion<@Nullable Entry> done);
  }

  /**
   * How many keys are fetched concurrently. Fetching them one by one would make a large transaction
   * miss its deadline.
   */
  static final int KEYS_AT_ONCE = 128;

  private final ClusterState state;
  private final Replica local;
  private final SlotLeases leases;
  private final Requests requests;
  private final ReplicaClient client;
  private final WeakTakeover withoutLease;

  public CoordinatorTakeover(
      ClusterState state,
      Replica local,
      Requests requests,
      SlotLeases leases,
      ReplicaClient client,
      Reader reader) {
    this.client = client;
    this.state = state;
    this.local = local;
    this.leases = leases;
    this.requests = requests;
    this.withoutLease = new WeakTakeover(state, local, client, reader);
  }

  /**
   * Runs a write once this node may coordinate it, usually at once.
   *
   * @param lease the lease of the slot; null if there is none
   * @param done receives the failure if the copies cannot be read; the write does not run then
   */
  void run(
      WriteAdmission.Request request, @Nullable Lease lease, Runnable write, Completion<?> done) {
    if (request.keys().isEmpty()) {
      write.run(); // the write has waited until this node has everything
    } else if (request.mode() == WriteAdmission.Mode.IMPORT) {
      write.run(); // an import is based on no row
    } else if (lease == null) {
      withoutLease.run(request, write, done);
    } else if (request.isForAny(slot -> !leases.isUpToDate(slot))) {
      done.enters(Stage.LEASE);
      readAndRun(request, write, done);
    } else {
      write.run();
    }
  }

  private void readAndRun(WriteAdmission.Request request, Runnable write, Completion<?> done) {
    Loop.forEach(
        request.keys(),
        KEYS_AT_ONCE,
        (key, merged) ->
            local.storedUnconfirmed(
                key,
                false,
                Completions.<@Nullable Entry>then(
                    merged, mine -> readFirst(request, key, Entry.versionOf(mine), merged))),
        Completions.then(done, _ -> write.run()));
  }

  /**
   * Merges the copies of a majority into this node's row. A row of the current term needs no merge,
   * because a majority was read before it was written.
   */
  private void readFirst(
      WriteAdmission.Request request, Key key, RowVersion mine, Completion<Done> done) {
    int slot = key.slot();
    if (mine.isOfTerm(state.leasedActor(), leases.term(slot))) {
      done.success(Done.DONE);
      return;
    }
    List<NodeId> replicas = state.replicas(slot);
    List<NodeId> granters = state.readers(replicas);
    granters.removeIf(node -> node.equals(state.self()) || !leases.hasGranted(node, slot));
    // a node that hangs counts as live for half a second
    granters.sort(requests.promptFirst(state));
    int needed = replicas.size() / 2;
    if (granters.size() < needed && request.isLeased(state)) {
      done.failure(new LeaseEndedException("most replicas cannot be reached"));
      return;
    }
    // a replica that is catching up may be new, and empty
    int wanted = state.isCaughtUp(state.self()) ? needed : needed + 1;
    fetch(key, granters, wanted, Math.min(needed, granters.size()), request.deadlineNanos(), done);
  }

  /** Fetches from the first of some nodes, and from further ones while too few have answered. */
  private void fetch(
      Key key,
      List<NodeId> nodes,
      int wanted,
      int needed,
      long deadlineNanos,
      Completion<Done> done) {
    List<NodeId> first = nodes.subList(0, Math.min(wanted, nodes.size()));
    List<NodeId> rest = nodes.subList(first.size(), nodes.size());
    Answers.<Done>gather(
        first,
        (node, one) -> client.fetchMissed(node, key, deadlineNanos, one),
        answers -> {
          int missing = needed - answers.values().size();
          if (missing <= 0) {
            done.success(Done.DONE);
          } else if (missing <= rest.size()) {
            fetch(key, rest, missing, missing, deadlineNanos, done);
          } else {
            done.failure(new LeaseEndedException("too few replicas said what they have"));
          }
        });
  }
}
