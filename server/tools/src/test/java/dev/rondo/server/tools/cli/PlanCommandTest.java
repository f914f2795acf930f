package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.json.Json;
import dev.rondo.server.tools.bench.CpuCost;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class PlanCommandTest {
  private static final String LARGE = "--sessions 50m --reads 1m --writes 200k ";
  private static final String AS_MEASURED =
      "--sessions 1k --session-minutes 0 --disk-reads 0 --reads 5k --writes 1k --cores 2 --nodes 3 ";
  private static final CpuCost.Traffic TRAFFIC =
      new CpuCost.Traffic(Workload.Mix.STRINGS, 2000, false);
  private static final String RUN =
      Json.of(Map.of("total", 1.5, "cpu", new CpuCost(3, 150_000, 6000, 0, 3, 3L, null, TRAFFIC)));

  @TempDir Path directory;

  private static String plan(int status, String options) {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed, true);
    assertThat(
            new CommandLine(new PlanCommand()).setOut(out).setErr(out).execute(options.split(" +")))
        .as("%s", printed)
        .isEqualTo(status);
    return printed.toString();
  }

  private static int nodes(String options) {
    return figures(plan(0, options + " --json"), "nodes").getFirst();
  }

  /** The values of a field: that of the plan comes before that of a smaller setup. */
  private static List<Integer> figures(String json, String field) {
    return Pattern.compile('"' + field + "\":(\\d+)")
        .matcher(json)
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .toList();
  }

  private String costs(String json) throws IOException {
    return "--costs " + Files.writeString(directory.resolve("bench.json"), json);
  }

  @Test
  void takesItsCostsFromARun() throws IOException {
    assertThat(plan(0, AS_MEASURED + costs(RUN) + " --json"))
        .contains("\"nanos-per-request\":150000,", "\"warnings\":[]");
    assertThat(plan(0, AS_MEASURED + costs(RUN.replace("6000", "100")))).contains("nearly idle");
  }

  @Test
  void beginsWithOneAnswerForAllRegionsAndEndsWithASmallerSetup() throws IOException {
    String options = LARGE + "--regions 2 " + costs(RUN);
    int nodes = nodes(options);
    int fewer = 2 * nodes(options + " --clients cluster");

    assertThat(figures(plan(0, options + " --json"), "total-nodes"))
        .containsExactly(2 * nodes, fewer);
    assertThat(plan(0, options))
        .startsWith("%d nodes in total: 2 regions of %d".formatted(2 * nodes, nodes))
        .contains("Measured: 150 microseconds")
        .endsWith(
            fewer + " nodes would suffice with clients in cluster mode (--clients cluster).\n");
  }

  @Test
  void givenCostsReplaceTheMeasuredOnes() {
    assertThat(plan(0, LARGE + "--read-cost 5 --write-cost 10"))
        .contains("replaces the measured one");
  }

  @Test
  void namesTheLeaderOfThreeNodes() {
    assertThat(plan(0, AS_MEASURED)).contains("the leader, holds all leases");
    assertThat(plan(0, LARGE)).doesNotContain("leader");
  }

  @Test
  void theManualShowsTheRealOutput() throws IOException {
    String page = Files.readString(WorkingTree.resolve("docs/operating/SCALE.md"));
    String[] example = page.split("\\$ rondo plan ", 2)[1].split("```", 2)[0].split("\n", 2);

    assertThat(plan(0, example[0])).startsWith(example[1]);
  }

  @Test
  void cheaperRequestsNeedFewerNodes() {
    assertThat(nodes(LARGE + "--clients cluster")).isLessThan(nodes(LARGE));
    assertThat(nodes(LARGE + "--read-cost 5 --write-cost 10")).isLessThan(nodes(LARGE));
  }

  @Test
  void namesClusterClientsIfOnlyTheyFitTheLargestCluster() throws IOException {
    String load = "--sessions 50m --reads 20m --writes 0 --disk-reads 0 " + costs(RUN);

    assertThat(plan(2, load)).contains("They suffice with clients in cluster mode");
    assertThat(plan(0, load + " --clients cluster")).contains("nodes in total");
  }

  @ParameterizedTest
  @CsvSource({
    "--cores 32, counts only 10 of a node's 32 CPUs",
    "--cores 12, Set io-threads 10",
    "--regions 3 --nodes 101, at most 300 nodes in all regions",
    "--nodes 3, 3 nodes are too few",
    "--clients cluster --disk-reads 50 --disk-latency 1, the ceiling of the read threads lets a node use only",
    "--session-size 8kb, measure with --bytes 8192"
  })
  void warns(String options, String warning) throws IOException {
    assertThat(plan(0, LARGE + costs(RUN) + " " + options)).contains("Warning: ", warning);
  }

  @ParameterizedTest
  @CsvSource({
    "cpu, gpu, misses the field cpu",
    "replicas, other, not Rondo",
    "strings, hashes, workload was not strings",
    "percent\":0, percent\":7, 7 % of the requests failed",
    "servers\":3, servers\":0, out of range",
    "{, [, malformed JSON"
  })
  void refusesUnsuitableRuns(String part, String instead, String reason) throws IOException {
    assertThat(plan(2, LARGE + costs(RUN.replace(part, instead)))).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "--clients, other",
    "--nodes, 2",
    "--session-minutes, -1",
    "--disk-bandwidth, 0",
    "--read-cost, 0",
    "--costs, absent.json"
  })
  void refusesWrongOptions(String option, String value) {
    assertThat(plan(2, LARGE + option + " " + value)).startsWith(option);
  }

  @Test
  void takesTheCompressionRatioFromItsOptionOrFromARun() throws IOException {
    String run =
        costs(Json.of(Map.of("cpu", new CpuCost(3, 150_000, 6000, 0, 3, 3L, 330L, TRAFFIC))));

    assertThat(plan(0, AS_MEASURED + run)).contains("3.3 times smaller");
    assertThat(plan(0, AS_MEASURED + run + " --compression-ratio 2")).contains("2.0 times smaller");
    assertThat(plan(2, LARGE + "--compression-ratio 0.3")).contains("must be 1 to 1000");
  }

  @Test
  void eachRegionIsPlannedForAllUsersAndEachWriteCrossesTheWanOnce() throws IOException {
    assertThat(nodes(LARGE + "--regions 2 " + costs(RUN))).isGreaterThan(nodes(LARGE + costs(RUN)));
    assertThat(plan(0, LARGE + "--session-size 2000 --regions 2"))
        .contains("1,800.0 Mbit/s each way", "3,600.0 Mbit/s from a region");
    assertThat(plan(0, LARGE + "--json")).doesNotContain("wan");
    assertThat(plan(2, LARGE + "--regions 0")).contains("--regions");
  }
}
