package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Placement;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.quorum.ReplicaAvailability;
import dev.rondo.cluster.replica.AppliedTransaction;
import dev.rondo.cluster.replication.Batches;
import dev.rondo.cluster.replication.Hints;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the versions that this node has made to their replicas. The writes of one iteration of an
 * event loop leave together, in {@link Batches}, once this node has committed them. So no replica
 * has a write that this node has undone because its disk failed. Thread-safe.
 */
public final class Replication {
  // What the operations use.
  final ClusterState state;
  final Requests requests;
  final ReplicaClient client;
  final Hints hints;
  final SlotLeases leases;

  private final Iterations iterations;
  private final boolean sloppy;
  private final ReplicaAvailability availability;
  private final PendingWrites deliveries = new PendingWrites();

  /** Of each event loop, which alone uses it; null if its iteration has no write yet. */
  private final @Nullable Outbox[] outboxes;

  public Replication(
      ClusterState state,
      Requests requests,
      Iterations iterations,
      ReplicaClient client,
      Hints hints,
      boolean sloppy,
      ReplicaAvailability availability,
      SlotLeases leases) {
    this.state = state;
    this.requests = requests;
    this.iterations = iterations;
    this.client = client;
    this.hints = hints;
    this.sloppy = sloppy;
    this.availability = availability;
    this.leases = leases;
    this.outboxes = new Outbox[iterations.loops()];
  }

  /** What the other replicas receive of a write to this node's copy. */
  KeyedRow rowOf(Key key, Entry written, @Nullable EntryDelta delta) {
    if (delta == null) {
      return new KeyedRow(key, client.local().encoding().encode(written));
    }
    client.local().recent().add(key, delta, written.elements().weightBytes());
    return new KeyedRow(key, EntryDeltaCodec.encode(delta));
  }

  /**
   * The record of a transaction for each placement of its rows. There are several only while slots
   * that are kept together move apart, or if no frame takes all rows.
   */
  List<WriteOperation.Part> partsOf(AppliedTransaction<?> applied) {
    List<KeyedRow> rows = new ArrayList<>(applied.written().size());
    applied
        .written()
        .forEach((key, entry) -> rows.add(rowOf(key, entry, applied.deltas().get(key))));
    WriteRecord record = new WriteRecord(applied.flushed(), rows);
    if (rows.isEmpty()) {
      return record.flushed().isEmpty() ? List.of() : List.of(WriteOperation.Part.all(record));
    }
    if (record.flushed().isEmpty() && record.size() > WriteRecord.MAX_BYTES) {
      return rows.stream().map(WriteRecord::of).map(WriteOperation.Part::all).toList();
    }
    Map<Placement, List<KeyedRow>> byPlacement = new LinkedHashMap<>();
    for (KeyedRow row : rows) {
      byPlacement
          .computeIfAbsent(state.placement(row.key().slot()), first -> new ArrayList<>())
          .add(row);
    }
    return byPlacement.values().stream().map(own -> new WriteOperation.Part(record, own)).toList();
  }

  /**
   * Sends a record to the replicas of its keys; completes when it has reached the request's level.
   * There are no hints for emptied databases, so every replica must confirm these.
   */
  void replicate(
      WriteOperation.Part part,
      Writes.Request request,
      @Nullable Lease lease,
      UnconfirmedKeys.OpenWrite open,
      Completion<Boolean> done) {
    PendingWrites.PendingWrite delivery = deliveries.begin(state.epoch());
    int slot = part.rows().isEmpty() ? request.slot() : part.rows().get(0).key().slot();
    Placement placement = state.placement(slot);
    boolean flushes = !part.record().flushed().isEmpty();
    Level level = flushes ? Level.Named.ALL : request.level();
    WriteOperation.Request write =
        new WriteOperation.Request(
            part,
            slot,
            placement,
            state.epoch(),
            availability.requirement(level, placement),
            lease,
            !request.level().isLocal(),
            sloppy && !flushes && !request.isStrict() && level != Level.Named.SERIAL,
            request.deadlineNanos());
    add(new WriteOperation(this, write, done, open, delivery));
  }

  private void add(WriteOperation operation) {
    int loop = iterations.currentLoop();
    if (loop == Iterations.NO_LOOP) {
      iterations.execute(() -> add(operation));
      return;
    }
    Outbox outbox = outboxes[loop];
    if (outbox != null) {
      outbox.operations.add(operation);
      return;
    }
    outbox = new Outbox(loop);
    outbox.operations.add(operation);
    outboxes[loop] = outbox;
    iterations.atEnd(outbox);
  }

  /** The writes of one iteration. */
  private final class Outbox implements Iterations.Departure {
    final List<WriteOperation> operations = new ArrayList<>();
    private final int loop;

    Outbox(int loop) {
      this.loop = loop;
    }

    @Override
    public void seal() {
      outboxes[loop] = null;
    }

    @Override
    public void leave() {
      Batches batches = new Batches(state, requests, client);
      operations.forEach(operation -> operation.start(batches));
      batches.send();
    }

    @Override
    public void drop() {
      operations.forEach(WriteOperation::giveUp);
    }
  }

  /** Whether all writes that began before an epoch have arrived at every replica, or are hints. */
  public boolean isDeliveredBefore(long epoch) {
    return deliveries.isDoneBefore(epoch);
  }
}
