package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupException;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.redis.bulk.Sleeper;
import dev.rondo.storage.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/**
 * The root of the command line: contains all commands, and turns failures into one line and an exit
 * code.
 */
@Command(
    name = "rondo",
    description = "A Redis-compatible session store with no single point of failure.",
    synopsisSubcommandLabel = "COMMAND",
    footerHeading = "%nEnvironment:%n",
    footer = {
      "  JAVA_HOME        Java installation to use, version 17 or newer. Default: java on the PATH",
      "  RONDO_JAVA_OPTS  Additional options for the server's JVM. They override the computed options.",
      "  RONDO_LIB        Directory with Rondo's jars. Default: that of the installation or last build"
    })
public final class RondoCli implements Runnable {
  private static final int HELP_WIDTH = 100;
  private static final String SETTINGS_SECTION = "settings";

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Sleeper sleeper;

  private RondoCli(Sleeper sleeper) {
    this.sleeper = sleeper;
  }

  /** The sleeper of the command line that a subcommand belongs to. */
  static Sleeper sleeperOf(CommandSpec command) {
    return ((RondoCli) command.root().userObject()).sleeper;
  }

  /**
   * Makes the command line.
   *
   * @param starter starts a node for {@code rondo server}
   * @param environment the environment variables
   */
  public static CommandLine create(NodeStarter starter, Map<String, String> environment) {
    return create(starter, environment, Sleeper.SYSTEM);
  }

  static CommandLine create(NodeStarter starter, Map<String, String> environment, Sleeper sleeper) {
    CommandLine line = forNode(starter, environment, sleeper);
    Stream.of(
            new PingCommand(),
            new DoctorCommand(),
            new StatusCommand(),
            new NodesCommand(),
            new RingCommand(),
            new KeyCommand(),
            new LeaveCommand(),
            new ReplaceCommand(),
            new WeighCommand(),
            new CancelCommand(),
            new ForgetCommand(),
            new MergeCommand(),
            new ServeAloneCommand(),
            new RepairCommand(),
            new BackupCommand(),
            new RestoreCommand(),
            new UndoFlushCommand(),
            new ImportCommand(environment),
            new ExportCommand(environment),
            new HotspotsCommand(),
            new RebalanceCommand(),
            new PlanCommand(),
            new BenchCommand(environment),
            new PrepareCommand(),
            new TrainCommand(),
            new ConfigCommand(),
            new VersionCommand())
        .forEach(command -> line.addSubcommand(withHelp(new CommandLine(command))));
    return configured(line.addSubcommand(new HelpCommand()))
        .setDefaultValueProvider(NodeOptions.defaults(environment));
  }

  /**
   * Runs a command and returns its exit code. To start a node faster, the other commands are not
   * loaded, because their options are found by reflection.
   */
  public static int execute(
      NodeStarter starter, Map<String, String> environment, String... arguments) {
    CommandLine forNode = forNode(starter, environment, Sleeper.SYSTEM);
    boolean suffices = arguments.length > 0 && forNode.getSubcommands().containsKey(arguments[0]);
    return (suffices ? configured(forNode) : create(starter, environment)).execute(arguments);
  }

  private static CommandLine forNode(
      NodeStarter starter, Map<String, String> environment, Sleeper sleeper) {
    return withHelp(new CommandLine(new RondoCli(sleeper)))
        .addSubcommand(withHelp(settingsCommand(new ServerCommand(starter, environment))))
        .addSubcommand(settingsCommand(new JvmOptionsCommand(environment)));
  }

  /** Applies to the subcommands that were added before. */
  private static CommandLine configured(CommandLine line) {
    line.setUsageHelpWidth(HELP_WIDTH);
    line.setExpandAtFiles(false);
    line.setExecutionExceptionHandler(RondoCli::failed);
    return line;
  }

  private static CommandLine withHelp(CommandLine line) {
    line.getSubcommands().values().forEach(RondoCli::withHelp);
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder("--help")
                .usageHelp(true)
                .arity("0")
                .description("Shows this help.")
                .build());
    return line;
  }

  /** A command whose arguments are settings: they are passed on as they are, see ConfigSources. */
  private static CommandLine settingsCommand(Object command) {
    CommandLine line = new CommandLine(command).setUnmatchedOptionsArePositionalParams(true);
    line.getHelpSectionMap().put(SETTINGS_SECTION, _ -> SettingsText.help());
    List<String> sections = new ArrayList<>(line.getHelpSectionKeys());
    sections.add(SETTINGS_SECTION);
    line.setHelpSectionKeys(sections);
    return line;
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "Which command?");
  }

  private static int failed(Exception failure, CommandLine line, CommandLine.ParseResult parsed)
      throws Exception {
    if (failure instanceof ConfigException
        || failure instanceof StoreException
        || failure instanceof BackupException
        || failure instanceof IOException) {
      line.getErr().println("rondo: " + KeyNames.messageOf(failure, line.getParseResult()));
      return CommandLine.ExitCode.SOFTWARE;
    }
    throw failure;
  }
}
