package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.region.Backlog.Item;
import dev.rondo.cluster.region.BacklogLog.Chunk;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this node's {@link Backlog} to one region, until the region has confirmed each write. A
 * write that the region cannot take is dropped, because it would block all others. The region then
 * sees a gap, and fetches the row by a comparison. Thread-safe.
 */
final class RegionStream {
  private static final Logger LOG = LoggerFactory.getLogger(RegionStream.class);

  /** No client waits, and a record that is given up has to cross the WAN again. */
  private static final long TIMEOUT_MILLIS = 10_000;

  /** Each such amount in flight adds another timeout, because a slow link has 50 kB/s. */
  private static final long BYTES_PER_TIMEOUT = 500_000;

  private static final long RETRY_MILLIS = 100;

  /** Longer than gossip takes to report the beginning or the end of a partition for all nodes. */
  private static final long STEADY_MILLIS = 10_000;

  /** Longer than a failover or a restart lets a region refuse writes. */
  private static final long MAX_REFUSING_MILLIS = 15_000;

  /** Longer than a restarted node usually takes to catch up. */
  private static final long MAX_FAILING_MILLIS = 120_000;

  /** Rows may be large, and their sizes are unknown until they are read. */
  private static final int MAX_READS = 32;

  record Dependencies(RegionState state, Replica local, Timers timers, RegionLink link) {}

  private final RegionState state;
  private final Replica local;
  private final Timers timers;
  private final RegionLink link;
  private final BacklogLog log;

  /** One thread at a time sends, so the items leave in their order. */
  private final Loop sending = new Loop(_ -> send());

  private volatile Region region;
  private volatile boolean mayReadLog;

  @GuardedBy("this")
  private final Backlog backlog;

  @GuardedBy("this")
  private boolean isReadingLog;

  @GuardedBy("this")
  private int reads;

  /** Whether an item has failed since the last rewind. */
  @GuardedBy("this")
  private boolean needsRetry;

  @GuardedBy("this")
  private long retriedMillis;

  @GuardedBy("this")
  private int liveNodes;

  @GuardedBy("this")
  private long liveSinceMillis;

  /** The first and the last failure of a series without a long pause. */
  @GuardedBy("this")
  private long failingSinceMillis;

  @GuardedBy("this")
  private long failedMillis;

  @GuardedBy("this")
  private long dropped;

  @GuardedBy("this")
  private boolean hasWritesOfCluster;

  RegionStream(Dependencies uses, Region region, HintStore hints) {
    this.state = uses.state();
    this.local = uses.local();
    this.timers = uses.timers();
    this.link = uses.link();
    this.region = region;
    long now = timers.monotonicMillis();
    this.log = new BacklogLog(hints, region.hintTarget().actor(), now);
    this.backlog = new Backlog(log, slot -> state.replicas(slot).contains(state.self()));
    this.liveNodes = state.live(region.nodes()).size();
    this.liveSinceMillis = now;
    this.retriedMillis = now;
    this.failedMillis = now - 2 * STEADY_MILLIS;
  }

  /**
   * Sends a record that this node has committed.
   *
   * @param isOfCluster whether it has the scope of the whole cluster
   * @param whenLeft runs under this object's lock, when the record has arrived or is on the disk
   */
  void add(WriteRecord record, boolean isOfCluster, long beganMillis, Runnable whenLeft) {
    synchronized (this) {
      hasWritesOfCluster |= isOfCluster;
      backlog.add(new Item(record, isOfCluster, beganMillis, whenLeft));
    }
    sending.next();
  }

  /** Sends the present row of a key. */
  synchronized void addKey(Key key) {
    backlog.add(new Item(new BacklogLog.Change(key, null), now()));
  }

  /**
   * Called every 10 to 50 ms.
   *
   * @param present the region as the latest ring has it
   * @param mayDeliverHints false while the hints on this node's disk may be invalid
   */
  void tick(Region present, boolean mayDeliverHints) {
    region = present;
    mayReadLog = mayDeliverHints;
    int live = state.live(present.nodes()).size();
    synchronized (this) {
      long now = now();
      liveSinceMillis = live == liveNodes ? liveSinceMillis : now;
      liveNodes = live;
      backlog.spillIfOld(now);
      backlog.passSlowKeys(now);
      if (now - retriedMillis >= RETRY_MILLIS && live > 0 && (needsRetry || log.size() == 0)) {
        needsRetry = false;
        retriedMillis = now;
        backlog.rewind();
      }
    }
    sending.next();
  }

  /** The region has left the ring. */
  synchronized void close() {
    liveNodes = 0;
    backlog.clear();
  }

  private long now() {
    return timers.monotonicMillis();
  }

  private void send() {
    for (Item item = take(); item != null; item = take()) {
      send(item);
    }
    if (mayReadLog && beginsReadingLog()) {
      log.read(Completions.of(this::begin, this::unreadable));
    }
  }

  private synchronized @Nullable Item take() {
    Item item = liveNodes == 0 || reads == MAX_READS ? null : backlog.take(now());
    reads += item != null && item.record == null ? 1 : 0;
    return item;
  }

  private synchronized boolean beginsReadingLog() {
    boolean begins = !isReadingLog && liveNodes > 0 && backlog.asksForChunk();
    isReadingLog |= begins;
    return begins;
  }

  private void begin(Chunk chunk) {
    synchronized (this) {
      isReadingLog = false;
      backlog.begin(chunk);
    }
    sending.next();
  }

  private void unreadable(Throwable cause) {
    LOG.warn("the hints for the region '{}' cannot be read", region.name(), cause);
    if (cause instanceof StoreException e && e.kind() == StoreException.Kind.CORRUPT) {
      log.dropAll();
    }
    timers.later(
        STEADY_MILLIS / 10,
        () -> {
          synchronized (this) {
            isReadingLog = false;
          }
        });
  }

  private void send(Item item) {
    WriteRecord record = item.record;
    if (record != null) {
      ship(item, record);
      return;
    }
    local
        .encoding()
        .encoded(
            item.key,
            Completions.after(
                this::endRead,
                Completions.of(
                    row -> shipPresent(item, row.orElse(null)),
                    cause -> {
                      LOG.debug("the row of a hint cannot be read", cause);
                      failed(item, now(), MAX_REFUSING_MILLIS);
                    })));
  }

  private void endRead() {
    synchronized (this) {
      reads--;
    }
    sending.next();
  }

  private void shipPresent(Item item, byte @Nullable [] row) {
    WriteRecord record = row == null ? null : WriteRecord.of(new KeyedRow(item.key, row));
    synchronized (this) {
      if (record == null) {
        backlog.remove(item); // the row was flushed
        return;
      }
      backlog.resize(item, record.size());
    }
    ship(item, record);
  }

  private void ship(Item item, WriteRecord record) {
    NodeId holder = link.leaseholder(region, item.key.slot());
    if (holder == null) {
      lacksMajority(item);
      return;
    }
    long sentMillis = now();
    link.ship(
        holder,
        new BatchCodec.Item(WriteMessages.Write.NO_CLIENT, record),
        timers.deadlineIn(timeoutMillis()),
        written -> {
          if (written == ReplicaAck.OK) {
            confirmed(item, sentMillis);
          } else if (written == ReplicaAck.FAILED && state.isLive(holder)) {
            boolean isRefused = state.isCaughtUp(holder) && now() - sentMillis < TIMEOUT_MILLIS / 2;
            failed(item, sentMillis, isRefused ? MAX_REFUSING_MILLIS : MAX_FAILING_MILLIS);
          } else {
            end(item, false);
          }
        });
  }

  private synchronized long timeoutMillis() {
    return TIMEOUT_MILLIS * (1 + backlog.inFlightBytes() / BYTES_PER_TIMEOUT);
  }

  private void confirmed(Item item, long sentMillis) {
    synchronized (this) {
      backlog.confirmed(item, sentMillis, now());
    }
    sending.next();
  }

  /**
   * If the rest of the region is there, the item would block the plan that restores its majority.
   */
  private synchronized void lacksMajority(Item item) {
    // the majority may have been lost after the last tick has counted the live nodes
    boolean isSteady =
        state.live(region.nodes()).size() == liveNodes && now() - liveSinceMillis > STEADY_MILLIS;
    end(item, liveNodes > 0 && isSteady);
  }

  /** Drops the item if writes have been failing for longer than a limit. */
  private synchronized void failed(Item item, long sentMillis, long limitMillis) {
    long now = now();
    failingSinceMillis = sentMillis - failedMillis > STEADY_MILLIS ? now : failingSinceMillis;
    failedMillis = now;
    end(item, now - failingSinceMillis > limitMillis);
  }

  private synchronized void end(Item failed, boolean isDropped) {
    if (isDropped) {
      dropped++;
      backlog.remove(failed);
    } else {
      needsRetry = true;
      backlog.failed(failed);
    }
  }

  /** When the oldest write of a scope began; {@link Long#MAX_VALUE} without one. */
  synchronized long oldestMillis(boolean isOfCluster) {
    return backlog.oldestMillis(isOfCluster);
  }

  /** At least as many as the writes of a scope that have fallen out of this stream. */
  synchronized long dropped(boolean isOfCluster) {
    return isOfCluster && !hasWritesOfCluster ? 0 : dropped + log.dropped();
  }
}
