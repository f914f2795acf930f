package dev.rondo.server.tools.cli;

import dev.rondo.server.tools.migration.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that choose the keys to import, export or restore. */
final class SelectionOptions {
  private static final Pattern MAPPING = Pattern.compile("(\\d{1,3})(?:=(\\d{1,3}))?");

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Copies only keys that match this glob pattern, as in SCAN. May be repeated.")
  private List<String> patterns = new ArrayList<>();

  @Option(
      names = "--database",
      paramLabel = "FROM[=TO]",
      description = "Copies only database FROM, into database TO if given. May be repeated.")
  private List<String> databases = new ArrayList<>();

  /**
   * The chosen keys.
   *
   * @param named the database that a URL names, if any
   */
  Selection selection(CommandLine command, List<Integer> named) {
    try {
      return new Selection(mapping(named), patterns);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, e.getMessage(), e);
    }
  }

  private Map<Integer, Integer> mapping(List<Integer> named) {
    Map<Integer, Integer> mapping = new TreeMap<>();
    for (String text : databases) {
      Matcher pair = MAPPING.matcher(text);
      if (!pair.matches()) {
        throw new IllegalArgumentException("--database is NUMBER or FROM=TO, not " + text);
      }
      int from = Integer.parseInt(pair.group(1));
      if (mapping.put(from, pair.group(2) == null ? from : Integer.parseInt(pair.group(2)))
          != null) {
        throw new IllegalArgumentException("--database names database " + from + " twice");
      }
    }
    if (mapping.isEmpty()) {
      named.forEach(database -> mapping.put(database, database));
    } else if (!named.isEmpty()) {
      throw new IllegalArgumentException("use either --database or an address with /NUMBER");
    }
    return mapping;
  }
}
