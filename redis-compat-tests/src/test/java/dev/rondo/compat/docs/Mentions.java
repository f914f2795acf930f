package dev.rondo.compat.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which tests exercise which commands, read from the tests themselves: the rows of the differential
 * test's grammar; commands that a raw client or a script is given as a word; and methods of client
 * libraries that are called as commands are.
 */
final class Mentions {
  /** The differential test, by its grammar. */
  static final String GRAMMAR = "DifferentialTest";

  private static final Path TESTS = Path.of("src", "test");

  /** Has the tests of handlers by themselves, against replies that were recorded from Redis. */
  private static final Path SERVER_TESTS =
      Path.of("..", "server", "src", "test", "java", "dev", "rondo", "server");

  private static final Pattern WORDS =
      Pattern.compile("[({]\\s*\"([A-Za-z][A-Za-z_-]*)\"(?:,\\s*\"([A-Za-z][A-Za-z-]*)\")?");
  private static final Pattern CALL =
      Pattern.compile(
          "\\b(?:jedis\\(\\)|redis\\(\\)|jedis|commands|sync\\(\\)|redis|first|second|third|cluster|client|plain)"
              + "\\s*\\.(?:<[^>]*>)?([a-z][A-Za-z]*)\\(");
  private static final Pattern LINE = Pattern.compile("(?m)^ *+([A-Z][A-Z_]+)(?:[ ]([A-Z-]+))?\\b");

  /** A whole command in quotes. */
  private static final Pattern QUOTED = Pattern.compile("\"([A-Z][A-Z_]+) (?:([A-Z-]+)\\b)?");

  private static final Pattern IN_LUA =
      Pattern.compile("redis\\.p?call\\(\\s*\\\\?['\"]([a-zA-Z_]+)\\\\?['\"]");
  private static final Pattern GRAMMAR_ROW =
      Pattern.compile("(?m)(?:^\\d+!? (?:@\\S+ )*|; )([A-Z_-]+)(?: ([A-Z-]+))?");

  private static final Pattern ALTERNATIVES =
      Pattern.compile("(?m)^\\d+!? (?:@\\S+ )*\\(([A-Z_| ]+)\\)");

  private final Map<String, SortedSet<String>> testsOf = new HashMap<>();
  private final Map<String, List<String>> bySpelling = new HashMap<>();
  private final Set<String> names;

  /** Gathers what mentions the commands of these names. */
  Mentions(Set<String> names) throws IOException {
    this.names = names;
    for (String name : names) {
      bySpelling
          .computeIfAbsent(name.replaceAll("[|_-]", ""), spelling -> new ArrayList<>())
          .add(name);
    }
    bySpelling.put("fcallreadonly", List.of("fcall_ro"));
    bySpelling.put("evalreadonly", List.of("eval_ro"));
    grammar();
    sources();
  }

  /** The tests that mention a command, in alphabetical order. */
  SortedSet<String> of(String name) {
    return testsOf.getOrDefault(name, new TreeSet<>());
  }

  private void note(String test, String name) {
    testsOf.computeIfAbsent(name, command -> new TreeSet<>()).add(test);
  }

  private void noteWords(String test, String word, String next) {
    String name = word.toLowerCase(Locale.ROOT);
    if (names.contains(name)) {
      note(test, name);
    }
    String subcommand = name + "|" + next.toLowerCase(Locale.ROOT);
    if (names.contains(subcommand)) {
      note(test, subcommand);
    }
  }

  private void grammar() throws IOException {
    String text =
        Files.readString(
            TESTS.resolve("resources/dev/rondo/compat/differential/grammar.txt"), UTF_8);
    GRAMMAR_ROW
        .matcher(text)
        .results()
        .forEach(row -> noteWords(GRAMMAR, row.group(1), orEmpty(row.group(2))));
    ALTERNATIVES.matcher(text).results().forEach(row -> alternatives(row.group(1)));
  }

  private void alternatives(String names) {
    Pattern.compile("[A-Z_]+")
        .matcher(names)
        .results()
        .forEach(name -> noteWords(GRAMMAR, name.group(), ""));
  }

  private void sources() throws IOException {
    for (Path root :
        List.of(
            TESTS.resolve("java"),
            SERVER_TESTS.resolve("command"),
            SERVER_TESTS.resolve("admin/commands"))) {
      for (Path file : testsBelow(root)) {
        String test = file.getFileName().toString().replace(".java", "");
        String text = Files.readString(file, UTF_8);
        source(test, text);
        if (!root.startsWith(SERVER_TESTS)) {
          CALL.matcher(text).results().forEach(call -> noteMethod(test, call.group(1)));
        }
      }
    }
    recorded("FunctionTest", "functions.txt");
    recorded("ScriptTest", "scripts.txt");
  }

  private static List<Path> testsBelow(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(file -> file.getFileName().toString().endsWith("Test.java")).toList();
    }
  }

  private void source(String test, String text) {
    Matcher words = WORDS.matcher(text);
    while (words.find()) {
      // Elsewhere these words are values and options.
      if (words.group(1).equals(words.group(1).toUpperCase(Locale.ROOT))) {
        noteWords(test, words.group(1), orEmpty(words.group(2)));
      }
    }
    LINE.matcher(text)
        .results()
        .forEach(line -> noteWords(test, line.group(1), orEmpty(line.group(2))));
    QUOTED
        .matcher(text)
        .results()
        .forEach(line -> noteWords(test, line.group(1), orEmpty(line.group(2))));
    IN_LUA.matcher(text).results().forEach(call -> noteWords(test, call.group(1), ""));
  }

  private void noteMethod(String test, String method) {
    bySpelling
        .getOrDefault(method.toLowerCase(Locale.ROOT), List.of())
        .forEach(name -> note(test, name));
  }

  private void recorded(String test, String file) throws IOException {
    String text = Files.readString(TESTS.resolve("resources/dev/rondo/compat/" + file), UTF_8);
    IN_LUA.matcher(text).results().forEach(call -> noteWords(test, call.group(1), ""));
    Pattern.compile("(?m)^(FCALL|FCALL_RO|FUNCTION)(?:  (\\S+))?")
        .matcher(text)
        .results()
        .forEach(row -> noteWords(test, row.group(1), orEmpty(row.group(2))));
  }

  private static String orEmpty(String text) {
    return text == null ? "" : text;
  }
}
