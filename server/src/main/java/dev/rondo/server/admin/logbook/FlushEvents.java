package dev.rondo.server.admin.logbook;

import dev.rondo.cluster.undo.RetainedFlush;
import dev.rondo.server.admin.doctor.FlushReport;
import dev.rondo.server.admin.logbook.Logbook.Line;
import dev.rondo.server.admin.logbook.Logbook.Section;
import dev.rondo.server.command.admin.UndoCommands;
import dev.rondo.storage.version.HybridClock;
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

  private final Logbook logbook;
  private final EventList events;
  private final IntSupplier undoSeconds;

  /**
   * @param undoSeconds the setting {@code flush-undo-time}
   */
  FlushEvents(Logbook logbook, EventList events, IntSupplier undoSeconds) {
    this.logbook = logbook;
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
    long millis = HybridClock.millisOf(flush.time());
    Optional<Line> origin =
        logbook.lines(Section.COMMANDS).values().stream()
            .filter(line -> String.valueOf(line.text()).startsWith("FLUSH"))
            .filter(line -> Math.abs(line.millis() - millis) <= MAX_DISTANCE_MILLIS)
            .min(
                Comparator.comparing((Line line) -> line.time() < flush.time())
                    .thenComparingLong(line -> Math.abs(line.time() - flush.time())));
    return new FlushReport(
        flush,
        origin.map(Line::text).orElse(null),
        origin.map(Line::user).orElse(null),
        logbook.text(Section.STATES, keyOf(flush.time())).equals(UNDONE));
  }

  @Override
  public void undone(long flushTime, String user) {
    String text =
        "The flush of %s was undone by the user %s."
            .formatted(Instant.ofEpochMilli(HybridClock.millisOf(flushTime)), user);
    logbook.put(Section.STATES, keyOf(flushTime), UNDONE);
    events.add(text);
    LOG.info("{}", text);
  }

  private static String keyOf(long flushTime) {
    return "flush-" + flushTime;
  }
}
