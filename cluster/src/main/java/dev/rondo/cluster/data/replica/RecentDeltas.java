package dev.rondo.cluster.data.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of large entries on this node. A replica that has missed some of them, because
 * it was unreachable for a moment, gets these instead of the whole entry. Thread-safe.
 *
 * <p>The changes outlive the young generation, where each object and each changed reference costs
 * the collector time. So they are kept encoded in one ring, and linked by their numbers.
 */
public final class RecentDeltas {
  /** Smaller entries are sent whole. */
  private static final long MIN_ENTRY_BYTES = 16 << 10;

  private static final int OVERHEAD_BYTES = 200;

  /**
   * The minimum length of a key's <i>tail</i>. The tail is the key's latest changes: this many, or
   * more until they reach {@link #TAIL_BYTES}. It is short because each write that a replica cannot
   * use may decode it on an event loop.
   */
  private static final int MIN_TAIL_CHANGES = 32;

  private static final long TAIL_BYTES = 128 << 10;

  /**
   * The most elements in one part, because a replica applies a delta in one step under the key's
   * lock, and each element may need new pages.
   */
  private static final int MAX_PART_ELEMENTS = 512;

  private final long maxBytes;

  @GuardedBy("this")
  private final Map<Key, Chain> byKey = new HashMap<>();

  /** The ring buffer of the changes numbered from {@link #oldest} to {@link #next}, exclusive. */
  @GuardedBy("this")
  private final @Nullable Link[] ring;

  @GuardedBy("this")
  private long oldest;

  @GuardedBy("this")
  private long next;

  @GuardedBy("this")
  private long bytes;

  /** The changes of one key. */
  private static final class Chain {
    final Key key;
    long last = -1;

    Chain(Key key) {
      this.key = key;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Link(Chain chain, long previous, byte[] delta) {}

  /**
   * @param maxBytes the memory for all deltas
   */
  public RecentDeltas(long maxBytes) {
    this.maxBytes = maxBytes;
    this.ring = new Link[Math.toIntExact(maxBytes / OVERHEAD_BYTES)];
  }

  /**
   * Records a change of one of this node's entries.
   *
   * @param entryBytes the size of the entry
   */
  public void add(Key key, EntryDelta delta, long entryBytes) {
    if (entryBytes >= MIN_ENTRY_BYTES) {
      add(key, EntryDeltaCodec.encode(delta), entryBytes);
    }
  }

  /** Records a change that is already encoded. The caller must not modify the array afterwards. */
  public void add(Key key, byte[] delta, long entryBytes) {
    int size = OVERHEAD_BYTES + delta.length;
    if (entryBytes < MIN_ENTRY_BYTES || size > maxBytes / 4) {
      return;
    }
    synchronized (this) {
      bytes += size;
      while (bytes > maxBytes) {
        dropOldest();
      }
      Chain chain = byKey.computeIfAbsent(key, Chain::new);
      ring[(int) (next % ring.length)] = new Link(chain, chain.last, delta);
      chain.last = next++;
    }
  }

  @GuardedBy("this")
  private void dropOldest() {
    Link link = link(oldest);
    bytes -= OVERHEAD_BYTES + link.delta.length;
    if (link.chain.last == oldest) {
      byKey.remove(link.chain.key);
    }
    ring[(int) (oldest++ % ring.length)] = null;
  }

  @GuardedBy("this")
  private Link link(long number) {
    return Objects.requireNonNull(ring[(int) (number % ring.length)]);
  }

  /** The latest changes of a key, and whether earlier ones are known. */
  private record Changes(Deque<byte[]> deltas, boolean hasEarlier) {
    boolean beginAfter(RowVersion seen) {
      return deltas.isEmpty() || !seen.covers(EntryDeltaCodec.decode(deltas.getFirst()).seen());
    }
  }

  private synchronized Changes changesOf(Key key, long enoughBytes) {
    Deque<byte[]> deltas = new ArrayDeque<>();
    Chain chain = byKey.get(key);
    long number = chain == null ? -1 : chain.last;
    long sum = 0;
    while (number >= oldest && (deltas.size() < MIN_TAIL_CHANGES || sum < enoughBytes)) {
      Link link = link(number);
      deltas.addFirst(link.delta);
      sum += OVERHEAD_BYTES + link.delta.length;
      number = link.previous;
    }
    return new Changes(deltas, number >= oldest);
  }

  /** Whether any changes of a key are known. */
  public synchronized boolean has(Key key) {
    return byKey.containsKey(key);
  }

  /** Whether a copy lacks known changes before the tail, so that it needs {@link #partsSince}. */
  public boolean isFarBehind(Key key, RowVersion seen) {
    Changes tail = changesOf(key, TAIL_BYTES);
    return tail.hasEarlier() && tail.beginAfter(seen);
  }

  /**
   * All changes after a version, as one.
   *
   * @param seen what the other replica has seen
   * @param upTo the present version of this node
   * @return null when some of them are not in the tail
   */
  public @Nullable EntryDelta since(Key key, RowVersion seen, RowVersion upTo) {
    List<EntryDelta> missed = between(changesOf(key, TAIL_BYTES).deltas(), seen, upTo);
    return missed.isEmpty() ? null : EntryDelta.joined(missed);
  }

  /**
   * All changes after a version, encoded in parts that are applied in their order; not for event
   * loops.
   *
   * @return empty when some of them are not known
   */
  public List<byte[]> partsSince(Key key, RowVersion seen, RowVersion upTo) {
    Changes all = changesOf(key, Long.MAX_VALUE);
    List<EntryDelta> missed = all.beginAfter(seen) ? List.of() : between(all.deltas(), seen, upTo);
    List<byte[]> parts = new ArrayList<>();
    int first = 0;
    int elements = 0;
    for (int end = 1; end <= missed.size(); end++) {
      elements += missed.get(end - 1).changed().size();
      if (end == missed.size() || elements + missed.get(end).changed().size() > MAX_PART_ELEMENTS) {
        parts.add(EntryDeltaCodec.encode(EntryDelta.joined(missed.subList(first, end))));
        first = end;
        elements = 0;
      }
    }
    return parts;
  }

  private static List<EntryDelta> between(Deque<byte[]> unread, RowVersion seen, RowVersion upTo) {
    Map<RowVersion, EntryDelta> byClock = new HashMap<>();
    // backwards from the present version: each delta was made from the version before
    Deque<EntryDelta> missed = new ArrayDeque<>();
    RowVersion version = upTo;
    while (!seen.covers(version)) {
      while (!byClock.containsKey(version) && !unread.isEmpty()) {
        EntryDelta each = EntryDeltaCodec.decode(unread.removeLast());
        byClock.putIfAbsent(each.version(), each);
      }
      EntryDelta last = byClock.get(version);
      if (last == null) {
        return List.of();
      }
      missed.addFirst(last);
      version = last.seen();
    }
    return List.copyOf(missed);
  }
}
