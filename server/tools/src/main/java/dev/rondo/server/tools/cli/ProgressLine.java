package dev.rondo.server.tools.cli;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Shows the progress of a long run and the time left: as one updating line on a terminal, otherwise
 * as periodic lines.
 */
final class ProgressLine {
  private static final int BAR = 30;
  private static final long REDRAW_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final String CLEAR_LINE = "\r\033[K";

  private final PrintWriter err;
  private final boolean isTerminal;
  private final LongSupplier nanoClock;
  private String phase = "";
  private String stallReason = "";
  private long phaseNanos;
  private long shownNanos;
  private boolean isOpen;

  ProgressLine(PrintWriter err, boolean isTerminal, LongSupplier nanoClock) {
    this.err = err;
    this.isTerminal = isTerminal;
    this.nanoClock = nanoClock;
  }

  /** For the standard error of this process. */
  static ProgressLine on(PrintWriter err) throws InterruptedException {
    return new ProgressLine(err, Terminal.isOnStandardError(), System::nanoTime);
  }

  /**
   * Shows the state if that is due.
   *
   * @param activity such as "copying"; the estimate starts again when it changes
   * @param fraction of the activity that is done, 0 to 1; negative if it has no end
   * @param stats such as "12 keys"
   * @param stall why there is no progress; empty if there is
   */
  void show(String activity, double fraction, String stats, String stall) {
    long now = nanoClock.getAsLong();
    boolean isNew = !activity.equals(phase) || (!stall.isEmpty() && !stall.equals(stallReason));
    if (!activity.equals(phase)) {
      phaseNanos = now;
    }
    phase = activity;
    stallReason = stall.isEmpty() ? stallReason : stall;
    if (isNew || now - shownNanos >= (isTerminal ? REDRAW_NANOS : LINE_NANOS)) {
      shownNanos = now;
      String line =
          fraction < 0
              ? activity + ": " + stats
              : withBar(Math.min(1, fraction), stats, (now - phaseNanos) / 1e9);
      print(stall.isEmpty() ? line : line + "; retrying: " + stall);
    }
  }

  private String withBar(double fraction, String stats, double seconds) {
    int bars = (int) (fraction * BAR);
    String line =
        "%-9s [%s%s] %3d %%, %s"
            .formatted(
                phase, "#".repeat(bars), ".".repeat(BAR - bars), (int) (fraction * 100), stats);
    return fraction > 0 && seconds > 1
        ? line + ", %,d s left".formatted((long) Math.ceil(seconds * (1 - fraction) / fraction))
        : line;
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
}
