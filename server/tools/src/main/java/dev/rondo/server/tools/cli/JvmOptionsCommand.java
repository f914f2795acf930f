package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.metrics.ProcessProbe;
import dev.rondo.server.config.ClusterSettings;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.config.MemoryPlan;
import dev.rondo.server.config.MonitoringSettings;
import dev.rondo.server.config.StorageSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code rondo jvm-options}: prints one line with the JVM's options for a node with these settings,
 * among them {@code -Drondo.background=true} when the node is to run in the background. It takes
 * what {@code rondo server} takes, so a script passes its arguments to both; {@code --help} among
 * them means the server's and is skipped.
 */
@Command(
    name = "jvm-options",
    description = "Prints the JVM options that 'rondo server' needs for the same arguments.",
    customSynopsis = "rondo jvm-options [CONFIG-FILE] [--SETTING VALUE...]...")
final class JvmOptionsCommand implements Callable<Integer> {
  private static final String HELP = "--help";

  private final Map<String, String> environment;

  @Parameters(arity = "0..*", hidden = true)
  private List<String> arguments = List.of();

  @Spec private CommandSpec spec = CommandSpec.create();

  JvmOptionsCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() {
    List<String> settings = arguments.stream().filter(argument -> !argument.equals(HELP)).toList();
    Config config = new ConfigSources(environment, settings).resolve();
    MemoryPlan plan = MemoryPlan.of(config, ProcessProbe.machineBytes());
    int millicores = config.get(MonitoringSettings.CAPACITY_MILLICORES);
    JvmFeatures java = JvmFeatures.detect(environment).limitedTo(millicores);
    List<String> options = new ArrayList<>(JvmOptions.of(plan, java));
    if (millicores > 0) {
      // Java ignores a pod's request. With this, the collector, the compiler, the libraries and all
      // of Rondo's pools and budgets count the same CPUs.
      options.add("-XX:ActiveProcessorCount=" + java.cpus());
    }
    options.addAll(
        ClusterSettings.isCluster(config) ? JvmOptions.ofMember(java) : JvmOptions.ofSingleNode());
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    TemporaryDirectory.option(temporary, config.get(StorageSettings.DIR)).ifPresent(options::add);
    if (ServerCommand.needsBackground(config, Systemd.of(config, environment))) {
      options.add("-D" + ServerCommand.IN_BACKGROUND + "=true");
    }
    spec.commandLine().getOut().println(String.join(" ", options));
    return 0;
  }
}
