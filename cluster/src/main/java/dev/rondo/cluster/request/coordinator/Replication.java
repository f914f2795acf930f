package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.AppliedTransaction;
import dev.rondo.cluster.data.replica.Dependencies;
import dev.rondo.cluster.data.replication.Hints;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.data.replication.ReplicaQueues;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the versions that this node has made to their replicas. The writes of one iteration of an
 * event loop enter the {@link ReplicaQueues} together, once this node has committed them. So no
 * replica has a write that this node has undone because its disk failed. Thread-safe.
 */
public final class Replication {
  // Shared with the write groups.
  final ClusterState state;
  final Timers timers;
  final ReplicaClient client;
  final Hints hints;
  final SlotLeases leases;

  final Consumer<WeakRewrite> rewrite;
  final LongAdder fallbackWrites = new LongAdder();

  private final Iterations iterations;
  private volatile Exports exports = Exports.NONE;
  private final ReplicaQueues queues;

  final ReplicaAvailability availability;
  private final PendingWrites deliveries = new PendingWrites();

  /**
   * The outbox of each event loop, which only that loop uses. An element is null until the loop's
   * current iteration has a write.
   */
  private final @Nullable Outbox[] outboxes;

  /**
   * @param rewrite runs a {@link WeakRewrite}
   */
  public Replication(
      ClusterState state,
      Requests requests,
      Timers timers,
      Iterations iterations,
      ReplicaClient client,
      Hints hints,
      RequestSettings settings,
      ReplicaAvailability availability,
      SlotLeases leases,
      Consumer<WeakRewrite> rewrite) {
    this.rewrite = rewrite;
    this.state = state;
    this.timers = timers;
    this.iterations = iterations;
    this.client = client;
    this.hints = hints;

    this.queues =
        new ReplicaQueues(state, requests, timers, iterations, client, settings.busyWrites());
    this.availability = availability;
    this.leases = leases;
    this.outboxes = new Outbox[iterations.loops()];
  }

  /** Sets the destination of the writes that are exported to the leaseholders of regions. */
  public void exportTo(Exports regions) {
    exports = regions;
  }

  /** How many writes were sent to a fallback node, once for each replica that one stood in for. */
  public long fallbackWrites() {
    return fallbackWrites.sum();
  }

  public ReplicaQueues queues() {
    return queues;
  }

  /** Whether the copy of one other node completes the level of a leased write. */
  boolean isCompletedBy(NodeId node, WriteAdmission.Request request) {
    Placement placement = state.placement(request.slot());
    Requirement requirement = availability.requirement(request.level(), placement);
    return requirement.total() == 2
        && requirement.parts().size() == 1
        && placement.replicas().contains(node)
        && placement.others().isEmpty()
        && state.region() == 0
        && !state.hasRegions()
        && !availability.allowsFallbacks(
            request.level()) // the write could be repeated as a weak one
        && state.has(Feature.ATOMIC_RECORDS);
  }

  /**
   * Encodes a local write for the other replicas: as a delta if it has one, or as the whole entry.
   */
  KeyedRow rowOf(Key key, Entry written, @Nullable EntryDelta delta) {
    if (delta == null) {
      return new KeyedRow(key, client.local().encoding().encodeUnchecked(written));
    }
    byte[] encoded = client.local().encoding().encode(delta);
    client.local().recent().add(key, encoded, written.elements().weightBytes());
    return new KeyedRow(key, encoded);
  }

  /**
   * Splits the changes of a transaction into one part for each placement of its rows. There are
   * several parts only while slots that are kept together move apart, or if the rows do not fit in
   * one frame.
   */
  List<AppliedWrite.Part> partsOf(AppliedTransaction<?> applied, boolean isAtomic) {
    Dependencies dependencies = applied.dependencies();
    List<KeyedRow> rows = new ArrayList<>(applied.written().size());
    applied
        .written()
        .forEach((key, entry) -> rows.add(rowOf(key, entry, applied.deltas().get(key))));
    WriteRecord record = new WriteRecord(applied.flushed(), rows);
    if (rows.size() <= 1 || isAtomic) {
      return rows.isEmpty() && record.flushed().isEmpty()
          ? List.of()
          : List.of(AppliedWrite.Part.all(record, dependencies));
    }
    if (record.flushed().isEmpty() && record.size() > WriteRecord.MAX_BYTES) {
      return rows.stream()
          .map(WriteRecord::of)
          .map(one -> AppliedWrite.Part.all(one, dependencies))
          .toList();
    }
    Map<Placement, List<KeyedRow>> byPlacement = new LinkedHashMap<>();
    for (KeyedRow row : rows) {
      byPlacement
          .computeIfAbsent(state.placement(row.key().slot()), _ -> new ArrayList<>())
          .add(row);
    }
    return Lists.map(
        new ArrayList<>(byPlacement.values()),
        own -> new AppliedWrite.Part(record, own, dependencies));
  }

  /**
   * Sends a write to the replicas of its keys, and answers it when it has reached its level.
   *
   * @param failedCommits the store's count of failed commits before the write was applied
   */
  void replicate(AppliedWrite<?> write, long failedCommits) {
    int loop = iterations.currentLoop();
    if (loop == Iterations.NO_LOOP) {
      // a graceful shutdown must see the write before it has a group
      PendingWrites.PendingWrite handOver = deliveries.begin(state.epoch());
      iterations.execute(() -> {
        if (client.local().store().failedCommits() == failedCommits) {
          replicate(write, failedCommits);
        } else {
          write.giveUp();
        }
        handOver.end();
      });
      return;
    }
    Outbox outbox = outboxes[loop];
    if (outbox != null) {
      outbox.add(write);
      return;
    }
    outbox = new Outbox(loop);
    outbox.add(write);
    outboxes[loop] = outbox;
    iterations.atEnd(outbox);
  }

  /** The writes of one iteration. */
  private final class Outbox implements Iterations.Departure {
    private final int loop;
    private final List<WriteGroup> groups = new ArrayList<>();

    /**
     * The latest group of each placement. A write joins no earlier group, so that the records of a
     * slot stay in order.
     */
    private final Map<Placement, WriteGroup> latest = new HashMap<>();

    /**
     * One completion for each pending export, which sends it after the commit, or fails it if the
     * commit has failed.
     */
    private final List<Completion<Done>> exported = new ArrayList<>(0);

    Outbox(int loop) {
      this.loop = loop;
    }

    void add(AppliedWrite<?> applied) {
      AppliedWrite<?> write = exporting(applied);
      WriteGroup group = latest.get(state.placement(write.slot()));
      if (group == null || !group.tryAdd(write, state.epoch())) {
        beginGroup(write);
      }
    }

    private <T extends @Nullable Object> AppliedWrite<?> exporting(AppliedWrite<T> write) {
      Exports.Need need = exports.needOf(write.level());
      if (need == Exports.Need.NONE || write.request().mode() == WriteAdmission.Mode.IMPORT) {
        return write;
      }
      if (need == Exports.Need.IN_BACKGROUND) {
        export(write, Completions.always(deliveries.begin(state.epoch())::end));
        return write;
      }
      AllOf<T> both = new AllOf<>(2, write.result(), write.done());
      export(write, both);
      return new AppliedWrite<>(
          write.part(),
          write.request(),
          write.lease(),
          write.isLeased(),
          write.open(),
          Done.DONE,
          null,
          both);
    }

    private void export(AppliedWrite<?> write, Completion<Done> done) {
      // an atomic record leaves its region only after its confirmation
      Completion<Done> confirmed = Completions.then(done, _ -> exportBySlot(write, done));
      exported.add(
          Completions.then(
              done,
              _ ->
                  AllOf.each(
                      write.part().dependencies().doubts(),
                      client.local().doubts()::await,
                      confirmed)));
    }

    private void exportBySlot(AppliedWrite<?> write, Completion<Done> done) {
      WriteRecord record = write.part().record();
      long deadlineNanos = write.request().deadlineNanos();
      if (write.request().slots() == null) {
        exports.send(record, deadlineNanos, done);
      } else {
        AllOf.each(
            record.rows(),
            (row, sent) -> exports.send(WriteRecord.of(row), deadlineNanos, sent),
            done);
      }
    }

    private void beginGroup(AppliedWrite<?> first) {
      PendingWrites.PendingWrite delivery = deliveries.begin(state.epoch());
      Placement placement = state.placement(first.slot());
      Requirement requirement = availability.requirement(first.level(), placement);
      WriteGroup group =
          new WriteGroup(
              Replication.this,
              placement,
              state.epoch(),
              requirement,
              delivery,
              exports.watch(),
              first);
      groups.add(group);
      latest.put(placement, group);
    }

    @Override
    public void seal() {
      outboxes[loop] = null;
      groups.forEach(group -> group.enter(Stage.DISK));
    }

    @Override
    public void leave() {
      // a backlog must have a write before any replica confirms it, or the lag would omit it
      exported.forEach(export -> export.success(Done.DONE));
      List<ReplicaQueues.Shipment> shipments = new ArrayList<>(groups.size());
      for (WriteGroup group : groups) {
        group.enter(Stage.REPLICAS);
        group.start(shipments);
      }
      queues.send(shipments);
    }

    @Override
    public void drop() {
      groups.forEach(WriteGroup::giveUp);
      exported.forEach(export -> export.failure(ClusterException.timeout("the disk has failed")));
    }
  }

  /** Whether all writes that began before an epoch have arrived at every replica, or are hints. */
  public boolean isDeliveredBefore(long epoch) {
    return deliveries.isDoneBefore(epoch);
  }
}
