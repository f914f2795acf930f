package dev.rondo.server.tools.bench;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Draws a run as SVG: latency on a logarithmic axis, and below it the late and failed requests. */
public final class Plot {
  private static final int LEFT = 64;
  private static final int RIGHT = 936;
  private static final int TOP = 124;
  private static final int LATENCY_BOTTOM = 344;
  private static final int SHARE_TOP = 372;
  private static final int BOTTOM = 452;
  private static final String GRID = "#e2e5e9";
  private static final String INK = "#24292f";
  private static final String LATE = "#d99a1e";
  private static final String FAILED = "#cf222e";

  /** The axis is fixed, so that plots can be compared. */
  private static final List<String> DECADES =
      List.of("0.1 ms", "1 ms", "10 ms", "100 ms", "1 s", "10 s", "100 s");

  private final StringBuilder svg = new StringBuilder();
  private final BenchReport report;
  private final double seconds;

  private Plot(BenchReport report) {
    this.report = report;
    this.seconds = Math.max(1, report.total().seconds());
  }

  public static String svg(String title, BenchReport report) {
    return new Plot(report).draw(title);
  }

  private String draw(String title) {
    IntervalStats total = report.total();
    svg.append(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 960 484' role='img' font-family='sans-serif' font-size='12'>\n");
    svg.append(
        "<title>" + escaped(title) + "</title>\n<rect width='960' height='484' fill='white'/>\n");
    text(LEFT, 24, "font-size='16' font-weight='bold'", title);
    text(
        LEFT,
        44,
        "",
        String.format(
                Locale.ROOT,
                "%,.0f requests per second; %.2f%% late; longest %,.0f ms; errors: %,d",
                total.perSecond(),
                total.latePercent(),
                total.maxMillis(),
                total.errors())
            + (report.writes() == null
                ? ""
                : "; missing: " + total.missing() + "; " + report.writes()));
    axes();
    series(2, "maximum", "#9aa4af", IntervalStats::maxMillis);
    series(1, "99th percentile", "#0969da", IntervalStats::p99Millis);
    series(0, "median", "#1a7f37", IntervalStats::p50Millis);
    bars(3, "later than " + IntervalStats.LATE_MILLIS + " ms", LATE, IntervalStats::late);
    bars(4, "failed or missing", FAILED, interval -> interval.errors() + interval.missing());
    phases();
    return svg.append("</svg>\n").toString();
  }

  private void axes() {
    for (int i = 0; i < DECADES.size(); i++) {
      gridLine(y(Math.pow(10, i - 1)), DECADES.get(i));
    }
    for (int percent = 0; percent <= 100; percent += 50) {
      gridLine(BOTTOM - (BOTTOM - SHARE_TOP) * percent / 100.0, percent + "%");
    }
    long step = (long) Math.pow(10, Math.max(0, Math.floor(Math.log10(seconds / 2))));
    step *= seconds > 10 * step ? 2 : 1;
    for (long second = 0; second <= seconds; second += step) {
      path("M" + point(x((double) second), BOTTOM) + "v5", INK, "");
      text(x((double) second), BOTTOM + 19, "text-anchor='middle'", second + " s");
    }
  }

  private void gridLine(double y, String label) {
    path("M" + point(LEFT, y) + "H" + RIGHT, GRID, "");
    text(LEFT - 8, y + 4, "text-anchor='end'", label);
  }

  private void series(
      int place, String name, String colour, ToDoubleFunction<IntervalStats> millis) {
    StringBuilder line = new StringBuilder();
    boolean continues = false;
    for (IntervalStats interval : report.intervals()) {
      if (interval.requests() > 0) {
        line.append(continues ? "L" : "M")
            .append(point(middle(interval), y(millis.applyAsDouble(interval))))
            .append(continues ? "" : "h0");
      }
      continues = interval.requests() > 0;
    }
    path(
        line.toString(),
        colour,
        "stroke-width='1.5' stroke-linejoin='round' stroke-linecap='round'");
    legend(place, name, colour);
  }

  /** A single failure must be visible, so bars have a minimum size. */
  private void bars(int place, String name, String colour, ToLongFunction<IntervalStats> count) {
    for (IntervalStats interval : report.intervals()) {
      if (count.applyAsLong(interval) > 0) {
        double height =
            Math.max(
                2,
                (double) (BOTTOM - SHARE_TOP) * count.applyAsLong(interval) / interval.requests());
        path(
            "M" + point(middle(interval), BOTTOM) + "v-" + number(height),
            colour,
            "stroke-width='" + number(Math.max(1, x(interval.seconds()) - LEFT)) + "'");
      }
    }
    legend(place, name, colour);
  }

  private void legend(int place, String name, String colour) {
    path("M" + point(LEFT + 140 * place, 62) + "h14", colour, "stroke-width='4'");
    text(LEFT + 140 * place + 20, 66, "", name);
  }

  private void phases() {
    for (int i = 0; i < report.phases().size(); i++) {
      IntervalStats phase = report.phases().get(i);
      double x = x(phase.startSeconds());
      int y = TOP - 34 + 14 * (i % 3);
      boolean isNearEdge = x + 7 * phase.name().length() > RIGHT;
      path("M" + point(x, y - 10) + "V" + BOTTOM, INK, "stroke-dasharray='2 4'");
      text(isNearEdge ? x - 4 : x + 4, y, isNearEdge ? "text-anchor='end'" : "", phase.name());
    }
  }

  private double middle(IntervalStats interval) {
    return x(interval.startSeconds() + interval.seconds() / 2);
  }

  private double x(double second) {
    return LEFT + (RIGHT - LEFT) * second / seconds;
  }

  private static double y(double millis) {
    double share = (Math.log10(millis) + 1) / (DECADES.size() - 1);
    return LATENCY_BOTTOM - (LATENCY_BOTTOM - TOP) * Math.clamp(share, 0, 1);
  }

  private void path(String steps, String colour, String attributes) {
    svg.append("<path d='%s' fill='none' stroke='%s' %s/>\n".formatted(steps, colour, attributes));
  }

  private void text(double x, double y, String attributes, String text) {
    svg.append(
        "<text x='%s' y='%s' fill='%s' %s>%s</text>\n"
            .formatted(number(x), number(y), INK, attributes, escaped(text)));
  }

  private static String point(double x, double y) {
    return number(x) + " " + number(y);
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replaceAll("\\p{Cntrl}", " ");
  }
}
