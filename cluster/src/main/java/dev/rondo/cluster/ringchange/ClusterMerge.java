package dev.rondo.cluster.ringchange;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Placement;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.ScanChunk;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings this node's data to the cluster whose ring has replaced its own, or that it enters as a
 * single node. Each row becomes a weak write, delivered as a hint. The deletions of a provisional
 * cluster are applied first, as ordinary writes. The node's slots are not cleared meanwhile, and a
 * restart begins again. Thread-safe.
 */
public final class ClusterMerge {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMerge.class);
  private static final int CHUNK_ROWS = 1000;
  private static final int ROWS_IN_FLIGHT = 16;
  private static final int RETRY_MILLIS = 250;

  /** With more hints for a live node, the next chunk waits, so that no hint is dropped. */
  private static final int MAX_HINTS = 10 * CHUNK_ROWS;

  /**
   * The parts and settings of the node.
   *
   * @param file stores the {@link FormerSlots} until the merge has ended
   * @param wentBack whether this node's rows are so old that they must not be sent
   */
  public record Dependencies(
      ClusterState state,
      RingHolder rings,
      Replica local,
      HintStore hints,
      Keyspace keyspace,
      Scheduler scheduler,
      StateFile file,
      int databases,
      BooleanSupplier wentBack) {}

  private final Dependencies node;
  private final NodeId self;

  /** A run ends when this is another object. */
  @GuardedBy("this")
  private FormerSlots pending;

  @GuardedBy("this")
  private @Nullable FormerSlots running;

  /** The cluster whose ring is being adopted; null if none was since the start. */
  @GuardedBy("this")
  private @Nullable ClusterIdentity entered;

  /** Must be created before the node receives a ring. */
  public ClusterMerge(Dependencies node) {
    this.node = node;
    this.self = node.state().self();
    this.pending = FormerSlots.decode(node.file().load());
    node.rings().beforeAnotherCluster(this::entering);
  }

  /** Whether this node has rows that it has not handed over. */
  public synchronized boolean isInProgress() {
    return !pending.slots().isEmpty();
  }

  private synchronized void entering(@Nullable Topology before, Topology after) {
    entered = after.identity();
    if (before != null && before.ring().contains(self) && !after.follows(before)) {
      save(pending.and(before.ring(), self));
    } else if (before == null && hasKeys() && !isAloneIn(after)) {
      save(FormerSlots.ofSingleNode());
    }
  }

  private boolean hasKeys() {
    return IntStream.range(0, node.databases()).anyMatch(db -> node.local().store().size(db) > 0);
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
    FormerSlots former;
    synchronized (this) {
      Topology topology = node.rings().topology();
      boolean hasRing =
          topology != null && (entered == null || entered.isSameCluster(topology.identity()));
      if (!isInProgress() || running != null || !hasRing) {
        return;
      }
      former = pending;
      running = former;
    }
    LOG.info("handing this node's data over to the cluster that it has entered");
    forgetFlushes(former);
  }

  /** The former cluster's flushes would make this node refuse the older rows of the new one. */
  private void forgetFlushes(FormerSlots former) {
    node.local()
        .store()
        .transactExclusively(
            rows -> {
              IntStream.range(0, node.databases()).forEach(rows::forgetFlush);
              return Done.DONE;
            },
            retrying(() -> forgetFlushes(former), () -> chunk(former, ScanChunk.END)));
  }

  private void chunk(FormerSlots former, long cursor) {
    if (node.wentBack().getAsBoolean()) {
      finish(former);
      return;
    }
    Runnable again = () -> chunk(former, cursor);
    if (node.state().liveOthers().stream()
        .anyMatch(to -> node.hints().count(to.actor()) > MAX_HINTS)) {
      var unused = node.scheduler().schedule(RETRY_MILLIS, again);
      return;
    }
    Completion<ScanChunk> scanned =
        Completions.of(
            chunk ->
                Loop.forEach(
                    chunk.rows().stream().filter(former::contains).toList(),
                    ROWS_IN_FLIGHT,
                    this::handOver,
                    retrying(again, () -> next(former, chunk.nextCursor()))),
            cause -> retry(again, cause));
    node.local().store().scanSlots(0, Slots.COUNT - 1, cursor, CHUNK_ROWS, scanned);
  }

  private void next(FormerSlots former, long cursor) {
    if (cursor != ScanChunk.END) {
      var unused = node.scheduler().schedule(0, () -> chunk(former, cursor));
      return;
    }
    // an exclusive transaction completes after a commit, so the hints are on disk before the file
    node.local()
        .store()
        .transactExclusively(
            rows -> Done.DONE, retrying(() -> next(former, cursor), () -> finish(former)));
  }

  private void handOver(ScanChunk.Row row, Completion<Done> done) {
    Key key = row.key();
    long deletedAt = row.entry().clock().version().notedDeletion();
    if (deletedAt == 0) {
      send(key, done);
      return;
    }
    node.keyspace()
        .transact(
            List.of(key),
            Consistency.QUORUM,
            Transaction.of(
                Transaction.Kind.BOUND_HERE, view -> view.update(key, new LateDeletion(deletedAt))),
            Completions.then(done, deleted -> send(key, done)));
  }

  /**
   * Without a new event, the replicas would take an old row for one that they purged or flushed.
   */
  private void send(Key key, Completion<Done> done) {
    node.local()
        .writes()
        .renew(
            key,
            Completions.then(
                done,
                renewed -> {
                  Placement placement = node.state().placement(key.slot());
                  Stream.concat(placement.replicas().stream(), placement.others().stream())
                      .distinct()
                      .filter(replica -> !replica.equals(self))
                      .forEach(replica -> node.hints().add(replica.actor(), key, null));
                  done.success(Done.DONE);
                }));
  }

  private Completion<Done> retrying(Runnable again, Runnable next) {
    return Completions.of(done -> next.run(), cause -> retry(again, cause));
  }

  private void retry(Runnable again, Throwable cause) {
    LOG.debug("data cannot be handed over; retrying", cause);
    var unused = node.scheduler().schedule(RETRY_MILLIS, again);
  }

  @SuppressWarnings("ReferenceEquality") // equal slots may be due for yet another cluster
  private synchronized void finish(FormerSlots former) {
    running = null;
    if (pending == former) {
      save(FormerSlots.NONE);
      LOG.info("this node's data is handed over");
    }
  }
}
