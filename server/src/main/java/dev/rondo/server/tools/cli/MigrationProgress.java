package dev.rondo.server.tools.cli;

import dev.rondo.server.tools.migration.Progress;
import dev.rondo.server.tools.migration.Progress.Phase;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of a migration: as one updating line on a terminal, otherwise as periodic
 * lines.
 */
final class MigrationProgress {
  private static final int BAR = 30;
  private static final long REDRAW_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final String CLEAR_LINE = "\r\033[K";

  private final PrintWriter err;
  private final boolean isTerminal;
  private final LongSupplier nanoClock;
  private @Nullable Phase phase;
  private String stallReason = "";
  private long phaseNanos;
  private long shownNanos;
  private boolean isOpen;

  MigrationProgress(PrintWriter err, boolean isTerminal, LongSupplier nanoClock) {
    this.err = err;
    this.isTerminal = isTerminal;
    this.nanoClock = nanoClock;
  }

  void show(Progress progress) {
    long now = nanoClock.getAsLong();
    boolean isNew =
        progress.phase() != phase
            || (!progress.stallReason().isEmpty() && !progress.stallReason().equals(stallReason));
    if (progress.phase() != phase) {
      phaseNanos = now;
    }
    phase = progress.phase();
    stallReason = progress.stallReason().isEmpty() ? stallReason : progress.stallReason();
    if (isNew || now - shownNanos >= (isTerminal ? REDRAW_NANOS : LINE_NANOS)) {
      shownNanos = now;
      print(line(progress, now - phaseNanos));
    }
  }

  private void print(String line) {
    if (isTerminal) {
      err.print(CLEAR_LINE + line);
      isOpen = true;
    } else {
      err.println(line);
    }
    err.flush();
  }

  /** Prints a line that progress updates do not overwrite. */
  void say(String line) {
    end();
    err.println(line);
    err.flush();
  }

  /** Ends the updating progress line with a newline. */
  void end() {
    if (isOpen) {
      err.println();
      err.flush();
      isOpen = false;
    }
  }

  /** One readable line. */
  static String line(Progress progress, long nanos) {
    StringBuilder line = new StringBuilder();
    if (progress.phase() == Phase.FOLLOWING) {
      line.append("following: %,d keys copied".formatted(progress.copied()));
    } else {
      long total = Math.max(1, Math.max(progress.done(), progress.total()));
      int bars = (int) (progress.done() * BAR / total);
      double seconds = nanos / 1e9;
      line.append(progress.phase() == Phase.COPYING ? "copying   [" : "comparing [")
          .append("#".repeat(bars))
          .append(".".repeat(BAR - bars))
          .append(
              "] %3d %%, %,d keys copied"
                  .formatted(progress.done() * 100 / total, progress.copied()));
      if (progress.done() > 0 && seconds > 1) {
        long left = (long) Math.ceil(seconds * (total - progress.done()) / progress.done());
        line.append(", %,d s left".formatted(left));
      }
    }
    if (progress.waiting() > 0) {
      line.append(", %,d changed keys wait".formatted(progress.waiting()));
    }
    if (!progress.stallReason().isEmpty()) {
      line.append("; waits: ").append(progress.stallReason());
    }
    return line.toString();
  }
}
