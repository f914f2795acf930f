package dev.rondo.server.keyspace.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.keyspace.events.UnpublishedExpiries.Expiry;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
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
final class PostponedExpiries {
  static final long MAX_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** Each needs a read, so the backlog of a partition is spread over some ticks. */
  private static final int MAX_PER_TICK = 10_000;

  private final LongSupplier certainUpToMillis;
  private final BiConsumer<Key, Completion<@Nullable Entry>> rows;
  private final InstantSource clock;

  @GuardedBy("this")
  private final UnpublishedExpiries events;

  /** As of the last tick, because expiries are noticed under the locks of their keys. */
  private volatile long certainMillis;

  /**
   * @param certainUpToMillis the time up to which no renewal can be missing
   * @param rows reads the version of this node's copy
   */
  PostponedExpiries(
      LongSupplier certainUpToMillis,
      BiConsumer<Key, Completion<@Nullable Entry>> rows,
      InstantSource clock,
      long maxBytes) {
    this.certainUpToMillis = certainUpToMillis;
    this.rows = rows;
    this.clock = clock;
    this.events = new UnpublishedExpiries(maxBytes);
    this.certainMillis = certainUpToMillis.getAsLong();
  }

  /** Returns false if the caller has to publish the expiry at once. */
  boolean postpones(Key key, Entry ended) {
    return ended.endMillis() >= certainMillis && add(key, ended);
  }

  /** As {@link #postpones}, also for an expiry that only needs another look at its row. */
  synchronized boolean add(Key key, Entry ended) {
    return events.offer(new Expiry(key, ended));
  }

  /**
   * Publishes the expiries that are due, unless their keys were renewed; called several times a
   * second.
   */
  void tick(BiConsumer<Key, Entry> publish) {
    certainMillis = certainUpToMillis.getAsLong();
    for (Expiry event : takeBefore(Math.max(certainMillis, clock.millis() - MAX_MILLIS))) {
      rows.accept(
          event.key(),
          Completions.<@Nullable Entry>of(
              row -> {
                if (row == null || !wasRenewed(event.ended(), row)) {
                  publish.accept(event.key(), event.ended());
                }
              },
              _ -> publish.accept(event.key(), event.ended())));
    }
  }

  /** A renewed key may have been deleted since, or have expired later with an event of its own. */
  private boolean wasRenewed(Entry ended, Entry row) {
    return row.continues(ended)
        && (row.isLive(clock.millis())
            || (row.hasExpiry() && row.expireAtMillis() > ended.endMillis()));
  }

  private synchronized List<Expiry> takeBefore(long millis) {
    return events.takeWhile(event -> event.ended().endMillis() < millis, MAX_PER_TICK);
  }
}
