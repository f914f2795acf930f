package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "web",
    description = {
      "The web requests of rondo bench on Rondo and on Redis, in about 15 minutes.",
      "If Rondo has several nodes, Redis has two replicas, and is also measured with WAIT 1"
          + " after each write. CPU time and latency are"
          + " measured at a fixed rate, and the highest throughput with 48 requests in flight."
    })
final class WebBenchmark extends Benchmark {
  private static final Pattern CASE =
      Pattern.compile("([a-z-]+)(?:/([1-9]\\d?))?(?:@([1-9]\\d{0,6}))?");

  @Option(names = "--nodes", description = "Rondo's nodes.")
  int nodes = 3;

  @Option(
      names = "--sessions",
      description = "Sessions; the large sets have ten times as many members.")
  int sessions = 20_000;

  @Option(names = "--rounds", description = "Measurements of each side.")
  int rounds = 3;

  @Option(
      names = "--seconds",
      description = "A round at the fixed rate. One at the highest throughput takes half as long.")
  int seconds = 3;

  @Option(names = "--warm-up", description = "Seconds of load on Rondo before the first round.")
  int warmUp = 180;

  @Option(names = "--against", description = "Also measures nodes of these jars, in turns.")
  String against;

  @Parameters(paramLabel = "WORKLOAD[/CONNECTIONS][@RATE]", description = "The rows of the tables.")
  List<String> names =
      List.of(
          "express",
          "spring",
          "spring-indexed",
          "spring-indexed/3",
          "login",
          "php",
          "limiter",
          "timeline",
          "post",
          "like",
          "presence",
          "counter",
          "page",
          "page/3");

  private record Case(String name, Workload.Mix mix, int connections, int rate) {}

  /**
   * @param waits whether {@code WAIT 1} follows each write
   */
  private record Side(Case test, Servers servers, Workload workload, boolean waits) {
    Result measure(boolean isClosedLoop, double seconds) throws IOException {
      Duration duration = Duration.ofMillis(Math.round(1000 * seconds));
      int rate = isClosedLoop ? 0 : test.rate;
      return servers.measure(
          workload, Bench.Load.of(Servers.CLIENTS, test.connections, rate, duration), waits);
    }

    Side waiting() {
      return new Side(test, servers, workload, true);
    }

    String name() {
      return servers + (waits ? " with WAIT" : "");
    }

    @Override
    public String toString() {
      return test.name + " on " + name();
    }
  }

  /** A column of a table, with a sample for each case. */
  private record Column(String heading, List<Sample> samples, int decimals, boolean showsRange) {
    String cell(int row) {
      Sample sample = samples.get(row);
      return showsRange ? sample.text(decimals) : Sample.number(sample.median(), decimals);
    }

    String mean() {
      Sample medians = new Sample(samples.stream().map(Sample::median).toList());
      return Sample.number(medians.geometricMean(), decimals);
    }
  }

  /** One figure of all products, each of which has a side for each case. Rondo is the last. */
  private record Figure(
      List<List<Side>> products, Rounds<Side, Result> runs, ToDoubleFunction<Result> value) {
    List<Column> absolute(String prefix, int decimals) {
      return products.stream()
          .map(sides ->
              new Column(
                  prefix + sides.getFirst().name(),
                  sides.stream().map(side -> runs.of(side, value)).toList(),
                  decimals,
                  false))
          .toList();
    }

    List<Column> relative() {
      return products.subList(0, products.size() - 1).stream()
          .map(peer -> relativeTo(peer, "Rondo relative to " + peer.getFirst().name(), true))
          .toList();
    }

    Column relativeTo(List<Side> peer, String heading, boolean showsRange) {
      List<Side> rondo = products.getLast();
      List<Sample> ratios =
          IntStream.range(0, peer.size())
              .mapToObj(i -> runs.ratio(rondo.get(i), peer.get(i), value))
              .toList();
      return new Column(heading, ratios, 2, showsRange);
    }
  }

  @Override
  void run(Testbed testbed) throws Exception {
    List<Case> cases = names.stream().distinct().map(this::parse).toList();
    List<Side> redis = fill(testbed.redis(nodes == 1 ? 0 : 2), cases);
    List<Side> rondo = fill(testbed.rondo(nodes), cases);
    List<List<Side>> products = new ArrayList<>(List.of(redis));
    if (nodes > 1) {
      products.add(redis.stream().map(Side::waiting).toList());
    }
    List<Side> other =
        against == null ? List.of() : fill(testbed.otherRondo(nodes, against), cases);
    if (against != null) {
      products.add(other);
    }
    products.add(rondo);
    progress("warming up");
    // A light and a full load take different branches, for which Java compiles again.
    for (int pass = 0; pass < 4; pass++) {
      for (Side side : Stream.concat(rondo.stream(), other.stream()).toList()) {
        side.measure(pass % 2 == 0, warmUp / 4.0 / cases.size());
      }
    }
    List<Side> sides = new ArrayList<>();
    for (int i = 0; i < cases.size(); i++) {
      for (List<Side> product : products) {
        sides.add(product.get(i));
      }
    }
    Rounds<Side, Result> fixed =
        Rounds.inTurns(rounds, sides, side -> side.measure(false, seconds));
    Rounds<Side, Result> full =
        Rounds.inTurns(rounds, sides, side -> side.measure(true, seconds / 2.0));
    report(cases, products, fixed, full);
  }

  private void report(
      List<Case> cases,
      List<List<Side>> products,
      Rounds<Side, Result> fixed,
      Rounds<Side, Result> full) {
    Figure throughput = new Figure(products, full, Result::throughput);
    print(
        table(
            "highest throughput per second",
            cases,
            List.of(throughput.absolute("", 0), throughput.relative())));

    List<Sample> rates =
        cases.stream().map(test -> new Sample(List.of((double) test.rate))).toList();
    Figure cpu = new Figure(products, fixed, Result::cpuWithoutCompiler);
    Column withCompiler =
        new Figure(products, fixed, Result::cpu)
            .relativeTo(products.getFirst(), "relative to Redis, with the JIT compiler", false);
    print(
        table(
            "CPU time per request, µs",
            cases,
            List.of(
                List.of(new Column("fixed rate", rates, 0, false)),
                cpu.absolute("", 0),
                cpu.relative(),
                List.of(withCompiler))));

    print(
        table(
            "latency at the fixed rate, ms",
            cases,
            List.of(
                new Figure(products, fixed, Result::p50).absolute("p50, ", 2),
                new Figure(products, fixed, Result::p99).absolute("p99, ", 1))));
    print(
        products.stream()
            .map(sides ->
                sides.getFirst().name() + " " + (failures(fixed, sides) + failures(full, sides)))
            .collect(Collectors.joining(", ", "Failed requests: ", ".")));
  }

  private Case parse(String name) {
    Matcher parts = CASE.matcher(name);
    Optional<Workload.Mix> mix =
        parts.matches() ? Workload.Mix.labelled(parts.group(1)) : Optional.empty();
    require(mix.isPresent() && mix.get().isWeb(), "unknown workload " + name);
    int connections = parts.group(2) == null ? Servers.CLIENTS : Integer.parseInt(parts.group(2));
    require(connections <= Servers.CLIENTS, name + " has more connections than clients");
    return new Case(
        name,
        mix.get(),
        connections,
        parts.group(3) == null ? rateOf(mix.get()) : Integer.parseInt(parts.group(3)));
  }

  /** Rates that three nodes sustain on two shared CPUs. */
  private static int rateOf(Workload.Mix mix) {
    return switch (mix) {
      case LOGIN -> 100;
      case PAGE -> 400;
      case TIMELINE -> 500;
      case SPRING_INDEXED, LIKE -> 600;
      case PHP -> 1000;
      case SPRING, POST -> 1250;
      case LIMITER, PRESENCE -> 1500;
      default -> 2500;
    };
  }

  private List<Side> fill(Servers servers, List<Case> cases) throws IOException {
    progress("filling " + servers);
    Map<Workload.Mix, Workload> workloads = new EnumMap<>(Workload.Mix.class);
    for (Case test : cases) {
      workloads.computeIfAbsent(test.mix, mix -> workload(mix, sessions));
    }
    for (Workload workload : workloads.values()) {
      servers.fill(workload);
    }
    return cases.stream()
        .map(test -> new Side(test, servers, workloads.get(test.mix), false))
        .toList();
  }

  private static Table table(String title, List<Case> cases, List<List<Column>> groups) {
    List<Column> columns = groups.stream().flatMap(List::stream).toList();
    Table table = new Table(title, columns.stream().map(Column::heading).toList());
    for (Case test : cases) {
      int row = cases.indexOf(test);
      table.row("`" + test.name + "`", columns.stream().map(column -> column.cell(row)).toList());
    }
    if (cases.size() > 1) {
      table.row("geometric mean", columns.stream().map(Column::mean).toList());
    }
    return table;
  }

  private static long failures(Rounds<Side, Result> runs, List<Side> sides) {
    return sides.stream().mapToLong(side -> runs.of(side, Result::failures).sum()).sum();
  }
}
