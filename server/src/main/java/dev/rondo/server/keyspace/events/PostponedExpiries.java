package dev.rondo.server.keyspace.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the event of an expiry back while another region may have renewed the key: until this
 * region has that region's writes up to the expiry. At its limits it publishes in doubt.
 * Thread-safe.
 */
public final class PostponedExpiries {
  static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** Each needs a read, so the backlog of a partition is spread over some ticks. */
  private static final int MAX_PER_TICK = 10_000;

  /** The memory of an event besides its key and its version. */
  private static final int EVENT_BYTES = 128;

  private record Event(Key key, Entry ended) {
    long bytes() {
      return EVENT_BYTES + key.bytes().length + ended.weightBytes();
    }
  }

  private final LongSupplier certainUpToMillis;
  private final BiConsumer<Key, Completion<@Nullable Entry>> rows;
  private final InstantSource clock;
  private final long maxBytes;

  @GuardedBy("this")
  private final Deque<Event> events = new ArrayDeque<>();

  @GuardedBy("this")
  private long bytes;

  /** As of the last tick, because expiries are noticed under the locks of their keys. */
  private volatile long certainMillis;

  /**
   * @param certainUpToMillis the time up to which no renewal can be missing
   * @param rows reads the version of this node's copy
   */
  public PostponedExpiries(
      LongSupplier certainUpToMillis,
      BiConsumer<Key, Completion<@Nullable Entry>> rows,
      InstantSource clock,
      long maxBytes) {
    this.certainUpToMillis = certainUpToMillis;
    this.rows = rows;
    this.clock = clock;
    this.maxBytes = maxBytes;
    this.certainMillis = certainUpToMillis.getAsLong();
  }

  /** Returns false if the caller has to publish the expiry at once. */
  public boolean postpones(Key key, Entry ended) {
    return ended.endMillis() >= certainMillis && add(new Event(key, ended.unloaded()));
  }

  private synchronized boolean add(Event event) {
    if (bytes + event.bytes() > maxBytes) {
      return false;
    }
    bytes += event.bytes();
    return events.add(event);
  }

  /**
   * Publishes the expiries that are due, unless their keys were renewed; called several times a
   * second.
   */
  public void tick(BiConsumer<Key, Entry> publish) {
    certainMillis = certainUpToMillis.getAsLong();
    for (Event event : takeBefore(Math.max(certainMillis, clock.millis() - MAX_MILLIS))) {
      rows.accept(
          event.key(),
          Completions.<@Nullable Entry>of(
              row -> {
                if (row == null || !wasRenewed(event.ended(), row)) {
                  publish.accept(event.key(), event.ended());
                }
              },
              unreadable -> publish.accept(event.key(), event.ended())));
    }
  }

  /** A renewed key may have been deleted since, or have expired later with an event of its own. */
  private boolean wasRenewed(Entry ended, Entry row) {
    return row.createdMillis() <= ended.endMillis()
        && (row.isLive(clock.millis())
            || (row.hasExpiry() && row.expireAtMillis() > ended.endMillis()));
  }

  private synchronized List<Event> takeBefore(long millis) {
    List<Event> due = new ArrayList<>();
    while (due.size() < MAX_PER_TICK
        && !events.isEmpty()
        && events.element().ended().endMillis() < millis) {
      bytes -= events.element().bytes();
      due.add(events.remove());
    }
    return due;
  }
}
