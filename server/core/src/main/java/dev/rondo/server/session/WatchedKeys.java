package dev.rondo.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys a client watches, each with the state it had then. Keys can be added; none is ever
 * removed. Thread-safe.
 *
 * <p>A key counts as touched when its state differs. In a cluster, a key that was created and
 * deleted meanwhile has a newer tombstone. A single node keeps no tombstones, so its {@link
 * WatchTable} reports such keys.
 */
public final class WatchedKeys {
  /** Nothing watched. */
  public static final WatchedKeys NONE = new WatchedKeys(Map.of());

  /** What a key was when it was watched. */
  public sealed interface State {
    /** The state of a key in a transaction. */
    static State of(Key key, Transaction.View view) {
      Entry entry = view.peek(key);
      return entry != null
          ? Version.of(entry)
          : new Absence(Entry.versionOf(view.stored(key)).changes(), view.hybridTime());
    }
  }

  /**
   * A version of a key that exists. The clock alone would not do: a key that was deleted and made
   * again may start a new clock.
   *
   * @param elementsTime the latest hybrid time among the elements
   * @param expiryTime when the expiry was last set or removed, in hybrid time
   */
  public record Version(VectorClock clock, long elementsTime, long expiryTime) implements State {
    public static Version of(Entry entry) {
      return new Version(
          entry.version().changes(), entry.elements().latestHybridTime(), entry.expiryHybridTime());
    }
  }

  /**
   * A key that does not exist.
   *
   * @param changes the writes that its tombstone has seen; empty if there is none
   * @param since the hybrid time of the WATCH
   */
  public record Absence(VectorClock changes, long since) implements State {
    /** Of a node of release 0.4.0, which asks only that the key is still absent. */
    @KeptFor(version = 12)
    public static final Absence UNDATED = new Absence(VectorClock.EMPTY, -1);

    private boolean isInterrupted(Key key, Transaction.View view) {
      VectorClock now = Entry.versionOf(view.stored(key)).changes();
      long removedUpTo = view.tombstonesRemovedUpTo(key);
      // a row that a write-back or a write intent has created is dated just after the last flush
      boolean hasChanged = now.latest() > removedUpTo + 1 && !changes.covers(now);
      return !equals(UNDATED) && (hasChanged || removedUpTo > since);
    }
  }

  @GuardedBy("this")
  private final Map<Key, State> states;

  /** The keys that the table has reported as written, which matters for the absent ones. */
  @GuardedBy("this")
  private final Set<Key> written = new HashSet<>(0);

  /** The keys that are in the table. */
  @GuardedBy("this")
  private final Set<Key> listed = new HashSet<>(0);

  @GuardedBy("this")
  private @Nullable WatchTable table;

  @GuardedBy("this")
  private boolean isReleased;

  @GuardedBy("this")
  private boolean isSwapped;

  private WatchedKeys(Map<Key, State> states) {
    this.states = states;
  }

  /** Watches the given keys in the given states. */
  public static WatchedKeys of(Map<Key, ? extends State> states) {
    return new WatchedKeys(new LinkedHashMap<>(states));
  }

  /** Watches more keys. A key that is already watched keeps its first state. */
  public synchronized void add(Map<Key, State> more) {
    more.forEach(states::putIfAbsent);
  }

  /** Lets a table report the writes of a key until {@link #release}; under the lock of the key. */
  public synchronized void listIn(WatchTable watchers, Key key) {
    if (!isReleased && listed.add(key)) {
      table = watchers;
      watchers.add(key, this);
    }
  }

  /** Leaves the table, after the last call of {@link #isTouched}. */
  public void release() {
    if (this == NONE) {
      return; // all transactions would share its lock
    }
    synchronized (this) {
      isReleased = true;
      if (table != null) {
        table.remove(listed, this);
      }
    }
  }

  synchronized void written(Key key) {
    written.add(key);
  }

  /** A key has this entry after SWAPDB. Another swap could restore its state. */
  synchronized void swapped(Key key, @Nullable Entry entry) {
    isSwapped |= states.containsKey(key) && !isSame(key, entry);
  }

  /**
   * The state that a watched key had.
   *
   * @throws IllegalArgumentException when it is not watched
   */
  public synchronized State state(Key key) {
    State state = states.get(key);
    if (state == null) {
      throw new IllegalArgumentException("not watched");
    }
    return state;
  }

  /** The watched keys as release 0.4.0 can read them. */
  public synchronized WatchedKeys undated() {
    Map<Key, State> undated = new LinkedHashMap<>(states);
    undated.replaceAll((_, state) -> state instanceof Absence ? Absence.UNDATED : state);
    return new WatchedKeys(undated);
  }

  public List<Key> keys() {
    if (this == NONE) {
      return List.of(); // all transactions would share its lock
    }
    synchronized (this) {
      return List.copyOf(states.keySet());
    }
  }

  boolean contains(Key key) {
    if (this == NONE) {
      return false; // all clients would share its lock
    }
    synchronized (this) {
      return states.containsKey(key);
    }
  }

  public synchronized int size() {
    return states.size();
  }

  /** Whether a watched key has changed, even if it is as it was. */
  public boolean isTouched(Key key, Transaction.View view) {
    return !isSame(key, view.peek(key))
        || isReported(key)
        || (state(key) instanceof Absence absence && absence.isInterrupted(key, view));
  }

  private boolean isSame(Key key, @Nullable Entry entry) {
    return entry == null ? state(key) instanceof Absence : state(key).equals(Version.of(entry));
  }

  private synchronized boolean isReported(Key key) {
    return isSwapped || (written.contains(key) && state(key) instanceof Absence);
  }
}
