package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.SessionWorkload;
import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  @Option(
      names = "--port",
      converter = OrZero.class,
      description = "The first port of the servers; 0 chooses free ones.")
  int port;

  @Option(names = "--jars", description = "The server/target/rondo/lib of another build.")
  String jars = System.getenv("RONDO_LIB");

  @Option(names = "--write", description = "Replaces the tables of this name in RESULTS.md.")
  String section;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  @Spec CommandSpec spec;
  List<String> nodeOptions = List.of();
  private final StringBuilder printed = new StringBuilder();

  /** Converts every number, unless its option names {@link OrZero}. */
  static int positive(String text) {
    if (!text.matches("[1-9]\\d{0,8}")) {
      throw new CommandLine.TypeConversionException("it must be a positive number");
    }
    return Integer.parseInt(text);
  }

  static final class OrZero implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return text.equals("0") ? 0 : positive(text);
    }
  }

  interface Step {
    void run() throws Exception;
  }

  abstract void run(Testbed testbed) throws Exception;

  @Override
  public final Integer call() throws Exception {
    Path page = section == null ? null : pageWithMarkers();
    try (Testbed testbed = new Testbed(port, jars, nodeOptions)) {
      run(testbed);
      List<String> own = spec.root().commandLine().getParseResult().originalArgs();
      String command =
          Testbed.words(own, "--", nodeOptions).stream()
              .map(word -> word.matches("\\S+") ? word : "'" + word + "'")
              .collect(Collectors.joining(" "))
              .replaceAll(" --write[ =]\\S+| --$", "");
      print("Measured with `scripts/dev/benchmark %s` on %s.".formatted(command, testbed));
    }
    if (section != null) {
      String tables = Matcher.quoteReplacement("\n\n" + printed);
      Files.writeString(page, tablesIn(Files.readString(page), section).replaceFirst(tables));
    }
    return 0;
  }

  private Path pageWithMarkers() throws IOException {
    Path page = Testbed.ROOT.resolve("docs/reference/RESULTS.md");
    require(
        tablesIn(Files.readString(page), section).find(),
        "RESULTS.md lacks <!-- %s: begin --> and <!-- %s: end -->".formatted(section, section));
    return page;
  }

  static Matcher tablesIn(String page, String name) {
    String marker = "<!-- " + Pattern.quote(name);
    return Pattern.compile("(?s)(?<=" + marker + ": begin -->).*?(?=" + marker + ": end -->)")
        .matcher(page);
  }

  final void print(Object paragraph) {
    printed.append(paragraph).append("\n\n");
    spec.commandLine().getOut().println(paragraph + "\n");
  }

  static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  static double seconds(Step step) throws Exception {
    long began = System.nanoTime();
    step.run();
    return secondsSince(began);
  }

  /** Splits at spaces and commas. */
  static List<String> listed(String words) {
    return Stream.of(words.split("[ ,]", -1)).filter(word -> !word.isEmpty()).toList();
  }

  static <T> Future<T> inBackground(Callable<T> task) {
    FutureTask<T> future = new FutureTask<>(task);
    new Thread(future, "benchmark").start();
    return future;
  }

  final void require(boolean condition, String otherwise) {
    if (!condition) {
      throw refusal(otherwise);
    }
  }

  final ParameterException refusal(String reason) {
    return new ParameterException(spec.commandLine(), reason);
  }

  static void progress(String line) {
    System.err.println("# " + line);
  }

  static Workload workload(Workload.Mix mix, int sessions) {
    return Workload.of(mix, Servers.PREFIX, sessions, new SplittableRandom());
  }

  static Workload strings(String prefix, int sessions, int bytes, boolean isRealistic) {
    int size = Math.max(bytes, SessionWorkload.MIN_BYTES);
    return new SessionWorkload(
        Workload.Mix.STRINGS, prefix, sessions, size, isRealistic, 86_400, new SplittableRandom());
  }
}
