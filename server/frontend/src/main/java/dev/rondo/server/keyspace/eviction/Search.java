package dev.rondo.server.keyspace.eviction;

import dev.rondo.server.config.EvictionPolicy.Order;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * One search for keys to evict: chunk by chunk from a random position of the ring, until there are
 * enough candidates. Not thread-safe.
 */
final class Search {
  /** The chunks without an evictable key after which a search ends. */
  private static final int MAX_CHUNKS = 50;

  private static final int MAX_DRAWS = 1000;

  /**
   * An evictable key.
   *
   * @param changes the clock of the version that was found, without write-backs
   * @param latestHybridTime of that version; on a single node, a deleted key's clock starts again
   * @param bytes the size of its data
   * @param rank keys with a higher rank are evicted first; compared with keys of the same order
   */
  record Candidate(
      Key key, VectorClock changes, long latestHybridTime, long bytes, Order order, long rank) {
    boolean isVersionOf(Entry entry) {
      return entry.version().changes().equals(changes)
          && entry.latestHybridTime() == latestHybridTime;
    }
  }

  final int scope;
  private final long start;
  private final Map<Key, Candidate> candidates = new HashMap<>();
  private long cursor;
  private boolean wrapped;
  private boolean roundTheRing;
  private int chunks;

  /**
   * @param scope a database, or {@link Limits#ALL_DATABASES}
   * @param start a position of the ring
   */
  Search(int scope, long start) {
    this.scope = scope;
    this.start = start;
    this.cursor = start;
  }

  /**
   * Where to begin: in one of the node's own slots, if it has any. From other slots, most searches
   * would arrive at the same few keys, and evict even the active ones among them.
   */
  static int randomSlot(IntPredicate isOwn, RandomGenerator random) {
    int slot = random.nextInt(Slots.COUNT);
    for (int i = 0; i < MAX_DRAWS && !isOwn.test(slot); i++) {
      slot = random.nextInt(Slots.COUNT);
    }
    return slot;
  }

  /** Where the next chunk begins. */
  long cursor() {
    return cursor;
  }

  boolean isAtBeginning() {
    return chunks == 0;
  }

  void add(Candidate candidate) {
    candidates.put(candidate.key(), candidate);
  }

  /** A chunk was read. */
  void passed(long nextCursor) {
    chunks++;
    cursor = nextCursor;
    if (nextCursor == ScanChunk.END) {
      roundTheRing = wrapped || start == ScanChunk.END;
      wrapped = true;
    } else if (wrapped) {
      roundTheRing = nextCursor >= start;
    }
  }

  int size() {
    return candidates.size();
  }

  /** Whether the search should end. */
  boolean isOver() {
    return roundTheRing || chunks >= MAX_CHUNKS;
  }

  /** A search that continues where this one ended. */
  Search continued() {
    return new Search(scope, cursor);
  }

  /**
   * The keys to evict: the top {@code 1/samples} of the candidates of each eviction order. On
   * average an evicted key is thus the best of {@code samples} keys, as in Redis, and one chunk is
   * enough for several evictions.
   *
   * @param samples the setting {@code maxmemory-samples}
   */
  List<Candidate> chosen(int samples) {
    Map<Order, List<Candidate>> byOrder = new EnumMap<>(Order.class);
    for (Candidate candidate : candidates.values()) {
      byOrder.computeIfAbsent(candidate.order(), _ -> new ArrayList<>()).add(candidate);
    }
    List<Candidate> chosen = new ArrayList<>();
    List<Candidate> largest = List.of();
    for (List<Candidate> group : byOrder.values()) {
      group.sort(Comparator.comparingLong(Candidate::rank).reversed());
      chosen.addAll(group.subList(0, group.size() / samples));
      largest = group.size() > largest.size() ? group : largest;
    }
    return chosen.isEmpty() && !largest.isEmpty() ? largest.subList(0, 1) : chosen;
  }
}
