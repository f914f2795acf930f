package dev.rondo.server.keyspace.eviction;

import static dev.rondo.storage.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.config.EvictionPolicy;
import dev.rondo.server.config.EvictionRule;
import dev.rondo.storage.Completion;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which keys are evicted when a real store exceeds its limit. */
@Timeout(120)
class MaxMemoryTest {
  private static final int DATABASES = 4;
  private static final long CACHE_BYTES = 8 << 20;
  private static final int KEYS = 1_000;
  private static final byte[] VALUE = new byte[1_000];
  private static final long HOUR_MILLIS = 3_600_000;

  private final SettableClock clock = new SettableClock();
  private final CompletableFuture<Boolean> withinLimits = new CompletableFuture<>();
  private IntPredicate coordinates = _ -> true;
  private Limits limits = limits(0, EvictionPolicy.NOEVICTION, List.of(), List.of());
  private DiskStore store;
  private Replica keyspace;
  private MaxMemory maxMemory;

  @BeforeEach
  void open() {
    store = HeapStores.open(CACHE_BYTES, clock, 1);
    keyspace =
        new Replica(store, clock, new HybridClock(clock), Deletions.PURGE, ClockPruning.DEFAULT);
    maxMemory =
        new MaxMemory(
            store,
            keyspace.keyspace(),
            slot -> coordinates.test(slot),
            new MaxMemory.Tuning(() -> 5, () -> 10, () -> 1),
            new MaxMemory.Effects() {
              @Override
              public void evicted() {
                if (!limits.areExceeded(store)) {
                  withinLimits.complete(true);
                }
              }

              @Override
              public void holdsBack(boolean anything) {}
            },
            clock,
            keyspace.hybridClock(),
            new Random(2));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Limits limits(
      long maxBytes,
      EvictionPolicy policy,
      List<EvictionRule> ofDatabases,
      List<EvictionRule> ofPatterns) {
    return new Limits(DATABASES, maxBytes, policy, ofDatabases, ofPatterns);
  }

  private static Key key(int database, String name) {
    return new Key(database, name.getBytes(StandardCharsets.UTF_8));
  }

  private static <T extends @Nullable Object> Completion<T> completing(CompletableFuture<T> into) {
    return new Completion<>() {
      @Override
      public void success(T value) {
        into.complete(value);
      }

      @Override
      public void failure(Throwable cause) {
        into.completeExceptionally(cause);
      }
    };
  }

  private void write(Key key, Update<Boolean> update) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    keyspace.keyspace().update(key, Consistency.ONE, update, completing(done));
    done.join();
  }

  private void set(int database, String name, long expireAtMillis) {
    write(key(database, name), (_, _) -> Change.putString(true, VALUE.clone(), expireAtMillis));
  }

  private void setMany(int database, String prefix) {
    for (int i = 0; i < KEYS; i++) {
      set(database, prefix + i, Entry.NO_EXPIRY);
    }
  }

  private boolean use(int database, String name) {
    CompletableFuture<@Nullable Entry> read = new CompletableFuture<>();
    keyspace.keyspace().read(key(database, name), true, Consistency.ONE, completing(read));
    return read.join() != null;
  }

  /** How many of the keys from one number to another are still there. */
  private long left(int database, String prefix, int from, int to) {
    return IntStream.range(from, to).filter(i -> use(database, prefix + i)).count();
  }

  private long bytes() {
    return limits.bytes(store);
  }

  /** Puts limits in force that are exceeded, and waits until they are not. */
  private void evict(Limits newLimits) throws Exception {
    limits = newLimits;
    assertThat(limits.areExceeded(store)).isTrue();
    maxMemory.enforce(limits);
    assertThat(withinLimits.get(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void evictsLeastRecentlyUsed() throws Exception {
    setMany(0, "k");
    clock.advanceMillis(HOUR_MILLIS);
    // asking also moves the time that the store notes for uses, as its timer would
    assertThat(store.idleMillis(key(0, "k0"))).isEqualTo(HOUR_MILLIS);
    assertThat(left(0, "k", 0, KEYS / 2)).isEqualTo(KEYS / 2);
    evict(limits(bytes() * 7 / 10, EvictionPolicy.ALLKEYS_LRU, List.of(), List.of()));

    assertThat(left(0, "k", 0, KEYS / 2)).isGreaterThan(KEYS * 45 / 100);
    assertThat(left(0, "k", KEYS / 2, KEYS)).isBetween(KEYS / 10L, KEYS * 25L / 100);
  }

  @Test
  void keysOnDiskAreNotTakenForRecentWhileHybridTimeLeads() throws Exception {
    keyspace.hybridClock().follow(InstantSource.offset(clock, Duration.ofHours(2)));
    setMany(0, "cold");
    IntStream.range(0, KEYS).forEach(i -> store.unload(key(0, "cold" + i)));
    clock.advanceMillis(HOUR_MILLIS);
    assertThat(store.idleMillis(key(0, "cold0"))).isNegative();
    setMany(0, "hot");
    var _ = store.idleMillis(key(0, "hot0")); // moves the time that the store notes for uses
    assertThat(left(0, "hot", 0, KEYS)).isEqualTo(KEYS);

    evict(limits(bytes() * 7 / 10, EvictionPolicy.ALLKEYS_LRU, List.of(), List.of()));

    assertThat(left(0, "hot", 0, KEYS)).isGreaterThan(KEYS * 9 / 10);
  }

  @Test
  void evictsLeastRecentlyModifiedWhateverWasRead() throws Exception {
    setMany(0, "old");
    clock.advanceMillis(HOUR_MILLIS);
    setMany(0, "new");
    clock.advanceMillis(HOUR_MILLIS);
    IntStream.range(0, KEYS).forEach(i -> store.setIdleMillis(key(0, "old" + i), 0));
    evict(limits(bytes() * 8 / 10, EvictionPolicy.ALLKEYS_LRM, List.of(), List.of()));

    assertThat(left(0, "new", 0, KEYS)).isGreaterThan(KEYS * 9 / 10);
  }

  /** Searches that begin in other nodes' slots would all sample the first of this node's keys. */
  @Test
  void searchesBeginInTheNodesOwnSlots() {
    Random random = new Random(1);
    assertThat(
            IntStream.range(0, 200).map(_ -> Search.randomSlot(slot -> slot < 4000, random) / 1000))
        .containsOnly(0, 1, 2, 3);
    assertThat(Search.randomSlot(_ -> false, random)).isNotNegative();
  }

  @Test
  void evictsLeastFrequentlyUsed() throws Exception {
    limits = limits(0, EvictionPolicy.ALLKEYS_LFU, List.of(), List.of());
    maxMemory.enforce(limits);
    setMany(0, "k");
    for (int i = 0; i < KEYS / 2; i++) {
      for (int use = 0; use < 20; use++) {
        maxMemory.used(key(0, "k" + i));
      }
    }
    assertThat(maxMemory.frequency(key(0, "k1"))).isPositive();

    evict(limits(bytes() * 7 / 10, EvictionPolicy.ALLKEYS_LFU, List.of(), List.of()));

    assertThat(left(0, "k", 0, KEYS / 2)).isGreaterThan(KEYS * 45 / 100);
  }

  @Test
  void evictsWhatExpiresFirstAndNothingElse() throws Exception {
    setMany(0, "stays");
    for (int i = 0; i < KEYS; i++) {
      set(0, "k" + i, clock.millis() + (i + 1) * HOUR_MILLIS);
    }

    evict(limits(bytes() * 8 / 10, EvictionPolicy.VOLATILE_TTL, List.of(), List.of()));

    assertThat(left(0, "stays", 0, KEYS)).isEqualTo(KEYS);
    assertThat(left(0, "k", KEYS * 7 / 10, KEYS)).isGreaterThan(KEYS * 28 / 100);
  }

  @Test
  void evictsOnlyKeysOfEvictablePatterns() throws Exception {
    setMany(0, "sess:");
    setMany(1, "cache:");

    evict(
        limits(
            bytes() * 6 / 10,
            EvictionPolicy.NOEVICTION,
            List.of(),
            List.of(new EvictionRule("cache:*", 0, EvictionPolicy.ALLKEYS_RANDOM))));

    assertThat(left(0, "sess:", 0, KEYS)).isEqualTo(KEYS);
    assertThat(left(1, "cache:", 0, KEYS)).isBetween(KEYS / 10L, KEYS * 3L / 10);
  }

  @Test
  void keepsADatabaseWithinALimitOfItsOwn() throws Exception {
    setMany(0, "k");
    setMany(1, "k");

    evict(
        limits(
            0,
            EvictionPolicy.NOEVICTION,
            List.of(new EvictionRule("1", bytes() / 4, EvictionPolicy.ALLKEYS_LRU)),
            List.of()));

    assertThat(left(0, "k", 0, KEYS)).isEqualTo(KEYS);
    assertThat(left(1, "k", 0, KEYS)).isBetween(KEYS * 4L / 10, KEYS / 2L);
    assertThat(maxMemory.refuses(0)).isFalse();
  }

  @Test
  void evictsOnlyKeysThatThisNodeCoordinates() throws Exception {
    setMany(0, "k");
    coordinates = slot -> slot % 2 == 0;

    evict(limits(bytes() * 8 / 10, EvictionPolicy.ALLKEYS_RANDOM, List.of(), List.of()));

    assertThat(IntStream.range(0, KEYS).filter(i -> key(0, "k" + i).slot() % 2 != 0))
        .allMatch(i -> use(0, "k" + i));
  }

  @Test
  void refusesAtOnceWhatNoPolicyMakesRoomFor() {
    setMany(0, "k");
    for (EvictionPolicy policy : List.of(EvictionPolicy.NOEVICTION, EvictionPolicy.VOLATILE_LRU)) {
      limits = limits(bytes() - 1, policy, List.of(), List.of());
      maxMemory.enforce(limits);
      assertThat(maxMemory.refuses(0)).as("%s", policy).isTrue();
    }

    write(key(0, "k0"), (_, _) -> Change.delete(true));

    assertThat(maxMemory.refuses(0)).isFalse();
  }

  @Test
  void refusesWhenASearchFoundNothing() {
    setMany(0, "sess:");
    limits =
        limits(
            bytes() / 2,
            EvictionPolicy.NOEVICTION,
            List.of(),
            List.of(new EvictionRule("cache:*", 0, EvictionPolicy.ALLKEYS_LRU)));
    maxMemory.enforce(limits);

    await().until(() -> maxMemory.refuses(0));
    assertThat(left(0, "sess:", 0, KEYS)).isEqualTo(KEYS);
    maxMemory.tick();
    clock.advanceMillis(5);
    assertThat(maxMemory.exceededNowMillis()).isEqualTo(5);
  }
}
