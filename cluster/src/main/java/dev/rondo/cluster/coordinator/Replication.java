package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.SlotLeases.Lease;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.replica.AppliedTransaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the versions that this node has made to their replicas. Thread-safe. */
final class Replication {
  private final ClusterState state;
  private final Requests requests;
  private final ReplicaClient client;
  private final Replica local;
  private final Hints hints;
  private final boolean sloppy;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final Writes writes;
  private final PendingWrites deliveries = new PendingWrites();

  Replication(
      ClusterState state,
      Requests requests,
      ReplicaClient client,
      Hints hints,
      boolean sloppy,
      ReplicaAvailability availability,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      Writes writes) {
    this.state = state;
    this.requests = requests;
    this.client = client;
    this.hints = hints;
    this.sloppy = sloppy;
    this.availability = availability;
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.writes = writes;
    this.local = client.local();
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
      @Nullable NodeId alreadyAt,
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
            sloppy && request.level() != Level.Named.SERIAL,
            new WriteOperation.Request(
                key, entry, placement, lease, !request.level().isLocal(), request.deadlineNanos()),
            requirement,
            done,
            open,
            delivery)
        .start(alreadyAt);
  }

  /**
   * Sends the rows of a transaction without a lease to their replicas. Keys that lose contents are
   * written last: if something fails in between, what was moved exists twice and is not lost.
   *
   * @param before the entries that the rows replace
   * @param areStoredHere whether this node has stored the rows already; then all are sent, or
   *     become hints, after a failure, too
   */
  void writeAll(
      Map<Key, EncodedEntry> rows,
      Map<Key, @Nullable Entry> before,
      boolean areStoredHere,
      Level level,
      long deadlineNanos,
      Completion<Boolean> done) {
    NodeId alreadyAt = areStoredHere ? state.self() : null;
    Map<Key, EncodedEntry> first = new LinkedHashMap<>();
    Map<Key, EncodedEntry> last = new LinkedHashMap<>();
    rows.forEach(
        (key, row) -> (losesContents(before.get(key), row.entry()) ? last : first).put(key, row));
    Consumer<Completion<Boolean>> writeLast =
        then -> writeAll(last, alreadyAt, level, deadlineNanos, then);
    Consumer<Throwable> failed =
        areStoredHere
            ? cause -> writeLast.accept(Completions.then(done, written -> done.failure(cause)))
            : done::failure;
    writeAll(
        first,
        alreadyAt,
        level,
        deadlineNanos,
        Completions.of(written -> writeLast.accept(done), failed));
  }

  private void writeAll(
      Map<Key, EncodedEntry> rows,
      @Nullable NodeId alreadyAt,
      Level level,
      long deadlineNanos,
      Completion<Boolean> done) {
    AllOf<Boolean> all = new AllOf<>(rows.size(), true, writes.counted(done));
    rows.forEach(
        (key, row) ->
            replicate(
                client,
                key,
                row,
                new Writes.Request(List.of(key), null, level, deadlineNanos),
                null,
                UnconfirmedKeys.UNTRACKED,
                alreadyAt,
                all));
  }

  private static boolean losesContents(@Nullable Entry before, Entry after) {
    return before != null
        && after.isLoaded()
        && (after.isTombstone()
            || after.elements().weightBytes() < before.elements().weightBytes());
  }

  /**
   * This node's copies of some keys change without a lease, so it must not answer reads from them
   * alone.
   */
  void doubt(Collection<Key> keys) {
    keys.forEach(unconfirmed::merged);
  }

  /** Whether this node is a replica of a key. */
  boolean isReplicaOf(Key key) {
    return state.replicas(key.slot()).contains(state.self());
  }

  /** The replicas that a write of a key needs. */
  Requirement requirement(Key key, Level level) {
    return availability.requirement(level, state.placement(key.slot()));
  }

  /** Whether enough nodes can be reached to begin a write; if not, the write fails. */
  boolean canReach(Collection<Key> keys, Level level, Completion<?> done) {
    for (Key key : keys) {
      ClusterException refusal = availability.writers(key.slot(), level);
      if (refusal != null) {
        done.failure(refusal);
        return false;
      }
    }
    return true;
  }

  /** See {@link Coordinator#isDeliveredBefore}. */
  boolean isDeliveredBefore(long epoch) {
    return deliveries.isDoneBefore(epoch);
  }
}
