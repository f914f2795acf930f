package dev.rondo.server.command;

import static java.util.stream.Collectors.joining;

import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import java.util.List;
import java.util.stream.Stream;

/**
 * A row's facts in one line, to be compared with those a real Redis reports in COMMAND INFO and
 * COMMAND DOCS: {@code name arity since group | flags | categories | tips | begin:last:step flags,
 * ...}. What has no order of its own is sorted.
 */
public final class CommandFacts {
  private CommandFacts() {}

  /** A line for each row, sorted. */
  public static List<String> of(List<CommandSpec> rows) {
    return rows.stream().map(CommandFacts::of).sorted().toList();
  }

  private static String of(CommandSpec row) {
    return "%s %d %s %s | %s | %s | %s | %s"
        .formatted(
            row.name(),
            row.arity(),
            row.since(),
            row.group().redisName(),
            sorted(row.flags().stream().filter(CommandFlag::isShown).map(CommandFlag::redisName)),
            sorted(row.categories().stream()),
            String.join(" ", row.tips()),
            row.keys().stream().map(CommandFacts::of).collect(joining(", ")));
  }

  private static String of(KeySpec key) {
    String flags = String.join(" ", key.flags());
    return key.begin() instanceof KeySpec.Index index && key.find() instanceof KeySpec.Range range
        ? "%d:%d:%d %s".formatted(index.position(), range.last(), range.step(), flags)
        : "%s %s %s".formatted(shown(key.begin()), key.find(), flags);
  }

  /** Which of several keywords counts is not reported by Redis. */
  private static String shown(KeySpec.Begin begin) {
    return begin instanceof KeySpec.Keyword keyword
        ? "Keyword[word=%s, startFrom=%d]".formatted(keyword.word(), keyword.startFrom())
        : begin.toString();
  }

  private static String sorted(Stream<String> words) {
    return words.sorted().collect(joining(" "));
  }
}
