package dev.rondo.cluster.placement.ringchange;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.membership.gossip.Affiliation;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings this node's data to the cluster whose ring has replaced its own, or that it enters as a
 * single node. Until then it is a <i>donor</i>: it sends all rows in turn, and at once those that a
 * request needs. The node's slots are not cleared meanwhile, and a restart begins again.
 * Thread-safe.
 */
public final class ClusterMerge {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMerge.class);
  private static final int CHUNK_ROWS = 1000;
  private static final int ROWS_IN_FLIGHT = 64;
  private static final int RETRY_MILLIS = 250;

  /** How long requests wait for the other nodes of the former ring, which have other rows. */
  private static final int FOLLOW_MILLIS = 5000;

  /**
   * The parts and settings of the node.
   *
   * @param file stores the {@link FormerSlots} until the merge has ended
   * @param knowsTime whether this node has the time of the cluster that it is in
   * @param wentBack whether this node's rows are so old that they must not be sent
   */
  public record Dependencies(
      ClusterState state,
      RingHolder rings,
      Replica local,
      Membership membership,
      DonorRegistration registration,
      RowHandover rows,
      Scheduler scheduler,
      StateFile file,
      int databases,
      BooleanSupplier knowsTime,
      BooleanSupplier wentBack) {}

  /** One pass over the rows, which began at a hybrid time. */
  private record Run(long since) {}

  private final Dependencies node;
  private final NodeId self;

  // Changed with this object's lock.
  private volatile FormerSlots pending;
  private volatile @Nullable Run running;
  private volatile boolean isUnused;

  /** Null once the other nodes have had the time to follow. */
  private volatile @Nullable Ring formerRing;

  /** Must be created before the node receives a ring. */
  public ClusterMerge(Dependencies node) {
    this.node = node;
    this.self = node.state().self();
    this.isUnused = node.local().store().isUnused(node.databases());
    FormerSlots saved = FormerSlots.decode(node.file().load());
    this.pending = node.rings().ring() == null && !isUnused ? FormerSlots.ofSingleNode() : saved;
    node.rings().beforeAnotherCluster(this::entering);
    node.rings().addListener((_, _) -> announce());
    announce();
  }

  /** Whether this node has rows that it has not handed over. */
  public boolean isInProgress() {
    return !pending.slots().isEmpty();
  }

  private synchronized void announce() {
    Ring ring = node.rings().ring();
    node.membership()
        .setAffiliation(
            new Affiliation(
                ring == null ? null : ring.identity().founder(), isInProgress(), isUnused));
  }

  private synchronized void entering(@Nullable Topology before, Topology after) {
    running = null;
    if (before == null) {
      if (isInProgress()) {
        save(isAloneIn(after) ? FormerSlots.NONE : pending);
      }
    } else if (before.ring().contains(self)) {
      save(pending.and(before.ring(), self));
      formerRing = before.ring();
      var _ = node.scheduler().schedule(FOLLOW_MILLIS, () -> formerRing = null);
    } else if (!isInProgress()) {
      save(FormerSlots.ofSingleNode()); // this node was no replica, but may have flush times
    }
  }

  private boolean isAloneIn(Topology topology) {
    return topology.ring().nodes().size() == 1 && topology.ring().contains(self);
  }

  @GuardedBy("this")
  private void save(FormerSlots slots) {
    node.file().save(slots.encode());
    pending = slots;
  }

  /** Begins a merge that is due; called regularly. */
  public void tick() {
    if (isUnused && !node.local().store().isUnused(node.databases())) {
      isUnused = false;
      announce();
    }
    // the calls below take the lock of the ring, whose listeners take this object's lock
    node.registration().update(isInProgress());
    if (!isInProgress() || running != null || !node.registration().confirm()) {
      return;
    }
    Run run;
    synchronized (this) {
      if (!isInProgress()
          || running != null
          || !node.knowsTime().getAsBoolean()
          || awaitsFormerRing()) {
        return;
      }
      run = new Run(node.local().nextHybridTime());

      running = run;
    }
    LOG.info("handing this node's data over to the cluster that it has entered");
    begin(run);
  }

  private boolean awaitsFormerRing() {
    Ring former = formerRing;
    return former != null
        && node.membership().view().strangers().stream().map(Member::id).anyMatch(former::contains);
  }

  private void begin(Run run) {
    node.local()
        .forgetFlushes(
            node.databases(), retrying(() -> begin(run), () -> chunk(run, ScanChunk.END)));
  }

  private void chunk(Run run, long cursor) {
    if (node.wentBack().getAsBoolean() || !run.equals(running)) {
      finish(run);
      return;
    }
    Runnable again = () -> chunk(run, cursor);
    Completion<ScanChunk> scanned =
        Completions.of(
            chunk ->
                Loop.forEach(
                    chunk.rows().stream().filter(row -> isDue(row.key(), row.entry())).toList(),
                    ROWS_IN_FLIGHT,
                    (row, done) -> handOver(run, row, done),
                    retrying(again, () -> next(run, chunk.nextCursor()))),
            cause -> retry(again, cause));
    node.local().store().scanSlots(0, Slots.COUNT - 1, cursor, CHUNK_ROWS, scanned);
  }

  private boolean isDue(Key key, @Nullable Entry row) {
    return row != null
        && !row.isUnreadable()
        && !node.wentBack().getAsBoolean()
        && pending.contains(key, row.version(), self);
  }

  private void next(Run run, long cursor) {
    if (cursor != ScanChunk.END) {
      var _ = node.scheduler().schedule(0, () -> chunk(run, cursor));
      return;
    }
    // an exclusive transaction completes after a commit, so the hints are on disk before the file
    node.local()
        .store()
        .transactExclusively(_ -> Done.DONE, retrying(() -> next(run, cursor), () -> finish(run)));
  }

  /** Retries this row alone: on busy machines, no whole chunk might ever succeed. */
  private void handOver(Run run, ScanChunk.Row row, Completion<Done> ended) {
    Completion<Done> done =
        run.equals(running)
            ? retrying(() -> handOver(run, row, ended), () -> ended.success(Done.DONE))
            : ended;
    node.rows().send(row.key(), run.since(), done);
  }

  /** Hands over the row of a key that a request needs. The answer is OK if there is none, too. */
  void handOverNow(Key key, Consumer<Message.Status> answer) {
    Completion<Done> done =
        Completions.of(
            _ -> answer.accept(Message.Status.OK), _ -> answer.accept(Message.Status.NOT_READY));
    Consumer<@Nullable Entry> send =
        row -> {
          Run run = running;
          if (!isDue(key, row) && !awaitsFormerRing()) {
            done.success(Done.DONE);
          } else if (run == null) {
            answer.accept(Message.Status.NOT_READY);
          } else {
            node.rows().send(key, run.since(), done);
          }
        };
    node.local().storedHere(key, false, Completions.<@Nullable Entry>then(done, send));
  }

  private Completion<Done> retrying(Runnable again, Runnable next) {
    return Completions.of(_ -> next.run(), cause -> retry(again, cause));
  }

  private void retry(Runnable again, Throwable cause) {
    LOG.debug("data cannot be handed over; retrying", cause);
    var _ = node.scheduler().schedule(RETRY_MILLIS, again);
  }

  private synchronized void finish(Run run) {
    if (run.equals(running)) {
      running = null;

      save(FormerSlots.NONE);
      announce();
      LOG.info("this node's data is handed over");
    }
  }
}
