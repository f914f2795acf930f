package dev.rondo.server.keyspace.eviction;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.config.EvictionPolicy;
import dev.rondo.server.keyspace.eviction.Search.Candidate;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridClock;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes keys while the data exceeds a limit, in steps: read a chunk, choose the keys that the
 * policy ranks first, delete as many as needed, check again. One step at a time. Chunks are read on
 * the store's threads; remaining chosen keys are deleted on the thread that starts the evictor.
 *
 * <p>In a cluster a node evicts only keys of the slots that it coordinates. So each key is deleted
 * once, and its other replicas receive the deletion like any other. The candidates come from this
 * node's copy, which may be stale. So the deletion runs under the lease, and only if the key's
 * current version is the chosen one.
 */
final class Evictor {
  private static final Logger LOG = LoggerFactory.getLogger(Evictor.class);

  /** How many keys of the first chunk are evicted if all its keys are evictable. */
  private static final int CHOSEN_OF_CHUNK = 32;

  private static final int CHOSEN_IN_A_HURRY = 256;

  /** How long leftover candidates may still be evicted without a new search. */
  private static final long CHOICE_MILLIS = 1000;

  /** The size of further chunks, for data of which few keys may be evicted. */
  private static final int LONG_CHUNK = 1000;

  /** The steps without a deletion after which the evictor pauses until it is started again. */
  private static final int MAX_FRUITLESS_STEPS = 8;

  /** How often a scope without evictable keys is searched again. */
  private static final long RETRY_MILLIS = 1000;

  /**
   * Writes are delayed when a limit is exceeded by more than {@code limit / SLACK_SHARE} or {@code
   * MAX_SLACK_BYTES}, whichever is less.
   */
  private static final int SLACK_SHARE = 16;

  private static final long MAX_SLACK_BYTES = 4L << 20;

  private static final int NOTHING = -2;

  /** Ranks keys for eviction. */
  interface Ranking {
    int samples();

    int useCount(Key key);
  }

  private final Store store;
  private final Keyspace keyspace;
  private final IntPredicate coordinates;
  private final Supplier<Limits> limits;
  private final Ranking ranking;
  private final MaxMemory.Effects effects;
  private final InstantSource clock;
  private final HybridClock hybridClock;
  private final RandomGenerator random;
  private final AtomicBoolean running = new AtomicBoolean();

  /** Scopes in which the last search found no evictable key. */
  private final Set<Integer> exhausted = ConcurrentHashMap.newKeySet();

  /** Chosen keys in the order of eviction; valid for these limits and some time. */
  private record Choice(
      int scope, @Nullable Limits by, long untilMillis, Deque<Candidate> candidates) {}

  private volatile int heldBack = NOTHING;
  private volatile boolean hasUncommitted;

  // Used only by the thread of the present step.
  private @Nullable Search search;
  private Choice choice = new Choice(Limits.ALL_DATABASES, null, 0, new ArrayDeque<>());
  private long retryAtMillis;
  private int fruitless;

  /**
   * @param keyspace deletes keys
   * @param coordinates whether this node coordinates a slot
   * @param random used on one thread at a time
   */
  Evictor(
      Store store,
      Keyspace keyspace,
      IntPredicate coordinates,
      Supplier<Limits> limits,
      Ranking ranking,
      MaxMemory.Effects effects,
      InstantSource clock,
      HybridClock hybridClock,
      RandomGenerator random) {
    this.store = store;
    this.keyspace = keyspace;
    this.coordinates = coordinates;
    this.limits = limits;
    this.ranking = ranking;
    this.effects = effects;
    this.clock = clock;
    this.hybridClock = hybridClock;
    this.random = random;
  }

  /** Starts to evict, unless that is in progress or not necessary. */
  void wake() {
    if (running.compareAndSet(false, true)) {
      fruitless = 0;
      next();
    }
  }

  /** Whether a scope has no evictable key, as far as is known. */
  boolean isExhausted(int scope) {
    return exhausted.contains(scope);
  }

  /** Forgets that a scope has no evictable key. */
  void forgetExhausted(int scope) {
    exhausted.remove(scope);
  }

  /** Forgets which scopes have no evictable keys. */
  void forgetExhausted() {
    exhausted.clear();
  }

  /** Whether writes to a database must wait for evictions. */
  boolean holdsBack(int database) {
    int held = heldBack;
    return held != NOTHING && (held == Limits.ALL_DATABASES || held == database);
  }

  private void next() {
    guarded(() -> {
      Limits now = limits.get();
      int scope = exceeded(now);
      if (scope == NOTHING || fruitless > MAX_FRUITLESS_STEPS) {
        end();
        return;
      }
      long excessBytes = now.excessBytes(store, scope);
      holdBack(scope, excessBytes, now.maxBytes(scope));
      if (choice.scope() == scope
          && choice.by() == now
          && clock.millis() < choice.untilMillis()
          && !choice.candidates().isEmpty()) {
        evict(choice.candidates(), excessBytes);
        return;
      }
      Search current = search;
      if (current == null || current.scope != scope) {
        int slot = Search.randomSlot(coordinates, random);
        current = new Search(scope, ScanChunk.cursorAt(slot, random.nextInt()));
        search = current;
      }
      read(current);
    });
  }

  /** A scope above its limit that may have evictable keys. */
  private int exceeded(Limits now) {
    boolean mayRetry = clock.millis() >= retryAtMillis;
    for (int scope : now.scopes()) {
      if (now.excessBytes(store, scope) > 0
          && now.mayEvictAny(store, scope)
          && (mayRetry || !exhausted.contains(scope))) {
        return scope;
      }
    }
    return NOTHING;
  }

  /** Delays writes if they are faster than eviction. */
  private void holdBack(int scope, long excessBytes, long maxBytes) {
    long slack = Math.min(maxBytes / SLACK_SHARE, MAX_SLACK_BYTES);
    if (excessBytes > slack && !exhausted.contains(scope)) {
      if (heldBack == NOTHING) {
        effects.holdsBack(true);
      }
      heldBack = scope;
    } else if (excessBytes <= slack / 2) {
      release();
    }
  }

  private void release() {
    if (heldBack != NOTHING) {
      heldBack = NOTHING;
      effects.holdsBack(false);
    }
  }

  private void read(Search current) {
    // each step waits for the replicas, so it takes more keys while writes wait for it
    int chosen = heldBack == NOTHING ? CHOSEN_OF_CHUNK : CHOSEN_IN_A_HURRY;
    int rows = current.isAtBeginning() ? chosen * ranking.samples() : LONG_CHUNK;
    Completion<ScanChunk> done =
        Completions.of(
            chunk -> guarded(() -> passed(current, chunk)),
            cause -> {
              LOG.debug("no keys to evict could be read", cause);
              end();
            });
    if (current.scope == Limits.ALL_DATABASES) {
      store.scanSlots(0, Slots.COUNT - 1, current.cursor(), rows, done);
    } else {
      store.scan(current.scope, current.cursor(), rows, done);
    }
  }

  private void passed(Search current, ScanChunk chunk) {
    Limits now = limits.get();
    long nowMillis = clock.millis();
    for (ScanChunk.Row row : chunk.rows()) {
      if (row.key().isHidden() || row.entry().hasIntent()) {
        continue;
      }
      EvictionPolicy policy = now.policyOf(row.key());
      Entry entry = row.entry();
      if (entry.isLive(nowMillis)
          && !entry.isUnreadable()
          && policy.mayEvict(entry)
          && coordinates.test(row.key().slot())) {
        current.add(candidate(row.key(), entry, policy.order()));
      }
    }
    current.passed(chunk.nextCursor());
    if (current.size() >= 2 * ranking.samples() || (current.isOver() && current.size() > 0)) {
      exhausted.remove(current.scope);
      search = null;
      Deque<Candidate> chosen = new ArrayDeque<>(current.chosen(ranking.samples()));
      choice = new Choice(current.scope, now, nowMillis + CHOICE_MILLIS, chosen);
      evict(chosen, now.excessBytes(store, current.scope));
    } else if (current.isOver()) {
      exhausted.add(current.scope);
      retryAtMillis = nowMillis + RETRY_MILLIS;
      search = current.continued();
      next();
    } else {
      read(current);
    }
  }

  private Candidate candidate(Key key, Entry entry, EvictionPolicy.Order order) {
    long rank =
        switch (order) {
          case IDLE_TIME -> idleMillis(key, entry);
          case MODIFICATION -> -entry.latestHybridTime();
          case FREQUENCY -> -ranking.useCount(key);
          case EXPIRY -> -entry.expireAtMillis();
          case RANDOM -> random.nextLong();
        };
    long bytes = key.bytes().length + entry.elements().weightBytes();
    return new Candidate(
        key, entry.version().changes(), entry.latestHybridTime(), bytes, order, rank);
  }

  private long idleMillis(Key key, Entry entry) {
    long idle = store.idleMillis(key);
    return idle >= 0 ? idle : hybridClock.now().millisSince(entry.latestHybridTime());
  }

  private void evict(Deque<Candidate> chosen, long excessBytes) {
    AtomicInteger left = new AtomicInteger(1);
    AtomicInteger evicted = new AtomicInteger();
    Runnable oneDone =
        () -> {
          if (left.decrementAndGet() == 0) {
            guarded(() -> evicted(evicted.get()));
          }
        };
    long freed = 0;
    while (freed < excessBytes && !chosen.isEmpty()) {
      Candidate candidate = chosen.removeFirst();
      freed += candidate.bytes();
      left.incrementAndGet();
      keyspace.updateUnderLease(
          candidate.key(),
          deletion(candidate),
          Completions.of(
              deleted -> {
                if (deleted) {
                  evicted.incrementAndGet();
                  effects.evicted();
                }
                oneDone.run();
              },
              cause -> {
                LOG.debug("a key could not be evicted", cause);
                oneDone.run();
              }));
    }
    oneDone.run();
  }

  private void evicted(int keys) {
    fruitless = keys > 0 ? 0 : fruitless + 1;
    hasUncommitted = true;
    next();
  }

  /**
   * Commits deletions if no other write has done so; called regularly. After a crash, a key that
   * was just evicted may exist again.
   */
  void commit() {
    if (hasUncommitted) {
      hasUncommitted = false;
      var _ = store.commit(_ -> {});
    }
  }

  /** Deletes a key, unless it was written since it was chosen. */
  private static Update<Boolean> deletion(Candidate candidate) {
    return Update.ofVersion((current, _) ->
        current != null && candidate.isVersionOf(current)
            ? new Change<>(true, new Change.Delete(true)).as(KeyEvent.EVICTED)
            : Change.keep(false));
  }

  private void end() {
    release();
    running.set(false);
  }

  /** An exception in a step ends the run; the next write starts another one. */
  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("eviction failed", e);
      end();
    }
  }
}
