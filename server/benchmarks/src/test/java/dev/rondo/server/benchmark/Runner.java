package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The program behind {@code scripts/dev/benchmark}. Each workload is a {@link Benchmark}. */
@Command(
    name = "scripts/dev/benchmark",
    subcommands = {
      WebBenchmark.class,
      LibraryBenchmark.SpringSession.class,
      LibraryBenchmark.BullMq.class,
      MixBenchmark.class,
      LoopsBenchmark.class,
      RegionsBenchmark.class,
      RestartsBenchmark.class,
      FailoverBenchmark.class,
      SoakBenchmark.class,
      ChurnBenchmark.class,
      CompressionBenchmark.class,
      OverwriteBenchmark.class,
      CommandsBenchmark.class,
      FamiliesBenchmark.class,
      CollectionsBenchmark.class,
      LargeBenchmark.class,
      ImportBenchmark.class,
      CeilingsBenchmark.class,
      CollectorBenchmark.class,
      PlanBenchmark.class,
      TransactionsBenchmark.class
    })
final class Runner {
  private Runner() {}

  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    System.exit(execute(commandLine(), arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new Runner())
        .registerConverter(int.class, Benchmark::positive)
        .registerConverter(Integer.class, Benchmark::positive)
        .setOut(new PrintWriter(System.out, true, UTF_8))
        .setUsageHelpWidth(100)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOverwrittenOptionsAllowed(true)
        .setExecutionExceptionHandler((failure, line, _) -> {
          if (!(failure instanceof IOException)) {
            throw failure;
          }
          line.getErr().println("benchmark: " + failure.getMessage());
          return CommandLine.ExitCode.SOFTWARE;
        });
  }

  /** The arguments after {@code --} are options of Rondo's nodes. */
  static int execute(CommandLine line, String... arguments) {
    List<String> own = Stream.of(arguments).takeWhile(word -> !word.equals("--")).toList();
    for (CommandLine each : line.getSubcommands().values()) {
      each.<Benchmark>getCommand().nodeOptions =
          Stream.of(arguments).skip(own.size() + 1L).toList();
    }
    return line.execute(own.toArray(String[]::new));
  }
}
