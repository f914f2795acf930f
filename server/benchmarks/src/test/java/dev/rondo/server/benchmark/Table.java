package dev.rondo.server.benchmark;

import java.util.ArrayList;
import java.util.List;

/** A table in Markdown. */
final class Table {
  private final List<String> lines = new ArrayList<>();

  /** One argument may have several headings, with bars between them. */
  Table(Object... headings) {
    row(headings);
    lines.add(lastRow().replaceAll("[^|]+", " --- "));
  }

  void row(Object... cells) {
    lines.add("| " + String.join(" | ", Testbed.words(cells)) + " |");
  }

  String lastRow() {
    return lines.getLast();
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
