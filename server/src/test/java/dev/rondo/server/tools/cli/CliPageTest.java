package dev.rondo.server.tools.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
  private static final Path PAGE = Path.of("..", "docs", "reference", "CLI.md");

  private static final String INTRODUCTION =
      """
      # Command-line reference

      <!-- Generated from the picocli annotations: see "A new subcommand or option" in docs/internals/HACKING.md. -->

      The `rondo` command runs a node and administers a cluster. In a source checkout, run it as `scripts/rondo`.
      `rondo COMMAND --help` prints the same information as this page. The settings of `rondo server` are listed in
      [SETTINGS.md](SETTINGS.md), and the [tutorial](../using/TUTORIAL.md) shows several commands with their output.

      Unless a command lists its own exit statuses, it exits with 0 on success, 1 on failure, and 2 if the command line is invalid.

      | command | description |
      | --- | --- |
      """;

  private static final String CONNECTION_OPTIONS =
      """

      ## Connection options

      Commands that connect to a node accept these options.
      """;

  private final CommandLine root =
      RondoCli.create(
          config -> {
            throw new AssertionError("no command runs");
          },
          Map.of());

  private final List<String> connectionRows =
      rows(CommandSpec.forAnnotatedObject(new NodeOptions()));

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
    return INTRODUCTION
        + subcommands(root).map(CliPageTest::indexRow).collect(joining())
        + CONNECTION_OPTIONS
        + table("argument", connectionRows)
        + subcommands(root).map(this::section).collect(joining());
  }

  private static Stream<CommandSpec> subcommands(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .filter(each -> !each.getCommandSpec().usageMessage().hidden())
        .flatMap(each -> Stream.concat(Stream.of(each.getCommandSpec()), subcommands(each)));
  }

  private static String indexRow(CommandSpec command) {
    String name = command.qualifiedName();
    return row("[`" + name + "`](#" + name.replace(' ', '-') + ")", paragraphs(command).get(0));
  }

  private String section(CommandSpec command) {
    StringBuilder text = new StringBuilder("\n## " + command.qualifiedName() + "\n");
    text.append("\n```\n" + synopsis(command) + "\n```\n");
    paragraphs(command).forEach(paragraph -> text.append("\n" + plain(paragraph) + "\n"));
    List<String> rows = new ArrayList<>(rows(command));
    boolean connects = rows.containsAll(connectionRows) && rows.removeAll(connectionRows);
    text.append(table("argument", rows));
    if (connects) {
      text.append("\nThis command accepts the [connection options](#connection-options).\n");
    }
    List<String> statuses = new ArrayList<>();
    command.usageMessage().exitCodeList().forEach((code, why) -> statuses.add(row(code, why)));
    return text + table("exit status", statuses);
  }

  private static List<String> paragraphs(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    return Stream.concat(Stream.of(usage.header()), Stream.of(usage.description()))
        .map(line -> line.replace("%n", "").strip())
        .toList();
  }

  private static String synopsis(CommandSpec command) {
    String[] custom = command.usageMessage().customSynopsis();
    if (custom.length > 0) {
      return String.join("\n", custom);
    }
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    if (arguments(command).anyMatch(each -> each.isOption() && !each.required())) {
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

  private static List<String> rows(CommandSpec command) {
    return arguments(command)
        .map(each -> row("`" + label(each) + "`", String.join(" ", each.description())))
        .toList();
  }

  private static String table(String title, List<String> rows) {
    return rows.isEmpty()
        ? ""
        : "\n" + row(title, "description") + "| --- | --- |\n" + String.join("", rows);
  }

  private static String row(String name, String description) {
    return "| " + name + " | " + plain(description) + " |\n";
  }

  /** Text that Markdown leaves as it is. */
  private static String plain(String text) {
    return text.replaceAll("[*<|$]", "\\\\$0");
  }
}
