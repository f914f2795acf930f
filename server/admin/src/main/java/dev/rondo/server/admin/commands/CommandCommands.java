package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.GlobPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** COMMAND and its subcommands, which describe the commands in the table. */
public final class CommandCommands {
  private static final int FIRST_NAME = 2;

  private static final String ANY_ORDER = "nondeterministic_output_order";
  private static final String EACH_COMMAND = "O(N) with N commands";
  private static final String EACH_NAMED = "O(N) with N commands asked for";
  private static final String EACH_ARGUMENT = "O(N) with N arguments of the command";

  private static final Handler HELP =
      HelpReply.of(
          "COMMAND",
          "(no subcommand)",
          "    Describe all commands.",
          "COUNT",
          "    Count the commands.",
          "DOCS [<command-name> ...]",
          "    Explain these commands, or all.",
          "GETKEYS <full-command>",
          "    Find the keys in a command.",
          "GETKEYSANDFLAGS <full-command>",
          "    Find the keys in a command, with their access flags.",
          "INFO [<command-name> ...]",
          "    Describe these commands, or all.",
          "LIST [FILTERBY (MODULE <name> | ACLCAT <category> | PATTERN <pattern>)]",
          "    List all commands, or those that match a filter.");

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        of("command", -1, CommandCommands::all)
            .tips(ANY_ORDER)
            .since("2.8.13")
            .complexity(EACH_COMMAND)
            .summary("Describes all commands.")
            .with(
                of("command|count", 2, CommandCommands::count)
                    .since("2.8.13")
                    .summary("Counts the commands."),
                of("command|docs", -2, CommandCommands::docs)
                    .tips(ANY_ORDER)
                    .since("7.0.0")
                    .complexity(EACH_NAMED)
                    .summary("Explains commands."),
                of("command|getkeys", -3, CommandKeys::keys)
                    .since("2.8.13")
                    .complexity(EACH_ARGUMENT)
                    .summary("Finds the keys in a command."),
                of("command|getkeysandflags", -3, CommandKeys::keysAndFlags)
                    .since("7.0.0")
                    .complexity(EACH_ARGUMENT)
                    .summary("Finds the keys in a command, with their access flags."),
                of("command|help", 2, HELP).since("5.0.0").summary("Explains the subcommands."),
                of("command|info", -2, CommandCommands::info)
                    .tips(ANY_ORDER)
                    .since("2.8.13")
                    .complexity(EACH_NAMED)
                    .summary("Describes commands."),
                of("command|list", -2, CommandCommands::list)
                    .tips(ANY_ORDER)
                    .since("7.0.0")
                    .complexity(EACH_COMMAND)
                    .summary("Lists the commands.")));
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    return CommandSpec.named(name, arity, SERVER, handler)
        .flags(LOADING, STALE)
        .categories("connection");
  }

  private static void count(Invocation call) {
    int count = call.context().table().commands().size();
    call.reply(out -> out.integer(count));
  }

  private static void all(Invocation call) {
    describe(List.copyOf(call.context().table().commands()), call);
  }

  private static void info(Invocation call) {
    if (call.argumentCount() == FIRST_NAME) {
      all(call);
    } else {
      describe(named(call), call);
    }
  }

  private static void describe(List<@Nullable CommandSpec> specs, Invocation call) {
    call.reply(out -> {
      out.array(specs.size());
      for (CommandSpec spec : specs) {
        if (spec == null) {
          out.nil();
        } else {
          CommandInfo.write(spec, out);
        }
      }
    });
  }

  private static void docs(Invocation call) {
    Collection<CommandSpec> specs;
    if (call.argumentCount() == FIRST_NAME) {
      specs = call.context().table().commands();
    } else {
      specs = new ArrayList<>();
      for (CommandSpec spec : named(call)) {
        if (spec != null) {
          specs.add(spec);
        }
      }
    }
    call.reply(out -> CommandDocs.write(specs, out));
  }

  /** The declarations of the given commands; null for an unknown name. */
  private static List<@Nullable CommandSpec> named(Invocation call) {
    CommandTable table = call.context().table();
    List<@Nullable CommandSpec> found = new ArrayList<>();
    for (int i = FIRST_NAME; i < call.argumentCount(); i++) {
      found.add(table.findFullName(call.text(i)));
    }
    return found;
  }

  private static void list(Invocation call) {
    Arguments in = new Arguments(call.arguments(), FIRST_NAME);
    Arguments.require(!in.hasNext() || (in.take("FILTERBY") && in.remaining() == 2));
    answerNames(call, in.hasNext() ? filter(in) : _ -> true);
  }

  private static Predicate<CommandSpec> filter(Arguments in) {
    return switch (in.nextWord()) {
      case "MODULE" -> _ -> false;
      case "ACLCAT" -> {
        String category = in.nextText().toLowerCase(Locale.ROOT);
        yield spec -> spec.categories().contains(category);
      }
      case "PATTERN" -> {
        GlobPattern pattern = GlobPattern.compile(in.next(), true);
        yield spec -> pattern.matches(spec.name().getBytes(US_ASCII));
      }
      default -> throw CommandException.syntaxError();
    };
  }

  /** Answers with the names of some commands, subcommands too. */
  static void answerNames(Invocation call, Predicate<CommandSpec> filter) {
    List<String> names =
        call.context().table().commands().stream()
            .flatMap(spec -> Stream.concat(Stream.of(spec), spec.subcommands().values().stream()))
            .filter(filter)
            .map(CommandSpec::name)
            .toList();
    call.reply(out -> {
      out.array(names.size());
      names.forEach(out::bulk);
    });
  }
}
