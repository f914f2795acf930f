package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.SessionWorkload;
import dev.rondo.server.tools.bench.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A named workload. Its tables go to standard output, and its progress to standard error. */
@Command(
    sortOptions = false,
    showDefaultValues = true,
    footer = "Options after -- go to Rondo's nodes.")
abstract class Benchmark implements Callable<Integer> {
  @Option(names = "--port", description = "The first port of the servers; 0 chooses free ones.")
  int port;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  @Spec CommandSpec spec;
  List<String> nodeOptions = List.of();

  /** Converts an option that must be at least 1. */
  static final class Positive implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.matches("[1-9]\\d{0,8}")) {
        throw new CommandLine.TypeConversionException("it must be a positive number");
      }
      return Integer.valueOf(text);
    }
  }

  abstract void run(Testbed testbed) throws Exception;

  @Override
  public final Integer call() throws Exception {
    try (Testbed testbed = new Testbed(port, nodeOptions)) {
      run(testbed);
      List<String> words =
          new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
      if (!nodeOptions.isEmpty()) {
        words.add("--");
        words.addAll(nodeOptions);
      }
      print(
          "Measured with `scripts/benchmark %s` on %s."
              .formatted(String.join(" ", words), testbed));
    }
    return 0;
  }

  final void print(Object paragraph) {
    spec.commandLine().getOut().println(paragraph + "\n");
  }

  final void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }

  static void progress(String line) {
    System.err.println("# " + line);
  }

  static Workload workload(Workload.Mix mix, int sessions) {
    return Workload.of(mix, Servers.PREFIX, sessions, new SplittableRandom());
  }

  static Workload strings(String prefix, int sessions, int bytes, boolean isRealistic) {
    return new SessionWorkload(
        Workload.Mix.STRINGS, prefix, sessions, bytes, isRealistic, 86_400, new SplittableRandom());
  }
}
