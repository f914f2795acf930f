package dev.rondo.server.session.tracking;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.session.OwnChange;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Recognises the changes that clients with NOLOOP made on other nodes. Such a change reaches this
 * node like any other, before or after the write's reply, and only the reply names its version. So
 * invalidations of the write's keys are held until the reply. Thread-safe.
 */
final class ForwardedWrites {
  /** Beyond this many changes of a key, the client gets the invalidations. */
  private static final int MAX_VERSIONS = 32;

  private record ClientKey(long client, Key name) {}

  private static final class Writes {
    int open;
    long endedNanos;

    /** Whether a change without a version can only be the client's own or precede it. */
    boolean matchesUnknown;

    /** Changes that arrived while a write was open. */
    final List<Long> held = new ArrayList<>(1);

    /** The client's changes that have not arrived. */
    final List<Long> late = new ArrayList<>(1);
  }

  private final LongSupplier nanoClock;
  private final long lateNanos;

  /** The least recently written first. */
  @GuardedBy("this")
  private final Map<ClientKey, Writes> writes = new LinkedHashMap<>();

  private volatile boolean isUsed;

  /**
   * @param lateNanos how long after its reply a change is expected
   */
  ForwardedWrites(LongSupplier nanoClock, long lateNanos) {
    this.nanoClock = nanoClock;
    this.lateNanos = lateNanos;
  }

  synchronized void begin(long client, Key name) {
    for (Iterator<Writes> oldest = writes.values().iterator(); oldest.hasNext(); ) {
      Writes next = oldest.next();
      if (isOver(next)) {
        oldest.remove();
      } else if (next.open == 0) {
        break;
      }
    }
    ClientKey key = new ClientKey(client, name);
    Writes ofKey = Objects.requireNonNullElseGet(writes.remove(key), Writes::new);
    ofKey.open++;
    writes.put(key, ofKey);
    isUsed = true;
  }

  private boolean isOver(Writes ofKey) {
    return ofKey.open == 0 && nanoClock.getAsLong() - ofKey.endedNanos > lateNanos;
  }

  /** Ends a write; returns whether another client has changed the key meanwhile. */
  synchronized boolean end(long client, Key name, List<Long> ownVersions) {
    Writes ofKey = Objects.requireNonNull(writes.get(new ClientKey(client, name)));
    ofKey.open--;
    ofKey.endedNanos = nanoClock.getAsLong();
    ofKey.matchesUnknown = true;
    for (Long version : ownVersions) {
      boolean arrived =
          ofKey.held.remove(version) || ofKey.held.remove(Long.valueOf(OwnChange.UNKNOWN));
      if (!arrived && ofKey.late.size() < MAX_VERSIONS) {
        ofKey.late.add(version);
      }
    }
    boolean byOthers = !ofKey.held.isEmpty();
    ofKey.held.clear();
    return byOthers;
  }

  /** The client reads the key again. Its own change may have passed while it was not tracked. */
  void reading(long client, Key name) {
    if (isUsed) {
      synchronized (this) {
        Writes ofKey = writes.get(new ClientKey(client, name));
        if (ofKey != null) {
          ofKey.matchesUnknown = false;
        }
      }
    }
  }

  /** Whether a change is the client's own, or is held until that is known. */
  boolean absorbs(long client, Key name, long version) {
    if (!isUsed) {
      return false;
    }
    synchronized (this) {
      Writes ofKey = writes.get(new ClientKey(client, name));
      if (ofKey == null || isOver(ofKey)) {
        return false;
      }
      if (version == OwnChange.UNKNOWN && ofKey.matchesUnknown && !ofKey.late.isEmpty()) {
        ofKey.late.removeFirst();
        return true;
      }
      return ofKey.late.remove(Long.valueOf(version))
          || (ofKey.open > 0 && ofKey.held.size() < MAX_VERSIONS && ofKey.held.add(version));
    }
  }
}
