package dev.rondo.server.tools.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Checks that {@code docs/reference/CLI.md} is up to date. With {@code -Drondo.docs.write=true} the
 * test writes the page instead.
 */
class CliPageTest {
  private static final Path PAGE = WorkingTree.resolve("docs/reference/CLI.md");

  private static final String INTRODUCTION =
      """
      # Command-line reference

      <!-- Generated from the picocli annotations: see "A new subcommand or option" in docs/internals/HACKING.md. -->

      The `rondo` command runs a node and administers a cluster. In a source checkout, run it as `scripts/rondo`.
      `rondo COMMAND --help` prints the same information as this page. The settings of `rondo server` are listed in
      [SETTINGS.md](SETTINGS.md), and the [tutorial](../using/TUTORIAL.md) shows several commands with their output.

      Unless a command lists its own exit statuses, it exits with 0 on success, 1 on failure, and 2 if the command line is invalid.
      With `--json`, a command prints its result as one line of JSON.

      """;

  private static final String CONNECTION_OPTIONS =
      """

      ## Connection options

      Commands that connect to a node accept these options, shown as `[CONNECTION]` below.
      """;

  private static final String JSON = item("`--json`", "Prints the result as one line of JSON.");

  /** A command that shares this many options with an earlier one refers to that. */
  private static final int MIN_SHARED = 3;

  private final CommandLine root =
      RondoCli.create(
          _ -> {
            throw new AssertionError("no command runs");
          },
          Map.of());

  private final List<String> connectionItems =
      items(CommandSpec.forAnnotatedObject(new NodeOptions()));

  @Test
  void thePageIsUpToDate() throws IOException {
    if (Boolean.getBoolean("rondo.docs.write")) {
      Files.writeString(PAGE, page());
    }

    assertThat(PAGE).as("run this test with -Drondo.docs.write=true").content().isEqualTo(page());
  }

  @Test
  void everyArgumentHasADescription() {
    assertThat(subcommands(root).flatMap(CliPageTest::arguments))
        .isNotEmpty()
        .allSatisfy(argument -> assertThat(argument.description()).as("%s", argument).isNotEmpty());
  }

  private String page() {
    Map<String, CommandSpec> firstUses = new HashMap<>();
    subcommands(root)
        .forEach(each -> items(each).forEach(item -> firstUses.putIfAbsent(item, each)));
    return INTRODUCTION
        + subcommands(root).map(CliPageTest::link).collect(joining(", ", "The commands: ", ".\n"))
        + CONNECTION_OPTIONS
        + list(connectionItems)
        + subcommands(root).map(each -> section(each, firstUses)).collect(joining());
  }

  private static Stream<CommandSpec> subcommands(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .filter(each -> !each.getCommandSpec().usageMessage().hidden())
        .flatMap(each -> Stream.concat(Stream.of(each.getCommandSpec()), subcommands(each)));
  }

  private static String link(CommandSpec command) {
    String name = command.qualifiedName();
    return "[`" + name.substring("rondo ".length()) + "`](#" + name.replace(' ', '-') + ")";
  }

  private String section(CommandSpec command, Map<String, CommandSpec> firstUses) {
    List<String> items = new ArrayList<>(items(command));
    boolean connects = items.containsAll(connectionItems) && items.removeAll(connectionItems);
    boolean printsJson = items.remove(JSON);
    String synopsis =
        synopsis(command, items)
            + (printsJson ? " [--json]" : "")
            + (connects ? " [CONNECTION]" : "");
    List<String> statuses = new ArrayList<>();
    command.usageMessage().exitCodeList().forEach((code, why) -> statuses.add(item(code, why)));
    return "\n## %s\n\n`%s`\n\n%s\n"
            .formatted(command.qualifiedName(), synopsis, plain(description(command)))
        + list(withReferences(command, items, firstUses))
        + (statuses.isEmpty() ? "" : "\nExit statuses:\n" + list(statuses));
  }

  /** Replaces the options that an earlier command has, too, with a reference to that command. */
  private static List<String> withReferences(
      CommandSpec command, List<String> items, Map<String, CommandSpec> firstUses) {
    List<String> result = new ArrayList<>(items);
    for (CommandSpec first : items.stream().map(firstUses::get).distinct().toList()) {
      List<String> shared =
          items.stream().filter(item -> first.equals(firstUses.get(item))).toList();
      if (!first.equals(command) && shared.size() >= MIN_SHARED) {
        result.removeAll(shared);
        String labels =
            shared.stream()
                .map(item -> item.substring(2, item.indexOf("`: ") + 1))
                .collect(joining(", "));
        result.add(item(labels, "As for " + link(first) + "."));
      }
    }
    return result;
  }

  private static String description(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    return Stream.concat(Stream.of(usage.header()), Stream.of(usage.description()))
        .map(line -> line.replace("%n", "").strip())
        .collect(joining(" "));
  }

  private static String synopsis(CommandSpec command, List<String> ownItems) {
    String[] custom = command.usageMessage().customSynopsis();
    if (custom.length > 0) {
      return String.join(" ", custom);
    }
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    if (ownItems.stream().anyMatch(item -> item.startsWith("- `--"))) {
      words.add("[OPTIONS]");
    }
    arguments(command)
        .filter(each -> each.required() || each.isPositional())
        .forEach(each -> words.add(each.required() ? label(each) : "[" + label(each) + "]"));
    return String.join(" ", words);
  }

  private static Stream<ArgSpec> arguments(CommandSpec command) {
    return Stream.<ArgSpec>concat(
            command.positionalParameters().stream(),
            command.options().stream().filter(option -> !option.usageHelp()))
        .filter(argument -> !argument.hidden());
  }

  private static String label(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      return option.longestName()
          + (option.typeInfo().isBoolean() ? "" : " " + option.paramLabel());
    }
    return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
  }

  private static List<String> items(CommandSpec command) {
    return arguments(command)
        .map(each -> item("`" + label(each) + "`", String.join(" ", each.description())))
        .toList();
  }

  private static String list(List<String> items) {
    return items.isEmpty() ? "" : "\n" + String.join("", items);
  }

  private static String item(String name, String description) {
    return "- " + name + ": " + plain(description) + "\n";
  }

  /** Text that Markdown leaves as it is. */
  private static String plain(String text) {
    return text.replaceAll("[*<|$]", "\\\\$0");
  }
}
