package dev.rondo.cluster.region;

import dev.rondo.cluster.peer.LinkWindow;
import dev.rondo.cluster.region.BacklogLog.Change;
import dev.rondo.cluster.region.BacklogLog.Chunk;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of this node that one region has not confirmed, in the order in which they are sent:
 * first the log on disk, chunk by chunk, and then the queue in memory. A delta fits only after the
 * write before it, so no write overtakes the log. When the queue is old or full, it moves to the
 * end of the log. Times are monotonic. Not thread-safe.
 */
final class Backlog {
  // Far below the limits of all open requests, so that a slow WAN makes no local request fail.
  private static final int MAX_RECORDS = 8192;
  private static final long MAX_BYTES = 16 << 20;

  /** A plan and a graceful shutdown wait for the writes that are only in memory. */
  private static final long MAX_QUEUED_MILLIS = 2000;

  /** The size of a row that is yet to be read. */
  private static final long USUAL_ROW_BYTES = 2048;

  /** A record of the queue, or a change of the chunk. */
  static final class Item {
    final Key key;

    /** Null for the present row of the key. */
    final @Nullable WriteRecord record;

    private final boolean isOfCluster;
    private final long beganMillis;

    /** Runs when the item has arrived, is in the log, or is dropped. */
    private final Runnable whenLeft;

    private long bytes;
    private boolean isInFlight;

    Item(WriteRecord record, boolean isOfCluster, long beganMillis, Runnable whenLeft) {
      this.key = record.rows().get(0).key();
      this.record = record;
      this.isOfCluster = isOfCluster;
      this.beganMillis = beganMillis;
      this.whenLeft = whenLeft;
      this.bytes = record.size();
    }

    Item(Change change, long beganMillis) {
      byte[] row = change.row();
      this.key = change.key();
      this.record = row == null ? null : WriteRecord.of(new KeyedRow(key, row));
      this.isOfCluster = false;
      this.beganMillis = beganMillis;
      this.whenLeft = () -> {};
      this.bytes = record == null ? USUAL_ROW_BYTES : record.size();
    }
  }

  private final BacklogLog log;
  private final IntPredicate isReplicaOf;
  private final Set<Item> queue = new LinkedHashSet<>();
  private long queuedBytes;
  private @Nullable Chunk chunk;
  private final Set<Item> ofChunk = new LinkedHashSet<>();

  /** The next items of the chunk, or of the queue while the log is empty. */
  private final Deque<Item> unsent = new ArrayDeque<>();

  private int inFlight;
  private long inFlightBytes;

  /** Whether new writes go straight to the log. That ends when a chunk reaches the log's end. */
  private boolean isLogging;

  /** Whether the queue is old, so that further items in flight would only time out. */
  private boolean isStalled;

  /** Limits the items in flight from the first use of the log until nothing waits to be sent. */
  private @Nullable LinkWindow window;

  /**
   * @param isReplicaOf whether this node has a copy of a slot
   */
  Backlog(BacklogLog log, IntPredicate isReplicaOf) {
    this.log = log;
    this.isReplicaOf = isReplicaOf;
    if (log.size() > 0) {
      beginLogging();
    }
  }

  private void beginLogging() {
    isLogging = true;
    window = window == null ? new LinkWindow() : window;
  }

  void add(Item item) {
    if (isLogging || isStalled) {
      store(item);
      return;
    }
    queue.add(item);
    queuedBytes += item.bytes;
    if (isLogEmpty()) {
      unsent.add(item);
    }
    if (queue.size() > MAX_RECORDS || queuedBytes - item.bytes > MAX_BYTES) {
      spill();
    }
  }

  private boolean isLogEmpty() {
    return chunk == null && log.size() == 0;
  }

  private void store(Item item) {
    beginLogging();
    if (item.record == null) {
      log.add(new Change(item.key, null), item.isOfCluster, item.beganMillis);
      return;
    }
    for (KeyedRow row : item.record.rows()) {
      boolean needsBytes =
          EntryDeltaCodec.isDelta(row.bytes()) || !isReplicaOf.test(row.key().slot());
      log.add(
          new Change(row.key(), needsBytes ? row.bytes() : null),
          item.isOfCluster,
          item.beganMillis);
    }
    item.whenLeft.run();
  }

  /** Moves the queue to the log, except the items in flight, which may still arrive. */
  private void spill() {
    for (Iterator<Item> each = queue.iterator(); each.hasNext(); ) {
      Item item = each.next();
      if (!item.isInFlight) {
        each.remove();
        queuedBytes -= item.bytes;
        store(item);
      }
    }
    rewind();
  }

  void spillIfOld(long nowMillis) {
    isStalled =
        !queue.isEmpty() && nowMillis - queue.iterator().next().beganMillis > MAX_QUEUED_MILLIS;
    if (isStalled && queue.stream().anyMatch(item -> !item.isInFlight)) {
      spill();
    }
  }

  /** Gives up the queue. */
  void clear() {
    queue.forEach(item -> item.whenLeft.run());
    queue.clear();
    unsent.clear();
  }

  /** Lets the items that have failed, or were passed over, be sent again in their order. */
  void rewind() {
    if (log.size() == 0) { // also after a recovery has dropped the hints
      chunk = null;
      ofChunk.clear();
      isLogging = false;
    }
    unsent.clear();
    (isLogEmpty() ? queue : ofChunk).stream().filter(item -> !item.isInFlight).forEach(unsent::add);
  }

  boolean needsChunk() {
    return chunk == null && log.size() > 0;
  }

  void begin(Chunk next) {
    chunk = next;
    isLogging &= log.size() > next.hints() + MAX_RECORDS;
    // the log knows the scopes and the ages of a chunk's items
    next.changes().forEach(change -> ofChunk.add(new Item(change, 0)));
    endChunkIfDelivered();
    rewind();
  }

  private void endChunkIfDelivered() {
    if (chunk != null && ofChunk.isEmpty()) {
      log.remove(chunk);
      chunk = null;
      rewind();
    }
  }

  /** The next item to send, if there is room for it. It is in flight until it has ended. */
  @Nullable Item take(long nowMillis) {
    if (unsent.isEmpty()) {
      window = isLogEmpty() ? null : window;
      return null;
    }
    if (inFlight >= MAX_RECORDS
        || inFlightBytes >= MAX_BYTES
        || (window != null && !window.hasRoom(inFlightBytes, nowMillis))) {
      return null;
    }
    Item item = unsent.remove();
    item.isInFlight = true;
    inFlight++;
    inFlightBytes += item.bytes;
    return item;
  }

  long inFlightBytes() {
    return inFlightBytes;
  }

  /** The present row of an item in flight was read. */
  void resize(Item item, long bytes) {
    inFlightBytes += bytes - item.bytes;
    queuedBytes += queue.contains(item) ? bytes - item.bytes : 0;
    item.bytes = bytes;
  }

  void confirmed(Item item, long sentMillis, long nowMillis) {
    if (window != null) {
      window.confirmed(item.bytes, sentMillis, nowMillis);
    }
    remove(item);
  }

  /** An item in flight stays, and is sent again after the next {@link #rewind}. */
  void failed(Item item) {
    item.isInFlight = false;
    inFlight--;
    inFlightBytes -= item.bytes;
  }

  /** An item in flight needs no further attempt. */
  void remove(Item item) {
    failed(item);
    if (queue.remove(item)) {
      queuedBytes -= item.bytes;
      item.whenLeft.run();
    } else if (ofChunk.remove(item)) {
      endChunkIfDelivered();
    }
  }

  /** When the oldest write of a scope began; {@link Long#MAX_VALUE} without one. */
  long oldestMillis(boolean isOfCluster) {
    long oldest = log.oldestMillis(isOfCluster);
    for (Item item : queue) {
      oldest = item.isOfCluster == isOfCluster ? Math.min(oldest, item.beganMillis) : oldest;
    }
    return oldest;
  }
}
