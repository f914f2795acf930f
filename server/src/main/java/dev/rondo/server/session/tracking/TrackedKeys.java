package dev.rondo.server.session.tracking;

import dev.rondo.cluster.replica.PutListener;
import dev.rondo.server.session.OwnChange;
import dev.rondo.server.session.ReadTracker;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.TrackingOptions;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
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

  /** For each key, its readers and the time of their last read. */
  private final Map<Key, Map<Long, Long>> readers = new ConcurrentHashMap<>();

  private final LongAdder items = new LongAdder();

  /** The clients with tracking enabled, and their BCAST prefixes. */
  private final Map<Session, TrackingOptions> clients = new ConcurrentHashMap<>();

  private final Sessions sessions;
  private final Invalidations invalidations;
  private final ForwardedWrites forwardedWrites;
  private final IntSupplier maxKeys;
  private final AtomicBoolean isMakingRoom = new AtomicBoolean();
  private final LongSupplier nanoClock;
  private final long lateNanos;
  private volatile boolean listening;
  private volatile boolean broadcasting;
  private volatile Consumer<Runnable> others = Runnable::run;

  /** For a single node. */
  public TrackedKeys(Sessions sessions, IntSupplier maxKeys) {
    this(sessions, maxKeys, () -> 0, 0);
  }

  /**
   * @param maxKeys how many keys are remembered at most, 0 for no limit
   * @param lateNanos how late a change may be reported after a read has already seen it; such a
   *     reader stays recorded. 0 if changes are reported at once
   */
  public TrackedKeys(
      Sessions sessions, IntSupplier maxKeys, LongSupplier nanoClock, long lateNanos) {
    this.nanoClock = nanoClock;
    this.lateNanos = lateNanos;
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
        readers.clear();
        items.reset();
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
    long now = nanoClock.getAsLong();
    for (byte[] key : keys) {
      Key read = new Key(0, key);
      forwardedWrites.reading(session.id(), read);
      readers.compute(
          read,
          (name, before) -> {
            Map<Long, Long> ids = before == null ? new HashMap<>(2) : before;
            if (ids.put(session.id(), now) == null) {
              items.increment();
            }
            return ids;
          });
    }
    makeRoom();
  }

  /**
   * Drops keys beyond the limit, by sending invalidations for them as Redis does. Call it when the
   * limit has changed.
   */
  public void makeRoom() {
    int most = maxKeys.getAsInt();
    // two threads at once would drop too many
    while (most > 0 && readers.size() > most && isMakingRoom.compareAndSet(false, true)) {
      try {
        Iterator<Key> any = readers.keySet().iterator();
        while (readers.size() > most && any.hasNext()) {
          Key name = any.next();
          notifyReaders(name, takeAll(name), 0);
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
  public void removed(Key key) {}

  @Override
  public void put(Key key, Entry entry) {}

  @Override
  public void swapped() {
    flushed();
  }

  /** Everything was deleted. */
  @Override
  public void flushed() {
    readers.clear();
    items.reset();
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
        List<byte[]> keys = read.computeIfAbsent(id, client -> new ArrayList<>());
        keys.add(name.bytes());
        if (keys.size() == MAX_KEYS_A_MESSAGE) {
          notifyReader(id, keys);
          read.remove(id);
        }
      }
    }
    read.forEach(this::notifyReader);
    clients.forEach(
        (session, options) -> {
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
      changedName(key.inDatabase(0), origin, OwnChange.versionOf(entry));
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

  private void changedName(Key name, long origin, long version) {
    LongPredicate isSpared = id -> forwardedWrites.absorbs(id, name, version);
    notifyReaders(name, take(name, lateNanos, isSpared), origin);
    if (broadcasting) {
      String text = new String(name.bytes(), StandardCharsets.ISO_8859_1);
      clients.forEach(
          (session, options) -> {
            if (options.prefixes().stream().anyMatch(text::startsWith)
                && session.access().account().mayRead(name.bytes())
                && !isSpared.test(session.id())) {
              invalidate(session, options, name, origin);
            }
          });
    }
  }

  private List<Long> takeAll(Key name) {
    return take(name, 0, id -> false);
  }

  /**
   * Returns a key's readers, and removes those whose read is older than a given time. Spared
   * readers are neither returned nor removed.
   */
  private List<Long> take(Key name, long keptNanos, LongPredicate isSpared) {
    List<Long> ids = new ArrayList<>();
    readers.computeIfPresent(
        name,
        (key, times) -> {
          long now = nanoClock.getAsLong();
          int before = times.size();
          times
              .entrySet()
              .removeIf(
                  reader -> {
                    if (isSpared.test(reader.getKey())) {
                      return false;
                    }
                    ids.add(reader.getKey());
                    return keptNanos == 0 || now - reader.getValue() > keptNanos;
                  });
          items.add(times.size() - before);
          return times.isEmpty() ? null : times;
        });
    return ids;
  }

  private void notifyReaders(Key name, List<Long> ids, long origin) {
    for (long id : ids) {
      Session session = sessions.find(id);
      TrackingOptions options = session == null ? null : clients.get(session);
      if (session != null && options != null && !options.broadcast()) {
        invalidate(session, options, name, origin);
      }
    }
  }

  private void invalidate(Session session, TrackingOptions options, Key name, long origin) {
    if (!options.noLoop() || session.id() != origin) {
      invalidations.send(session, options, List.of(name.bytes()));
    }
  }
}
