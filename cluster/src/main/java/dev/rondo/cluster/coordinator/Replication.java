package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Placement;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.quorum.ReplicaAvailability;
import dev.rondo.cluster.quorum.Requirement;
import dev.rondo.cluster.replica.AppliedTransaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.EncodedEntry;
import dev.rondo.cluster.replication.Hints;
import dev.rondo.cluster.replication.RowWriter;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the versions that this node has made to their replicas. Thread-safe. */
public final class Replication {
  private final ClusterState state;
  private final Requests requests;

  private final Replica local;
  private final Hints hints;
  private final boolean sloppy;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;

  private final PendingWrites deliveries = new PendingWrites();

  public Replication(
      ClusterState state,
      Requests requests,
      Replica local,
      Hints hints,
      boolean sloppy,
      ReplicaAvailability availability,
      SlotLeases leases) {
    this.state = state;
    this.requests = requests;

    this.hints = hints;
    this.sloppy = sloppy;
    this.availability = availability;
    this.leases = leases;
    this.local = local;
  }

  /** What the other replicas receive of a write to this node's copy. */
  EncodedEntry encoded(Key key, Entry written, @Nullable EntryDelta delta) {
    if (delta == null) {
      return EncodedEntry.whole(written, local);
    }
    local.recent().add(key, delta, written.elements().weightBytes());
    return EncodedEntry.of(written, delta);
  }

  /** As the other, for each write of a transaction, in their order. */
  Map<Key, EncodedEntry> encoded(AppliedTransaction<?> applied) {
    Map<Key, EncodedEntry> rows = new LinkedHashMap<>();
    applied
        .written()
        .forEach((key, entry) -> rows.put(key, encoded(key, entry, applied.deltas().get(key))));
    return rows;
  }

  /** Sends an entry to the replicas of its key; completes when it has reached the level. */
  void replicate(
      RowWriter writer,
      Key key,
      EncodedEntry entry,
      Writes.Request request,
      @Nullable Lease lease,
      UnconfirmedKeys.OpenWrite open,
      Completion<Boolean> done) {
    PendingWrites.PendingWrite delivery = deliveries.begin(state.epoch());
    Placement placement = state.placement(key.slot());
    Requirement requirement = availability.requirement(request.level(), placement);
    new WriteOperation(
            writer,
            state,
            requests,
            leases,
            hints,
            sloppy && !request.isStrict() && request.level() != Level.Named.SERIAL,
            new WriteOperation.Request(
                key, entry, placement, lease, !request.level().isLocal(), request.deadlineNanos()),
            requirement,
            done,
            open,
            delivery)
        .start();
  }

  /** Whether all writes that began before an epoch have arrived at every replica, or are hints. */
  public boolean isDeliveredBefore(long epoch) {
    return deliveries.isDoneBefore(epoch);
  }
}
