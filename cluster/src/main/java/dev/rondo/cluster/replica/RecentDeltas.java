package dev.rondo.cluster.replica;

import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of large entries on this node. A replica that has missed some of them, because
 * it was unreachable for a moment, gets these instead of the whole entry. They are kept encoded:
 * each lives long enough to be copied by the collector. Thread-safe.
 */
public final class RecentDeltas {
  /** Smaller entries are sent whole. */
  private static final long MIN_ENTRY_BYTES = 16 << 10;

  private static final int OVERHEAD_BYTES = 200;

  private final long maxBytes;
  private final Map<Key, Deque<byte[]>> byKey = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  /**
   * @param maxBytes the memory for all deltas
   */
  public RecentDeltas(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * An entry of this node has changed.
   *
   * @param entryBytes the size of the entry
   */
  public void add(Key key, EntryDelta delta, long entryBytes) {
    if (entryBytes >= MIN_ENTRY_BYTES) {
      add(key, EntryDeltaCodec.encode(delta), entryBytes);
    }
  }

  /** The same for an encoded delta, which must not be changed. */
  public void add(Key key, byte[] delta, long entryBytes) {
    int size = OVERHEAD_BYTES + delta.length;
    if (entryBytes < MIN_ENTRY_BYTES || size > maxBytes / 4) {
      return;
    }
    synchronized (this) {
      byKey.computeIfAbsent(key, absent -> new ArrayDeque<>()).add(delta);
      bytes += size;
      Iterator<Deque<byte[]>> leastUsed = byKey.values().iterator();
      while (bytes > maxBytes) {
        Deque<byte[]> deltas = leastUsed.next();
        while (bytes > maxBytes && !deltas.isEmpty()) {
          bytes -= OVERHEAD_BYTES + deltas.remove().length;
        }
        if (deltas.isEmpty()) {
          leastUsed.remove();
        }
      }
    }
  }

  /** Whether any changes of a key are known. */
  public synchronized boolean has(Key key) {
    return byKey.containsKey(key);
  }

  /**
   * All changes after a version, as one.
   *
   * @param seen what the other replica has seen
   * @param upTo the present version of this node
   * @return null when some of them are not known
   */
  public @Nullable EntryDelta since(Key key, VectorClock seen, VectorClock upTo) {
    Map<VectorClock, EntryDelta> byClock = new HashMap<>();
    Deque<byte[]> unread;
    synchronized (this) {
      unread = new ArrayDeque<>(byKey.getOrDefault(key, new ArrayDeque<>()));
    }
    // backwards from the present version: each delta was made from the version before
    Deque<EntryDelta> missed = new ArrayDeque<>();
    VectorClock version = upTo;
    while (!seen.covers(version)) {
      while (!byClock.containsKey(version) && !unread.isEmpty()) {
        EntryDelta each = EntryDeltaCodec.decode(unread.removeLast());
        byClock.putIfAbsent(each.clock(), each);
      }
      EntryDelta last = byClock.get(version);
      if (last == null) {
        return null;
      }
      missed.addFirst(last);
      version = last.seen();
    }
    return missed.isEmpty() ? null : EntryDelta.joined(List.copyOf(missed));
  }
}
