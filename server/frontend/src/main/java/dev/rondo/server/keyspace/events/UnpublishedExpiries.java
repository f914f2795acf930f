package dev.rondo.server.keyspace.events;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/** Unpublished expiries in the order of their detection, within a limit of memory. */
final class UnpublishedExpiries {
  /** The memory of an expiry besides its key and its version. */
  private static final int OVERHEAD_BYTES = 128;

  /** A key, and the version with which it has expired. */
  record Expiry(Key key, Entry ended) {
    Expiry {
      ended = ended.unloaded();
    }

    private long bytes() {
      return OVERHEAD_BYTES + key.bytes().length + ended.weightBytes();
    }
  }

  private final Deque<Expiry> expiries = new ArrayDeque<>();
  private final long maxBytes;
  private long bytes;

  UnpublishedExpiries(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns false, and adds nothing, if the queue is full. */
  boolean offer(Expiry expiry) {
    if (bytes + expiry.bytes() > maxBytes) {
      return false;
    }
    bytes += expiry.bytes();
    return expiries.add(expiry);
  }

  /** Removes up to {@code limit} expiries from the head, as long as they meet a condition. */
  List<Expiry> takeWhile(Predicate<Expiry> condition, int limit) {
    List<Expiry> taken = new ArrayList<>();
    while (taken.size() < limit && !expiries.isEmpty() && condition.test(expiries.element())) {
      bytes -= expiries.element().bytes();
      taken.add(expiries.remove());
    }
    return taken;
  }

  /** Removes all expiries that meet a condition. */
  List<Expiry> takeAll(Predicate<Expiry> condition) {
    List<Expiry> taken = new ArrayList<>();
    expiries.removeIf(expiry -> condition.test(expiry) && taken.add(expiry));
    taken.forEach(expiry -> bytes -= expiry.bytes());
    return taken;
  }
}
