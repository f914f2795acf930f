package dev.rondo.cluster.request.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.Outgoing;
import dev.rondo.cluster.data.replication.RecordRun;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.ReplicaQueues.Shipment;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.EntryDeltaCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of some writes to their replicas, and answers the writes, as its {@link
 * WriteProgress} decides. The writes belong to one event loop iteration, and have the same replicas
 * and level, so a confirmation is counted once for all. On any answer other than a plain
 * confirmation, the group splits into one group for each write. Thread-safe once it has started.
 */
final class WriteGroup implements Outgoing, WriteProgress.Facts, WriteProgress.Actions {
  /**
   * A write with less time left is sent to all replicas at once. It could not wait for a deferred
   * record if its first replica failed.
   */
  private static final long HURRIED_MILLIS = 100;

  private final Replication node;
  private final Placement placement;
  private final Requirement requirement;
  private final PendingWrites.PendingWrite delivery;
  private final Exports.@Nullable Watch watch;

  // Filled by one thread, before the start. A thread may see a write with or without its client.
  private final List<AppliedWrite<?>> writes = new ArrayList<>();
  private final RecordRun records;

  @GuardedBy("this")
  private final WriteProgress progress;

  /** The single-write groups that replace this one after a split; empty until then. */
  @GuardedBy("this")
  private List<WriteGroup> successors = List.of();

  /**
   * Creates a group with its first write.
   *
   * @param epoch the epoch of the ring from which the placement was taken
   * @param delivery ends when each replica has the versions, or hints are stored for it
   */
  WriteGroup(
      Replication node,
      Placement placement,
      long epoch,
      Requirement requirement,
      PendingWrites.PendingWrite delivery,
      Exports.@Nullable Watch watch,
      AppliedWrite<?> first) {
    this.node = node;
    this.placement = placement;
    this.requirement = requirement;
    this.delivery = delivery;
    this.watch = watch;
    this.records = new RecordRun(epoch, first.request().deadlineNanos(), first.item(node.state));
    this.progress = new WriteProgress(node.state, placement, requirement, this);
    writes.add(first);
  }

  /** The first write. Failure handling uses only this one, because a group is split before that. */
  private AppliedWrite<?> first() {
    return writes.getFirst();
  }

  /** Adds a write with the same placement, unless it needs a group of its own. */
  boolean tryAdd(AppliedWrite<?> write, long epoch) {
    boolean fits =
        write.level().equals(first().level())
            && records.tryAdd(epoch, write.request().deadlineNanos(), write.item(node.state));
    if (fits) {
      writes.add(write);
    }
    return fits;
  }

  @Override
  public RecordRun records() {
    return records;
  }

  @Override
  public @Nullable EarlyReply earlyReply(int record) {
    return writes.get(record).earlyReply();
  }

  /**
   * Starts replication, after this node has committed the versions.
   *
   * @param shipments receives the records to send to the live replicas
   */
  void start(List<Shipment> shipments) {
    List<NodeId> live = liveTargets();
    boolean areAllLive = live.size() == targets().size();
    if (!areAllLive && writes.size() > 1) {
      split().forEach(single -> single.start(shipments));
      return;
    }
    for (int i = 0; i < writes.size(); i++) {
      EarlyReply reply = earlyReply(i);
      // Rule 2: this node's copy counts only if it had the write before it granted the slot to
      // another
      if (reply != null
          && placement.others().isEmpty()
          && placement.contains(node.state.self())
          && !hasGrantedAway(i)) {
        reply.release();
      }
    }
    on(each -> each.started(live));
    int awaited = areAllLive && needsOnlyMajority() ? requirement.total() - 1 : live.size();
    shipments.add(new Shipment(this, live, awaited, Lists.all(writes, AppliedWrite::isHidden)));
  }

  /** Reports the stage of the writes; to be called before the start. */
  void enter(Stage stage) {
    writes.forEach(write -> write.done().enters(stage));
  }

  @SuppressWarnings("GuardedBy") // the targets never change
  private List<NodeId> targets() {
    return progress.targets();
  }

  /** Returns the live targets, without allocating a list in the usual case that all are live. */
  private List<NodeId> liveTargets() {
    List<NodeId> targets = targets();
    for (NodeId target : targets) {
      if (!node.state.isLive(target)) {
        return node.state.live(targets);
      }
    }
    return targets;
  }

  /**
   * Whether records may be deferred for the replicas that a majority does not need. A slot that is
   * not up to date needs all copies soon, because it becomes up to date by comparing them. A write
   * at a weaker level has no second copy until its record is sent.
   */
  private boolean needsOnlyMajority() {
    for (AppliedWrite<?> write : writes) {
      if (write.lease() == null || !node.leases.isUpToDate(write.slot()) || write.isPrompt()) {
        return false;
      }
    }
    return hasMillisLeft(HURRIED_MILLIS)
        && requirement.parts().size() == 1
        && requirement.total() == placement.replicas().size() / 2 + 1;
  }

  /** Fails all writes without sending them, because this node could not commit the versions. */
  void giveUp() {
    endDelivery();
    writes.forEach(AppliedWrite::giveUp);
  }

  @Override
  public synchronized List<WriteGroup> split() {
    if (writes.size() == 1) {
      return List.of(this);
    }
    if (successors.isEmpty()) {
      successors = IntStream.range(0, writes.size()).mapToObj(this::successor).toList();
      endDelivery();
    }
    return successors;
  }

  @SuppressWarnings("GuardedBy") // the lambda runs at once, while split holds the lock
  private WriteGroup successor(int write) {
    WriteGroup single =
        new WriteGroup(
            node,
            placement,
            records.epoch(),
            requirement,
            delivery.another(),
            watch == null ? null : watch.another(),
            writes.get(write));
    single.on(each -> each.continueFrom(progress, write));
    return single;
  }

  @Override
  public void answered(NodeId replica, ReplicaAck result) {
    if (result != ReplicaAck.OK && writes.size() > 1) {
      split();
    }
    on(each -> each.answered(replica, result));
  }

  /** Passes an event to the progress of this group, or to those of its successors. */
  private void on(Consumer<WriteProgress> event) {
    Consumer<WriteProgress.Actions> actions;
    synchronized (this) {
      List<WriteGroup> singles = successors;
      if (singles.isEmpty()) {
        event.accept(progress);
        actions = progress.takeActions();
      } else {
        actions = _ -> singles.forEach(single -> single.on(event));
      }
    }
    actions.accept(this);
  }

  // The facts.

  @Override
  public int writes() {
    return writes.size();
  }

  @Override
  public boolean hasGrantedAway(int position) {
    AppliedWrite<?> write = writes.get(position);
    Lease lease = write.lease();
    if (lease == null || !write.isLeased()) {
      return false;
    }
    for (KeyedRow row : write.part().rows()) {
      if (node.leases.isSuperseded(row.key().slot(), node.state.self(), lease.number())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public int slot() {
    return first().slot();
  }

  @Override
  public boolean hasLease() {
    return first().lease() != null;
  }

  @Override
  public boolean isLeased() {
    return first().isLeased();
  }

  @Override
  public long leaseNumber() {
    return first().leaseNumber(node.state);
  }

  @Override
  public boolean hasDelta() {
    return first().part().hasDelta();
  }

  @Override
  public boolean allowsFallbacks() {
    return first().isSloppy() && node.availability.allowsFallbacks(first().level());
  }

  @Override
  public boolean hasMillisLeft(long millis) {
    return records.deadlineNanos() - node.timers.deadlineIn(millis) > 0;
  }

  /**
   * Returns the number of the renewed lease, or of the oldest one if the write has several slots.
   */
  @Override
  public OptionalLong renewedLease() {
    Lease made = first().lease();
    if (made == null) {
      return OptionalLong.empty();
    }
    Lease oldest = node.leases.renewed(first().slot(), made);
    for (KeyedRow row : first().part().rows()) {
      Lease held = node.leases.renewed(row.key().slot(), made);
      if (held == null || oldest == null) {
        return OptionalLong.empty();
      }
      oldest = held.number() < oldest.number() ? held : oldest;
    }
    return oldest == null ? OptionalLong.empty() : OptionalLong.of(oldest.number());
  }

  // The actions.

  @Override
  public void send(NodeId target, long leaseNumber) {
    Destination to = new Destination(target, null, leaseNumber, records.deadlineNanos());
    node.client.write(to, first().part().toSend(), result -> answered(target, result));
  }

  /** Sends whole entries, because a fallback node has no copy to which it could apply a delta. */
  @Override
  public void sendToFallback(NodeId fallback, NodeId replica) {
    node.fallbackWrites.increment();
    Destination to =
        new Destination(
            fallback, replica, first().leaseNumber(node.state), records.deadlineNanos());
    AllOf.each(
        first().part().rows(),
        (row, sent) -> {
          if (EntryDeltaCodec.isDelta(row.bytes())) {
            node.client.writeOwn(to, row.key(), ReplicaAck.to(sent));
          } else {
            node.client.write(to, WriteRecord.of(row), ReplicaAck.to(sent));
          }
        },
        Completions.of(
            _ -> on(each -> each.fallbackAnswered(replica, true)),
            _ -> on(each -> each.fallbackAnswered(replica, false))));
  }

  @Override
  public void keepHint(NodeId target) {
    // the leaseholder of another region imports the write, and keeps the hints for its replicas
    boolean isExported =
        watch != null && !node.state.isNear(target) && placement.replicas().contains(target);
    boolean isKept = isExported || keepHints(target);
    on(each -> each.hinted(target, isKept));
  }

  /**
   * Stores a hint for each row, and returns false if one was dropped; anti-entropy then repairs the
   * replica. If this node is not a replica, a hint needs the whole entry, which this node does not
   * have for a large collection that it has copied.
   */
  private boolean keepHints(NodeId target) {
    boolean isHere = placement.contains(node.state.self());
    boolean areKept = true;
    for (KeyedRow row : first().part().rows()) {
      areKept &=
          (isHere
                  || (!EntryDeltaCodec.isDelta(row.bytes())
                      && first().part().dependencies().areConfirmed()))
              && node.hints.add(target, row.key(), isHere ? null : row.bytes());
    }
    return areKept;
  }

  @Override
  public void pause(NodeId target) {
    node.timers.later(WriteProgress.PAUSE_MILLIS, () -> on(each -> each.pauseEnded(target)));
  }

  @Override
  public void close(boolean hasMajority) {
    for (AppliedWrite<?> write : writes) {
      if (hasMajority) {
        node.client.local().doubts().confirm(write.part().dependencies().doubts());
      }
      write.open().end(hasMajority);
    }
  }

  @Override
  public void acknowledge(List<Integer> superseded) {
    for (int write = 0; write < writes.size(); write++) {
      if (superseded.isEmpty() || !superseded.contains(write)) {
        writes.get(write).succeed();
      } else {
        writes.get(write).fail("another node took over the write's slot; it may have been applied");
      }
    }
    forgetClients();
  }

  /**
   * The last replica may take seconds, for example after its restart. The requests and replies of
   * all writes in that time would be promoted to the old generation, until a full collection
   * stopped this node.
   */
  private void forgetClients() {
    for (int write = 0; write < writes.size(); write++) {
      writes.set(write, writes.get(write).withoutClient());
    }
  }

  @Override
  public void rewrite() {
    first()
        .weakRewrite(node.state)
        .ifPresentOrElse(node.rewrite, () -> fail(AppliedWrite.NO_MAJORITY));
  }

  @Override
  public void fail(String reason) {
    writes.forEach(write -> write.fail(reason));
  }

  @Override
  public void delivered() {
    List<NodeId> missed = watch == null ? List.of() : handedOffReplicas();
    if (watch == null || missed.isEmpty()) {
      endDelivery();
    } else {
      watch.missed(first().part().record(), missed, delivery::end);
      watch.end();
    }
  }

  private synchronized List<NodeId> handedOffReplicas() {
    List<NodeId> replicas = new ArrayList<>(0);
    for (NodeId target : progress.targets()) {
      if (progress.copyOf(target) == WriteProgress.Copy.HANDED_OFF
          && placement.replicas().contains(target)) {
        replicas.add(target);
      }
    }
    return replicas;
  }

  private void endDelivery() {
    delivery.end();
    if (watch != null) {
      watch.end();
    }
  }
}
