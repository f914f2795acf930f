package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.metrics.ProcessProbe;
import dev.rondo.server.tools.bench.Training;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The part of {@code rondo prepare} that the launcher leaves to Java. */
@Command(
    name = "train",
    hidden = true,
    description = "Runs the private cluster of 'rondo prepare'.")
final class TrainCommand implements Callable<Integer> {
  private static final long NEEDED_MEGABYTES = 1800;
  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: +(\\d+) kB");

  @Option(names = "--launcher", required = true)
  private Path launcher = Path.of("");

  @Option(names = "--dir", required = true)
  private Path directory = Path.of("");

  @Option(names = "--recorder-options", required = true)
  private String recorderOptions = "";

  @Option(names = "--peer-options", required = true)
  private String peerOptions = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireMemory(Files.readString(Path.of("/proc/meminfo")), ProcessProbe.machineBytes());
    Training.run(
        launcher,
        directory,
        recorderOptions,
        peerOptions,
        line -> spec.commandLine().getErr().println("rondo: " + line));
    return 0;
  }

  /** A node may be running, and the kernel would kill it first if memory ran out. */
  static void requireMemory(String meminfo, long limitBytes) throws IOException {
    Matcher available = AVAILABLE.matcher(meminfo);
    long megabytes =
        Math.min(limitBytes >> 20, available.find() ? Long.parseLong(available.group(1)) >> 10 : 0);
    if (megabytes < NEEDED_MEGABYTES) {
      throw new IOException(
          "training needs "
              + NEEDED_MEGABYTES
              + " MB of memory, but "
              + megabytes
              + " MB are available");
    }
  }
}
