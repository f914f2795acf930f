package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.IntervalStats;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs redis-benchmark.
 *
 * @param options those that choose the port and the number of clients
 */
record RedisBenchmark(Testbed testbed, Servers servers, List<?> options) {
  RedisBenchmark(Testbed testbed, Servers servers, int clients) {
    this(testbed, servers, List.of("-p", servers.port(), "-c", clients));
  }

  /** In the command, __rand_int__ is a number below {@code keys}. An error reply fails the run. */
  Result run(long requests, int pipeline, int keys, String command) throws Exception {
    CpuTime before = servers.cpu();
    List<String> words = List.of(command.split(" ", -1));
    String output =
        testbed.run("redis-benchmark", options, "-n", requests, "-P", pipeline, "-r", keys, words);
    double seconds = requests / find(output, "throughput summary: (\\S+)");
    double p50 = find(output, "max(?:\\s+(\\S+)){3}");
    double p99 = find(output, "max(?:\\s+(\\S+)){5}");
    double max = find(output, "max(?:\\s+(\\S+)){6}");
    double p999 = find(output, "(?:99\\.9|100\\.0)\\d*% <= (\\S+)");
    var total = new IntervalStats("", 0, seconds, requests, p50, p99, p999, max, 0, 0, 0, 0, 0);
    BenchReport report = new BenchReport(total, null, Map.of(), List.of(), List.of(), null);
    return new Result(report, Math.round(1e9 * seconds), before, servers.cpu());
  }

  private static double find(String output, String pattern) throws IOException {
    Matcher number = Pattern.compile("\\s" + pattern).matcher(output);
    if (!number.find()) {
      throw new IOException("unexpected output of redis-benchmark: " + output);
    }
    return Double.parseDouble(number.group(1).replace("inf", "Infinity"));
  }
}
