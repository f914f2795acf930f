package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.EVERYWHERE;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Setting;
import dev.rondo.server.config.SettingScope;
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
  /** Carries out CONFIG SET. */
  @FunctionalInterface
  public interface Setter {
    /**
     * Changes settings on this node, and passes them on as their {@link SettingScope} says.
     *
     * @param isForAllNodes false if the client addresses one node
     * @param done runs, on any thread, when the reachable nodes use them
     * @throws ConfigException if this node refuses one
     */
    void set(List<Config.Change> changes, boolean isForAllNodes, Runnable done);
  }

  private static final Handler HELP =
      HelpReply.of(
          "CONFIG",
          "GET <pattern> [<pattern> ...]",
          "    Show the settings whose names match one of the glob-style patterns.",
          "SET <setting> <value> [<setting> <value> ...]",
          "    Change settings: all of them, or none when one is refused.",
          "CHECK <setting> <value> [<setting> <value> ...]",
          "    Check the values as SET does, and change nothing.",
          "SHARE <setting> <value> [<setting> <value> ...]",
          "    Change settings on all nodes permanently.",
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
  private final Setter setter;

  /**
   * @param resetStatistics runs for CONFIG RESETSTAT, on an event loop
   * @param background writes the config file, and applies the settings that use files
   */
  public ConfigCommands(
      Config config, Runnable resetStatistics, Background background, Setter setter) {
    this.config = config;
    this.setter = setter;
    this.resetStatistics = resetStatistics;
    this.background = background;
  }

  /** The rows for the command table, with further subcommands. */
  public List<CommandSpec> rows(CommandSpec... more) {
    Stream<CommandSpec> own =
        Stream.of(
            CommandSpec.named("config|check", -4, CommandGroup.RONDO, this::check)
                .flags(ADMIN, NOSCRIPT, LOADING, STALE, EVERYWHERE)
                .secrets(ConfigCommands::secrets)
                .summary(
                    "Checks whether the nodes accept values of settings, and changes nothing."),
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
                .flags(EVERYWHERE)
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
    for (Config.Change change : changes) {
      if (call.command().isForThisNode() && SettingScope.CLUSTER.includes(change)) {
        throw refusal(
            ConfigException.rejected(
                change.name(), "it cannot differ between nodes; omit THISNODE"));
      }
    }
    boolean isForAllNodes = AllNodes.areConcerned(call);
    afterCheck(
        call,
        changes,
        () -> {
          if (!call.mayWait()) {
            apply(changes, isForAllNodes, () -> {});
            call.replyOk();
          } else if (changes.stream().anyMatch(ConfigCommands::usesFiles)) {
            background.start(call, () -> apply(changes, isForAllNodes, call::replyOk));
          } else {
            apply(changes, isForAllNodes, call::replyOk);
          }
        });
  }

  private void check(Invocation call) {
    ConfigSharing.requirePermission(call, "set");
    afterCheck(call, changes(call), call::replyOk);
  }

  /** Continues if all nodes that a call concerns accept its changes. */
  private void afterCheck(Invocation call, List<Config.Change> changes, Runnable next) {
    try {
      config.check(changes);
    } catch (ConfigException e) {
      throw refusal(e);
    }
    List<Config.Change> ofAllNodes = Lists.filter(changes, SettingScope.SERVER::includes);
    if (ofAllNodes.isEmpty()) {
      next.run();
      return;
    }
    AllNodes.ask(
        call,
        checkOf(ofAllNodes),
        others -> {
          others.failures().forEach(ConfigCommands::refuse);
          next.run();
        });
  }

  private static byte[][] checkOf(List<Config.Change> changes) {
    return Stream.concat(
            Stream.of("config", "check"),
            changes.stream().flatMap(change -> Stream.of(change.name(), change.value())))
        .map(word -> word.getBytes(StandardCharsets.UTF_8))
        .toArray(byte[][]::new);
  }

  private static void refuse(NodeId node, Throwable failure) {
    throw failure instanceof CommandException error
        ? CommandException.refusal(error.reply() + " (node " + node + ")")
        : ClusterException.unavailable(
            "node " + node + " did not answer, so no setting was changed");
  }

  /** Whether a change reads certificates. */
  private static boolean usesFiles(Config.Change change) {
    return change.name().toLowerCase(Locale.ROOT).startsWith("tls-");
  }

  private void apply(List<Config.Change> changes, boolean isForAllNodes, Runnable done) {
    try {
      setter.set(changes, isForAllNodes, done);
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
    return CommandException.refusal(Bytes.text(e.redisError().getBytes(StandardCharsets.UTF_8)));
  }
}
