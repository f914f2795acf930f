package dev.rondo.server.session.tracking;

import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.server.session.OwnChange;
import dev.rondo.server.session.ReadTracker;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.TrackingOptions;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridInstant;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records which clients of this node must be notified when a key changes. Keys are tracked by name,
 * regardless of their database (Redis documentation, "Client-side caching").
 *
 * <p>A key is recorded before it is read, so every change is either seen by the read or causes an
 * invalidation. A change removes the record, and the next read adds it again. Clients are recorded
 * by id, so a disconnected client stays until its key is removed. Thread-safe.
 */
public final class TrackedKeys implements PutListener, ReadTracker {
  private static final int MAX_KEYS_A_MESSAGE = 1000;

  /** A key with the map of its readers, and each reader in it. */
  private static final long KEY_BYTES = 176;

  private static final long READER_BYTES = 88;

  /** Keys are dropped beyond this fraction (1/n) of the account, so that other state has room. */
  private static final int SHARE_OF_ACCOUNT = 4;

  /** For each key, its readers and the hybrid time of their last read. */
  private final Map<Key, Map<Long, Long>> readers = new ConcurrentHashMap<>();

  private final LongAdder items = new LongAdder();
  private final AtomicLong bytes = new AtomicLong();

  /** The clients with tracking enabled, and their BCAST prefixes. */
  private final Map<Session, TrackingOptions> clients = new ConcurrentHashMap<>();

  private final Sessions sessions;
  private final Invalidations invalidations;
  private final ForwardedWrites forwardedWrites;
  private final IntSupplier maxKeys;
  private final AtomicBoolean isMakingRoom = new AtomicBoolean();
  private final LongSupplier hybridClock;

  /** Where {@link #makeRoom} continues. Starting again would search an ever longer empty part. */
  private Iterator<Key> toDrop = Collections.emptyIterator();

  private volatile boolean listening;
  private volatile boolean broadcasting;
  private volatile Consumer<Runnable> others = Runnable::run;

  /**
   * @param maxKeys how many keys are remembered at most, 0 for no limit
   * @param hybridClock the present hybrid time; always 0 if changes are reported at once
   * @param lateNanos how long after its reply a forwarded write may be reported
   */
  public TrackedKeys(
      Sessions sessions,
      IntSupplier maxKeys,
      LongSupplier hybridClock,
      LongSupplier nanoClock,
      long lateNanos) {
    this.hybridClock = hybridClock;
    this.sessions = sessions;
    this.invalidations = new Invalidations(sessions);
    this.maxKeys = maxKeys;
    this.forwardedWrites = new ForwardedWrites(nanoClock, lateNanos);
  }

  // The tracked clients.

  /**
   * CLIENT TRACKING ON; on the client's event loop.
   *
   * @param done runs, on any thread, when no change can be missed any more
   */
  public void enable(Session session, TrackingOptions options, Runnable done) {
    synchronized (this) {
      clients.put(session, options);
      listening = true;
      broadcasting |= options.broadcast();
      session.caching().tracking(options, this);
    }
    others.accept(done);
  }

  /** Sets the callback that notifies other nodes whenever a local client enables tracking. */
  public void others(Consumer<Runnable> notifyOthers) {
    others = notifyOthers;
  }

  /** CLIENT TRACKING OFF, RESET, or the client has gone; no effect when it is off. */
  public synchronized void disable(Session session) {
    session.caching().noTracking();
    if (clients.remove(session) != null) {
      broadcasting = clients.values().stream().anyMatch(TrackingOptions::broadcast);
      listening = !clients.isEmpty();
      if (!listening) {
        clear();
      }
    }
  }

  /** How many clients are tracked. */
  public int clients() {
    return clients.size();
  }

  /** How many keys are remembered. */
  public int keys() {
    return readers.size();
  }

  /** The number of tracked (key, client) pairs. */
  public long items() {
    return items.sum();
  }

  /** How many different prefixes clients of BCAST gave. */
  public int prefixes() {
    Set<String> prefixes = new HashSet<>();
    clients.values().forEach(options -> prefixes.addAll(options.prefixes()));
    return prefixes.size();
  }

  // Reads.

  @Override
  public void reading(Session session, List<byte[]> keys) {
    long now = hybridClock.getAsLong();
    for (byte[] key : keys) {
      Key read = new Key(0, key);
      forwardedWrites.reading(session.id(), read);
      readers.compute(
          read,
          (_, before) -> {
            Map<Long, Long> ids = before == null ? new HashMap<>(2) : before;
            if (ids.put(session.id(), now) == null) {
              count(1, READER_BYTES + (before == null ? KEY_BYTES + key.length : 0));
            }
            return ids;
          });
    }
    makeRoom();
  }

  private void count(int moreItems, long moreBytes) {
    items.add(moreItems);
    bytes.addAndGet(moreBytes);
    sessions.memory().add(moreBytes, true);
  }

  private void clear() {
    readers.keySet().forEach(name -> removeReaders(name, (_, _) -> true));
  }

  private boolean isOverfull() {
    int most = maxKeys.getAsInt();
    return (most > 0 && readers.size() > most)
        || bytes.get() > sessions.memory().maxBytes() / SHARE_OF_ACCOUNT;
  }

  /**
   * Drops keys beyond the limits, by sending invalidations for them as Redis does. Call it when the
   * limit has changed.
   */
  public void makeRoom() {
    // two threads at once would drop too many
    while (isOverfull() && isMakingRoom.compareAndSet(false, true)) {
      try {
        toDrop = toDrop.hasNext() ? toDrop : readers.keySet().iterator();
        while (isOverfull() && toDrop.hasNext()) {
          Key name = toDrop.next();
          removeReaders(
              name,
              (id, _) -> {
                invalidateRead(id, name, 0);
                return true;
              });
        }
      } finally {
        isMakingRoom.set(false);
      }
    }
  }

  // Changes.

  @Override
  public boolean isListening() {
    return listening;
  }

  @Override
  public void swapped() {
    flushed();
  }

  /** Everything was deleted. */
  @Override
  public void flushed() {
    clear();
    clients.forEach((session, options) -> invalidations.send(session, options, null));
  }

  /**
   * Invalidates all tracked keys, because changes may have been missed. Keys are sent individually,
   * since not every client understands the flush message.
   */
  public void forgetAll() {
    Map<Long, List<byte[]>> read = new HashMap<>();
    for (Key name : readers.keySet()) {
      for (long id : takeAll(name)) {
        List<byte[]> keys = read.computeIfAbsent(id, _ -> new ArrayList<>());
        keys.add(name.bytes());
        if (keys.size() == MAX_KEYS_A_MESSAGE) {
          notifyReader(id, keys);
          read.remove(id);
        }
      }
    }
    read.forEach(this::notifyReader);
    clients.forEach((session, options) -> {
      if (options.broadcast()) {
        invalidations.send(session, options, null);
      }
    });
  }

  private void notifyReader(long id, List<byte[]> keys) {
    Session session = sessions.find(id);
    TrackingOptions options = session == null ? null : clients.get(session);
    if (session != null && options != null && !options.broadcast()) {
      invalidations.send(session, options, List.copyOf(keys));
    }
  }

  @Override
  public void changed(Key key, long origin) {
    changed(key, origin, null);
  }

  @Override
  public void changed(Key key, long origin, @Nullable Entry entry) {
    if (listening) {
      changedName(key.inDatabase(0), origin, entry);
    }
  }

  @Override
  public Consumer<List<OwnChange>> writingElsewhere(Session session, List<Key> keys) {
    List<Key> names = keys.stream().map(key -> key.inDatabase(0)).distinct().toList();
    names.forEach(name -> forwardedWrites.begin(session.id(), name));
    return changes -> {
      Map<Key, List<Long>> versions =
          changes.stream()
              .collect(
                  Collectors.groupingBy(
                      OwnChange::name,
                      Collectors.mapping(OwnChange::version, Collectors.toList())));
      for (Key name : names) {
        boolean byOthers =
            forwardedWrites.end(session.id(), name, versions.getOrDefault(name, List.of()));
        TrackingOptions options = clients.get(session);
        if (byOthers && options != null) {
          invalidations.send(session, options, List.of(name.bytes()));
        }
      }
    };
  }

  private void changedName(Key name, long origin, @Nullable Entry entry) {
    long version = OwnChange.versionOf(entry);
    LongPredicate isSpared = id -> forwardedWrites.absorbs(id, name, version);
    // under the key's lock, so that a concurrent write finds the reader or its unsent invalidation
    removeReaders(
        name,
        (id, readTime) -> {
          if (isSpared.test(id)) {
            return false;
          }
          invalidateRead(id, name, origin);
          return !isBeforeRead(entry, readTime);
        });
    if (broadcasting) {
      String text = new String(name.bytes(), StandardCharsets.ISO_8859_1);
      clients.forEach((session, options) -> {
        if (options.prefixes().stream().anyMatch(text::startsWith)
            && session.access().account().mayRead(name.bytes())
            && !isSpared.test(session.id())) {
          invalidate(session, options, name, origin);
        }
      });
    }
  }

  /**
   * Whether a change was made before a read, and has only reached this node after it. Redis never
   * sends such an invalidation. It follows the read's reply so closely that a client such as
   * Lettuce may store the value afterwards, so that client needs the next one, too.
   */
  private static boolean isBeforeRead(@Nullable Entry entry, long readTime) {
    return entry != null
        && HybridInstant.of(readTime).millisSince(entry.version().lastChange()) > 0;
  }

  private List<Long> takeAll(Key name) {
    List<Long> ids = new ArrayList<>();
    removeReaders(name, (id, _) -> ids.add(id));
    return ids;
  }

  /** Removes the readers of a key that are chosen by their id and the time of their read. */
  private void removeReaders(Key name, BiPredicate<Long, Long> isChosen) {
    readers.computeIfPresent(
        name,
        (_, times) -> {
          int before = times.size();
          times.entrySet().removeIf(reader -> isChosen.test(reader.getKey(), reader.getValue()));
          int more = times.size() - before;
          count(
              more, more * READER_BYTES - (times.isEmpty() ? KEY_BYTES + name.bytes().length : 0));
          return times.isEmpty() ? null : times;
        });
  }

  private void invalidateRead(long id, Key name, long origin) {
    Session session = sessions.find(id);
    TrackingOptions options = session == null ? null : clients.get(session);
    if (session != null && options != null && !options.broadcast()) {
      invalidate(session, options, name, origin);
    }
  }

  private void invalidate(Session session, TrackingOptions options, Key name, long origin) {
    if (!options.noLoop() || session.id() != origin) {
      invalidations.send(session, options, List.of(name.bytes()));
    }
  }
}
