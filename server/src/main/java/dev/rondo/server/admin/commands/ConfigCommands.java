package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.Settings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Declares CONFIG. Names and values are text in UTF-8, as in the file. */
public final class ConfigCommands {
  private static final Handler HELP =
      HelpReply.of(
          "CONFIG",
          "GET <pattern> [<pattern> ...]",
          "    Show the settings whose names match one of the glob-style patterns.",
          "SET <setting> <value> [<setting> <value> ...]",
          "    Change settings: all of them, or none when one is refused.",
          "SHARE <setting> <value> [<setting> <value> ...]",
          "    Change settings on all nodes, also on those that start or join later.",
          "SHARED",
          "    Show the shared settings.",
          "UNSHARE <setting> [<setting> ...]",
          "    Let each node return to its own values.",
          "RESETSTAT",
          "    Reset the statistics that INFO shows.",
          "REWRITE",
          "    Write the current settings into the config file.");

  private final Config config;
  private final Runnable resetStatistics;
  private final Background background;
  private final ConfigSetListener shared;

  /**
   * @param resetStatistics runs for CONFIG RESETSTAT, on an event loop
   * @param background writes the config file, and applies the settings that use files
   * @param shared notified of changes by CONFIG SET
   */
  public ConfigCommands(
      Config config, Runnable resetStatistics, Background background, ConfigSetListener shared) {
    this.config = config;
    this.shared = shared;
    this.resetStatistics = resetStatistics;
    this.background = background;
  }

  /** The rows for the command table, with further subcommands. */
  public List<CommandSpec> rows(CommandSpec... more) {
    Stream<CommandSpec> own =
        Stream.of(
            of("get", -3, this::get)
                .complexity("O(N) with N settings times patterns")
                .summary("Shows settings."),
            CommandSpec.named("config|help", 2, SERVER, HELP)
                .flags(LOADING, STALE)
                .since("5.0.0")
                .summary("Explains the subcommands."),
            of("resetstat", 2, this::resetStatistics).summary("Resets the statistics."),
            of("rewrite", 2, this::rewrite)
                .since("2.8.0")
                .summary("Writes the current settings into the config file."),
            of("set", -4, this::set)
                .secrets(ConfigCommands::secrets)
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .complexity("O(N) with N settings named")
                .summary("Changes settings while the node runs."));
    return List.of(
        CommandSpec.container(
                "config", SERVER, Stream.concat(own, Stream.of(more)).toArray(CommandSpec[]::new))
            .since("2.0.0")
            .complexity("Depends on the subcommand")
            .summary("Shows and changes settings."));
  }

  private static CommandSpec of(String name, int arity, Handler handler) {
    return CommandSpec.named("config|" + name, arity, SERVER, handler)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE)
        .since("2.0.0");
  }

  private void get(Invocation call) {
    reply(call, config.find(names(call)));
  }

  static List<String> names(Invocation call) {
    return IntStream.range(2, call.argumentCount()).mapToObj(i -> text(call, i)).toList();
  }

  static void reply(Invocation call, Map<String, String> found) {
    call.reply(out -> {
      out.map(found.size());
      found.forEach((name, value) -> {
        out.bulk(name);
        out.bulk(value);
      });
    });
  }

  /** The positions of secret values in a CONFIG SET call. */
  static List<Integer> secrets(byte[][] arguments) {
    List<Integer> secrets = new ArrayList<>();
    for (int i = 2; i + 1 < arguments.length; i += 2) {
      if (Settings.find(Bytes.text(arguments[i])).filter(Setting::isSecret).isPresent()) {
        secrets.add(i + 1);
      }
    }
    return secrets;
  }

  static List<Config.Change> changes(Invocation call) {
    if (call.argumentCount() % 2 != 0) {
      throw CommandException.syntaxError();
    }
    List<Config.Change> changes = new ArrayList<>();
    for (int i = 2; i < call.argumentCount(); i += 2) {
      if (call.argumentIs(i, "REQUIREPASS")
          && !Arrays.equals(
              text(call, i + 1).getBytes(StandardCharsets.UTF_8), call.argument(i + 1))) {
        // decoding would alter it, and lock all clients out
        throw refusal(
            ConfigException.rejected(
                text(call, i), "not UTF-8; set a binary password with ACL SETUSER"));
      }
      changes.add(new Config.Change(text(call, i), text(call, i + 1)));
    }
    return changes;
  }

  private void set(Invocation call) {
    List<Config.Change> changes = changes(call);
    if (!call.mayWait()) {
      apply(changes);
      shared.changed(changes, () -> {});
      call.replyOk();
    } else if (changes.stream().anyMatch(ConfigCommands::usesFiles)) {
      background.run(
          call,
          () -> {
            apply(changes);
            return ReplyWriter::ok;
          },
          ok -> shared.changed(changes, () -> call.reply(ok)));
    } else {
      apply(changes);
      shared.changed(changes, call::replyOk);
    }
  }

  /** Whether a change reads certificates or saves the ring. */
  private static boolean usesFiles(Config.Change change) {
    return change.name().toLowerCase(Locale.ROOT).startsWith("tls-")
        || change.isOf(ClusterSettings.KEEP_TOGETHER);
  }

  private void apply(List<Config.Change> changes) {
    try {
      config.set(changes);
    } catch (ConfigException e) {
      throw refusal(e);
    }
  }

  private void resetStatistics(Invocation call) {
    resetStatistics.run();
    call.replyOk();
  }

  private void rewrite(Invocation call) {
    background.answerOk(
        call,
        () -> {
          try {
            config.rewrite();
          } catch (ConfigException e) {
            throw refusal(e);
          }
        });
  }

  private static String text(Invocation call, int i) {
    return new String(call.argument(i), StandardCharsets.UTF_8);
  }

  static CommandException refusal(ConfigException e) {
    return new CommandException(Bytes.text(e.redisError().getBytes(StandardCharsets.UTF_8)));
  }
}
