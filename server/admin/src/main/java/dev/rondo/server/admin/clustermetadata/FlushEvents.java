package dev.rondo.server.admin.clustermetadata;

import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.server.admin.commands.UndoCommands;
import dev.rondo.server.admin.doctor.FlushReport;
import dev.rondo.server.metadata.Item;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.metadata.Namespace;
import dev.rondo.storage.version.HybridInstant;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records who has flushed a database, and which flushes were undone. Thread-safe. */
public final class FlushEvents implements UndoCommands.History {
  private static final Logger LOG = LoggerFactory.getLogger(FlushEvents.class);

  private static final String UNDONE = "undone";

  /** A command is recorded when it has ended, or in a transaction a moment before its flush. */
  private static final long MAX_DISTANCE_MILLIS = 5000;

  private final Metadata metadata;
  private final EventList events;
  private final IntSupplier undoSeconds;

  /**
   * @param undoSeconds the setting {@code flush-undo-time}
   */
  FlushEvents(Metadata metadata, EventList events, IntSupplier undoSeconds) {
    this.metadata = metadata;
    this.events = events;
    this.undoSeconds = undoSeconds;
  }

  /**
   * Records a flush that has succeeded.
   *
   * @param command with the client's address
   */
  public void add(String command, String user) {
    events.addCommand(command, user);
    int seconds = undoSeconds.getAsInt();
    if (seconds == 0) {
      LOG.info("{} (user {})", command, user);
    } else {
      LOG.info("{} (user {}); rondo undo-flush undoes it within {} s", command, user, seconds);
    }
  }

  @Override
  public FlushReport report(RetainedFlush flush) {
    long millis = HybridInstant.of(flush.time()).millisWithLead();
    Optional<Item> origin =
        metadata.items(Namespace.COMMANDS).values().stream()
            .filter(item -> String.valueOf(item.text()).startsWith("FLUSH"))
            .filter(item -> Math.abs(item.millis() - millis) <= MAX_DISTANCE_MILLIS)
            .min(
                Comparator.comparing((Item item) -> item.time() < flush.time())
                    .thenComparingLong(item -> Math.abs(item.time() - flush.time())));
    return new FlushReport(
        flush,
        origin.map(Item::text).orElse(null),
        origin.map(Item::user).orElse(null),
        metadata.text(Namespace.STATES, keyOf(flush.time())).equals(UNDONE));
  }

  @Override
  public void undone(long flushTime, String user) {
    String text =
        "The flush of %s was undone by the user %s."
            .formatted(
                Instant.ofEpochMilli(HybridInstant.of(flushTime).millisWithLead()),
                EventList.readable(user));
    metadata.put(Namespace.STATES, keyOf(flushTime), UNDONE);
    events.add(text);
    LOG.info("{}", text);
  }

  private static String keyOf(long flushTime) {
    return "flush-" + flushTime;
  }
}
