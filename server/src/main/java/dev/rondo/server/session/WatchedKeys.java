package dev.rondo.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys a client watches, each with the version it had then. Keys can be added; none is ever
 * removed. Thread-safe.
 *
 * <p>A key counts as touched when its version differs. The clock alone would not do: a key that was
 * deleted and made again starts a new clock, so the hybrid times belong to the version.
 */
public final class WatchedKeys {
  /** Nothing watched. */
  public static final WatchedKeys NONE = new WatchedKeys(Map.of());

  /**
   * What identifies a version of a key; the version of an absent key is null.
   *
   * @param elementsTime the latest hybrid time among the elements
   * @param expiryTime when the expiry was last set or removed, in hybrid time
   */
  public record Version(VectorClock clock, long elementsTime, long expiryTime) {
    /** The version of an entry. */
    public static @Nullable Version of(@Nullable Entry entry) {
      return entry == null
          ? null
          : new Version(
              entry.version().changes(),
              entry.elements().latestHybridTime(),
              entry.expiryHybridTime());
    }
  }

  @GuardedBy("this")
  private final Map<Key, @Nullable Version> versions;

  private WatchedKeys(Map<Key, @Nullable Version> versions) {
    this.versions = versions;
  }

  /** Watches the given keys at the given versions; null stands for an absent key. */
  public static WatchedKeys of(Map<Key, @Nullable Version> versions) {
    return new WatchedKeys(new LinkedHashMap<>(versions));
  }

  /**
   * Watches more keys, in time proportional to their number. A key that is already watched keeps
   * its first version.
   *
   * @return these keys; a new object if there were none
   */
  public WatchedKeys and(Map<Key, @Nullable Version> more) {
    if (this == NONE) {
      return of(more);
    }
    synchronized (this) {
      more.forEach((key, version) -> {
        if (!versions.containsKey(key)) {
          versions.put(key, version);
        }
      });
    }
    return this;
  }

  /**
   * The version a watched key had; null when it was absent.
   *
   * @throws IllegalArgumentException when it is not watched
   */
  public synchronized @Nullable Version version(Key key) {
    Version version = versions.get(key);
    if (version == null && !versions.containsKey(key)) {
      throw new IllegalArgumentException("not watched");
    }
    return version;
  }

  public List<Key> keys() {
    if (this == NONE) {
      return List.of(); // all transactions would share its lock
    }
    synchronized (this) {
      return List.copyOf(versions.keySet());
    }
  }

  public synchronized int size() {
    return versions.size();
  }

  /** Whether a watched key has changed. */
  public boolean isTouched(Key key, @Nullable Entry entry) {
    return !Objects.equals(version(key), Version.of(entry));
  }
}
