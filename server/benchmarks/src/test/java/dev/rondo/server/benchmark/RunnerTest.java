package dev.rondo.server.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunnerTest {
  @Test
  void roundsAlternateAndRatiosPairThem() throws Exception {
    Iterator<Double> values = List.of(1000.0, 500.0, 3000.0, 4000.0, 2000.0, 200.0).iterator();
    Rounds<String, Double> runs = Rounds.inTurns(3, List.of("a", "b"), _ -> values.next());
    Table table = new Table("a", "b over a");
    table.row(runs.of("a", value -> value).text(0), runs.ratio("b", "a", value -> value).text(2));
    assertThat(table.toString().lines())
        .containsExactly(
            "| a | b over a |", "| --- | --- |", "| 2,000 (1,000 - 4,000) | 0.50 (0.10 - 0.75) |");
  }

  @Test
  void averagesAnEvenNumberOfRounds() {
    Sample sample = new Sample(List.of(8.0, 2.0));
    assertThat(sample.median()).isEqualTo(5);
    assertThat(Sample.number(sample.geometricMean(), 3)).isEqualTo("4.000");
  }

  @Test
  void theScriptListsEveryWorkload() throws IOException {
    String script = Files.readString(Testbed.ROOT.resolve("scripts/dev/benchmark"));
    assertThat(Runner.commandLine().getSubcommands().keySet())
        .allMatch(name -> script.contains("\n  " + name + " "));
  }

  @Test
  void aFamilysCommandRepeatsItsEnd() {
    assertThat(FamiliesBenchmark.tests())
        .filteredOn(test -> test.name().matches("exists|xadd-small"))
        .extracting(FamiliesBenchmark.Test::command)
        .containsExactly("EXISTS" + " s:#".repeat(10), "XADD x:# MAXLEN 3 * f v");
  }

  @Test
  void replacesOnlyTheNamedTables() {
    String page = "<!-- a: begin -->%s<!-- a: end --> <!-- ab: begin -->kept<!-- ab: end -->";
    assertThat(Benchmark.tablesIn(page.formatted("\nold\n"), "a").replaceAll("new"))
        .isEqualTo(page.formatted("new"));
  }

  @ParameterizedTest
  @CsvSource({
    "web strings,unknown workload strings",
    "web page/49 -- --io-threads 1,more connections",
    "mix --write nowhere,lacks <!-- nowhere: begin -->",
    "web strings --write web,unknown workload strings",
    "soak --minutes 2000,at most 1200",
    "commands --scenarios flood,unknown scenario flood",
    "commands --single,need --cluster",
    "families lists tables,unknown family or test tables",
    "collections --columns disk:1,a column is",
    "mix --rounds 0,positive number",
    "churn --seconds 100,six intervals",
    "restarts --parts flood,flood"
  })
  void refusesWrongArguments(String arguments, String message) {
    StringWriter err = new StringWriter();
    assertThat(
            Runner.execute(Runner.commandLine().setErr(new PrintWriter(err)), arguments.split(" ")))
        .isEqualTo(2);
    assertThat(err.toString().lines().findFirst().orElseThrow()).contains(message);
  }
}
