package dev.rondo.server.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table in Markdown. */
final class Table {
  private final List<String> lines = new ArrayList<>();

  Table(Object... headings) {
    row(headings);
    lines.add("|" + " --- |".repeat(headings.length));
  }

  void row(Object... cells) {
    lines.add(Stream.of(cells).map(String::valueOf).collect(Collectors.joining(" | ", "| ", " |")));
  }

  String lastRow() {
    return lines.get(lines.size() - 1);
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
