package dev.rondo.server.tools.cli;

import dev.rondo.server.config.Setting;
import dev.rondo.server.config.Settings;
import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code rondo config --defaults}: prints a config file with every setting, its meaning and its
 * default. Its subcommands are for the settings of all nodes.
 */
@Command(
    name = "config",
    description = "Manages cluster-wide settings, or prints a documented config file.")
final class ConfigCommand implements Callable<Integer> {
  @Option(
      names = "--defaults",
      description = "Prints a config file with the description and default of every setting.")
  private boolean defaults;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    if (!defaults) {
      throw new ParameterException(spec.commandLine(), "--defaults is required");
    }
    spec.commandLine().getOut().print(SettingsText.configFile());
    spec.commandLine().getOut().flush();
    return 0;
  }

  @Command(
      name = "set",
      description = "Changes settings on all nodes, including nodes that start or join later.")
  void set(
      @Mixin NodeOptions node,
      @Parameters(
              paramLabel = "NAME VALUE",
              arity = "2..*",
              hideParamSyntax = true,
              description = "One or more settings, each followed by its new value.")
          List<String> words)
      throws IOException, InterruptedException {
    spec.commandLine().getOut().println(ask(node, "SHARE", words));
  }

  @Command(
      name = "unset",
      description = "Removes a cluster-wide setting, so that each node uses its own value again.")
  void unset(
      @Mixin NodeOptions node,
      @Parameters(paramLabel = "NAME", description = "Name of the setting.") String name)
      throws IOException, InterruptedException {
    if (ask(node, "UNSHARE", List.of(name)).number() == 0) {
      throw new IOException(name + " has no value for all nodes");
    }
    spec.commandLine().getOut().println("OK");
  }

  @Command(name = "list", description = "Lists the settings that were changed cluster-wide.")
  void list(@Mixin NodeOptions node) throws IOException, InterruptedException {
    List<RedisValue> words = ask(node, "SHARED", List.of()).items();
    for (int i = 0; i + 1 < words.size(); i += 2) {
      boolean isSecret =
          Settings.find(words.get(i).toString()).filter(Setting::isSecret).isPresent();
      spec.commandLine()
          .getOut()
          .println(words.get(i) + " " + (isSecret ? "(secret)" : words.get(i + 1)));
    }
  }

  private static RedisValue ask(NodeOptions node, String subcommand, List<String> words)
      throws IOException, InterruptedException {
    return node.ask(
            List.of(Stream.concat(Stream.of("CONFIG", subcommand), words.stream()).toList()))
        .getFirst();
  }
}
