package dev.rondo.server.tools.cli;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.config.NetworkSettings;
import dev.rondo.server.config.ProcessSettings;
import dev.rondo.server.config.ProcessSettings.Supervisor;
import dev.rondo.server.config.StorageSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code rondo server}: runs a node until it is stopped. When it serves clients it prints one line,
 * {@code rondo ready on 127.0.0.1:6379 (data in /var/lib/rondo, pid 123)}. SIGTERM and SIGINT stop
 * it with all data on disk.
 *
 * <p>A JVM cannot move itself into the background: with {@code daemonize yes} the script {@code
 * scripts/rondo} starts it there, and returns when the node closes its output.
 */
@Command(
    name = "server",
    description = "Runs a node, in the foreground unless daemonize is set.",
    customSynopsis = "rondo server [CONFIG-FILE] [--SETTING VALUE...]...")
final class ServerCommand implements Callable<Integer> {

  /** The system property by which the launcher says that it started the node in the background. */
  static final String IN_BACKGROUND = "rondo.background";

  private static final String LOOPBACK = "127.0.0.1";

  private final NodeStarter starter;
  private final Map<String, String> environment;

  @Parameters(arity = "0..*", hidden = true)
  private List<String> arguments = List.of();

  @Spec private CommandSpec spec = CommandSpec.create();

  ServerCommand(NodeStarter starter, Map<String, String> environment) {
    this.starter = starter;
    this.environment = environment;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Config config = new ConfigSources(environment, arguments).resolve();
    // not a constant: the launcher loads this class, and would wait for the logging to start
    Logger log = LoggerFactory.getLogger(ServerCommand.class);
    LogLevels.follow(config);
    LogFileAppender.use(config);
    for (String note : config.notes()) {
      log.warn("event=setting-ignored {}", note);
    }
    boolean inBackground = Boolean.getBoolean(IN_BACKGROUND);
    Systemd systemd = Systemd.of(config, environment);
    if (!inBackground && needsBackground(config, systemd)) {
      log.warn("event=setting-ignored daemonize has an effect with scripts/rondo only");
    }
    Supervisor supervisor = config.get(ProcessSettings.SUPERVISED);
    if (!systemd.isWaiting() && supervisor != Supervisor.NO && supervisor != Supervisor.AUTO) {
      log.warn("event=setting-ignored supervised has no effect: there is no NOTIFY_SOCKET");
    }
    NodeStarter.Node node = starter.start(config);
    PidFile pidFile = PidFile.write(config);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> stop(node, systemd, pidFile), "rondo-stop"));
    PrintWriter out = spec.commandLine().getOut();
    out.println(readyLine(node.address(), config));
    out.flush();
    systemd.ready();
    if (inBackground) {
      // the JVM redirects the closed streams to /dev/null
      System.out.close();
      System.err.close();
    }
    node.awaitShutdown();
    String refusal = node.refusal();
    if (refusal != null) {
      throw new IOException(refusal);
    }
    return 0;
  }

  /** Whether the settings ask for a node in the background. */
  static boolean needsBackground(Config config, Systemd systemd) {
    return config.get(ProcessSettings.DAEMONIZE) && !systemd.isWaiting();
  }

  /** The process ends when this returns, so it waits also for a shutdown that began elsewhere. */
  private static void stop(NodeStarter.Node node, Systemd systemd, PidFile pidFile) {
    systemd.stopping();
    try {
      try {
        node.awaitTurnToStop();
      } finally {
        node.shutdown();
      }
      node.awaitShutdown();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    pidFile.delete();
    LogAppender.flushAll();
  }

  private static String readyLine(@Nullable InetSocketAddress address, Config config) {
    return "rondo ready on %s (data in %s, pid %d)"
        .formatted(
            address == null ? config.get(NetworkSettings.UNIXSOCKET) : text(address),
            config.get(StorageSettings.DIR).toAbsolutePath().normalize(),
            ProcessHandle.current().pid());
  }

  /** An address that clients on this machine can use. */
  private static String text(InetSocketAddress address) {
    InetAddress bound = address.getAddress();
    String host = bound.isAnyLocalAddress() ? LOOPBACK : bound.getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }
}
