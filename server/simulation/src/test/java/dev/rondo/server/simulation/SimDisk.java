package dev.rondo.server.simulation;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.simulation.SimBodyFiles;
import dev.rondo.cluster.simulation.SimLog;
import dev.rondo.cluster.simulation.SimTable;
import dev.rondo.server.keyspace.expiry.ExpiredKeys;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.Machine;
import dev.rondo.storage.engine.StoreLimits;
import dev.rondo.storage.engine.StoreResources;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.writebehind.TableLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A machine's disk, with the log and the table of a store. The log is forced once a second, as with
 * {@code appendfsync everysec}; the files of the ring at once.
 *
 * <p>The seed decides how little memory the machine's store has: so little that a few rows make a
 * generation, are evicted and come back from the table, and that a few elements make a tree.
 */
final class SimDisk {
  private static final long[] CHANGED_BYTES = {4 << 10, 16 << 10, 64 << 10};

  /** Memory comes in slabs of 16 KB, one for each size of rows. */
  private static final long[] CACHE_BYTES = {0, 0, 96 << 10, 256 << 10};

  private static final long BODY_FILE_BYTES = 1 << 10;
  private static final int MIN_SAMPLES = 2;
  private static final Duration DICTIONARY_LIFETIME = Duration.ofSeconds(2);
  private static final int[] TREE_ELEMENTS = {4, 4, 8, TreeElements.MIN_ELEMENTS};
  private static final byte[] GARBAGE = {-1};

  private final long actor;
  private final RandomGenerator random;
  private final BooleanSupplier needsDisk;
  private final StoreSettings settings;
  private final StoreLimits limits;

  /** The keys of rows and hints that changed, by the position of the log's next frame then. */
  private final NavigableMap<Long, Set<Key>> unforced = new TreeMap<>();

  private final Set<Key> damaged = new HashSet<>();
  private int boots;
  private boolean hasLostWitness;
  private SimTable table;
  private SimLog log = new SimLog();
  private SimBodyFiles bodies = new SimBodyFiles();

  /** A store on a copy of the disk, as it was when the log ended at {@link #copiedAt}. */
  private @Nullable StoreProbe copy;

  private long copiedAt;

  /** The ring. */
  StateFile ring = new KeptInMemory();

  /** What was taken by a plan. */
  StateFile taken = new KeptInMemory();

  /** The rollbackCounters that were exchanged with other members. */
  StateFile rollbackCounters = new KeptInMemory();

  /** The upper bound of hybrid time. */
  StateFile clock = new KeptInMemory();

  /** What is to be handed over to another cluster. */
  StateFile merge = new KeptInMemory();

  /** Whether a flush may be unfinished. */
  StateFile flush = new KeptInMemory();

  /** The former rings of retained flushes. */
  StateFile flushRings = new KeptInMemory();

  /** The file REGIONS. */
  StateFile regions = new KeptInMemory();

  /** Users, functions and shared settings. */
  MemoryDisk metadata = new MemoryDisk();

  /** Passes on what the sweeper of the running process finds. */
  final ExpiredKeys expiredKeys = new ExpiredKeys();

  /** Whether the free space is below the limit. */
  boolean isFull;

  /** What is to be dropped yet. */
  StateFile leftovers = new KeptInMemory();

  /**
   * @param slowPercent how many of a hundred look-ups in the table wait for the disk
   */
  SimDisk(long actor, RandomGenerator random, int slowPercent) {
    this.actor = actor;
    this.random = random;
    this.needsDisk = () -> random.nextInt(100) < slowPercent;
    this.table = new SimTable(needsDisk);
    long cacheBytes = CACHE_BYTES[random.nextInt(CACHE_BYTES.length)];
    this.settings =
        new StoreSettings(Path.of(""), 1, StoreSettings.Fsync.EVERYSEC, cacheBytes, 1, 0, 1);
    this.limits =
        new StoreLimits(
            new TableLimits(CHANGED_BYTES[random.nextInt(CHANGED_BYTES.length)]),
            BODY_FILE_BYTES,
            TREE_ELEMENTS[random.nextInt(TREE_ELEMENTS.length)],
            MIN_SAMPLES);
  }

  /** Opens the store of a process that starts now. */
  DiskStore open(InstantSource clock, SimThreads threads) {
    DiskStore store = open(table, log, bodies, random.nextLong(), expiredKeys, clock, threads);
    if (actor % 2 != 0) { // so replicas with and without compression meet
      store.compression().enable(DICTIONARY_LIFETIME);
    }
    hasLostWitness = false;
    return store;
  }

  /** It has no witness. Unless it needs one, only the rollbackCounters expose an old copy. */
  private record SimMachine(String bootId, boolean needsWitness) implements Machine {}

  /** The next process starts in a new container on the same machine. */
  void loseWitness() {
    hasLostWitness = true;
  }

  private DiskStore open(
      SimTable itsTable,
      SimLog itsLog,
      SimBodyFiles itsBodies,
      long seed,
      ExpiryRules.ExpiryListener expired,
      InstantSource clock,
      SimThreads threads) {
    DiskGuard guard =
        new DiskGuard(1, () -> isFull ? 0 : Long.MAX_VALUE, new DiskReserve(Path.of(""), 0));
    DiskStore store =
        DiskStore.open(
            settings,
            new StoreResources(
                actor,
                seed,
                clock,
                itsTable,
                format -> format,
                itsLog,
                itsBodies,
                guard,
                (_, _) -> {},
                threads,
                limits,
                new SimMachine("boot " + boots, hasLostWitness)),
            new ExpiryRules((_, _) -> false, expired),
            sink -> sink);
    store.pauseExpiry(true);
    threads.afterTask(() -> check(store, guard));
    return store;
  }

  /** The store only logs what goes wrong on its own threads. */
  private void check(DiskStore store, DiskGuard guard) {
    if (!store.statistics().writable() && !guard.isFull()) {
      throw new AssertionError("the log or the table cannot be written; the output says why");
    }
    if (!damaged.containsAll(store.unreadable())) {
      throw new AssertionError("unreadable without damage: " + store.unreadable());
    }
  }

  /** What a process would find if the running one were killed now. */
  StoreProbe committed() {
    if (copy == null || copiedAt != log.end()) {
      SimThreads idle = new SimThreads((_, _) -> () -> {}, () -> 0, new SplittableRandom(0));
      InstantSource epoch = InstantSource.fixed(Instant.EPOCH);
      DiskStore store =
          open(
              table.afterCrash(0, () -> false),
              log.copy(),
              bodies.copy(),
              0,
              (_, _) -> {},
              epoch,
              idle);
      copy = new StoreProbe(store, idle);
      copiedAt = log.end();
    }
    return copy;
  }

  /** The next frame of the log has a row or a hint of a key. */
  void willGet(Key key) {
    unforced.headMap(log.forcedUpTo()).clear();
    unforced.computeIfAbsent(log.end(), _ -> new HashSet<>()).add(key);
  }

  /** Whether the table has rows of a family. */
  boolean has(Family family) {
    return table.walk(
        family,
        rows -> {
          rows.seekToFirst();
          return rows.isValid();
        });
  }

  /** Whether the body log has files, and its first one was deleted. */
  boolean hasCollectedBodies() {
    return !bodies.list().isEmpty() && !bodies.list().containsKey(1L);
  }

  /** Whether it has dictionaries, and its first one was deleted. */
  boolean hasCollectedDictionaries() {
    Set<Integer> ids = bodies.dictionaryIds();
    return !ids.isEmpty() && !ids.contains(1);
  }

  /** The process has ended. Answers the keys of which something is lost. */
  Set<Key> loseProcess() {
    table = table.afterCrash(random.nextInt(table.unflushedBatches() + 1), needsDisk);
    return takeLost();
  }

  /** The machine has lost its power, too. Answers the keys of which something more is lost. */
  Set<Key> losePower() {
    boots++;
    log.losePower();
    bodies.losePower();
    return takeLost();
  }

  private Set<Key> takeLost() {
    Set<Key> keys = new HashSet<>();
    unforced.tailMap(log.end()).values().forEach(keys::addAll);
    unforced.tailMap(log.end()).clear();
    copy = null;
    return keys;
  }

  /** Overwrites a row of the table; its database must never have been flushed. */
  void damage(Key key) {
    damaged.add(key);
    table.put(Family.ROWS, RowKey.encode(key), GARBAGE);
    table.flush();
    copy = null;
  }

  /** Takes a snapshot. The result puts it back, which needs that the node does not run. */
  Runnable snapshot() {
    SimTable itsTable = table.afterCrash(0, needsDisk);
    SimLog itsLog = log.copy();
    SimBodyFiles itsBodies = bodies.copy();
    StateFile itsRing = copyOf(ring);
    StateFile itsTaken = copyOf(taken);
    StateFile itsLeftovers = copyOf(leftovers);
    StateFile itsCounters = copyOf(rollbackCounters);
    StateFile itsClock = copyOf(clock);
    StateFile itsFlush = copyOf(flush);
    StateFile itsRegions = copyOf(regions);
    return () -> {
      wipe();
      table = itsTable.afterCrash(0, needsDisk);
      log = itsLog.copy();
      bodies = itsBodies.copy();
      bodies.list().keySet().forEach(bodies::force);
      ring = copyOf(itsRing);
      taken = copyOf(itsTaken);
      leftovers = copyOf(itsLeftovers);
      rollbackCounters = copyOf(itsCounters);
      clock = copyOf(itsClock);
      flush = copyOf(itsFlush);
      regions = copyOf(itsRegions);
    };
  }

  private static StateFile copyOf(StateFile file) {
    StateFile copy = new KeptInMemory();
    byte[] bytes = file.load();
    if (bytes != null) {
      copy.save(bytes);
    }
    return copy;
  }

  /** The disk was exchanged for an empty one. */
  void wipe() {
    table = new SimTable(needsDisk);
    log = new SimLog();
    bodies = new SimBodyFiles();
    unforced.clear();
    damaged.clear();
    copy = null;
    ring = new KeptInMemory();
    taken = new KeptInMemory();
    flush = new KeptInMemory();
    clock = new KeptInMemory();
    rollbackCounters = new KeptInMemory();
    flushRings = new KeptInMemory();
    regions = new KeptInMemory();
    metadata = new MemoryDisk();
    merge = new KeptInMemory();
    leftovers = new KeptInMemory();
  }
}
