package dev.rondo.server.benchmark;

import com.sun.tools.attach.VirtualMachine;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "loops",
    description =
        "Counts what a request of the session workload costs on three nodes with different numbers"
            + " of event loops. Takes about five minutes.")
final class LoopsBenchmark extends Benchmark {
  /** The connections follow a change of {@code io-threads-busy-percent} within this time. */
  private static final int SETTLING_SECONDS = 3;

  @Option(names = "--loops", split = ",", description = "The values of io-threads.")
  List<Integer> loops = List.of(1, 4, 8);

  @Option(names = "--sessions", description = "Sessions of 2,000 bytes.")
  int sessions = 50_000;

  @Option(names = "--rate", description = "Requests per second.")
  int rate = 10_000;

  @Option(names = "--rounds", description = "Measurements of each kind.")
  int rounds = 3;

  @Option(names = "--seconds", description = "The duration of a measurement.")
  int seconds = 3;

  @Option(
      names = "--warm-up",
      description = "Seconds of load on each cluster before the first one.")
  int warmUp = 40;

  /** Of all nodes, since they started. */
  private record Counts(long wakeUps, long contendedLocks, long messages, long logWrites) {}

  private record Run(Result result, Counts before, Counts after) {
    double perRequest(ToLongFunction<Counts> count) {
      return (double) (count.applyAsLong(after) - count.applyAsLong(before))
          / result.report().total().requests();
    }

    @Override
    public String toString() {
      return result.toString();
    }
  }

  @Override
  void run(Testbed testbed) throws Exception {
    Table table =
        new Table(
            "event loops | in use | wake-ups | contended lock entries | messages between nodes"
                + " | log writes | CPU time, µs | p50, ms");
    for (int count : loops) {
      Servers cluster = testbed.cluster(3, List.of(), "--io-threads", count);
      cluster.fill(workload(Workload.Mix.STRINGS, sessions));
      load(cluster, warmUp);
      String usual =
          cluster.call("CONFIG", "GET", "io-threads-busy-percent").items().get(1).toString();
      List<String> percents = count == 1 ? List.of(usual) : List.of(usual, "0");
      Rounds<String, Run> runs =
          Rounds.inTurns(rounds, percents, percent -> measure(cluster, percent));
      for (String percent : percents) {
        table.row(
            count,
            count == 1 || percent.equals("0") ? "all" : "as needed",
            runs.of(percent, run -> run.perRequest(Counts::wakeUps)).text(2),
            runs.of(percent, run -> run.perRequest(Counts::contendedLocks)).text(4),
            runs.of(percent, run -> run.perRequest(Counts::messages)).text(2),
            runs.of(percent, run -> run.perRequest(Counts::logWrites)).text(2),
            runs.of(percent, run -> run.result().cpuWithoutCompiler()).text(0),
            runs.of(percent, run -> run.result().p50()).text(2));
      }
      Testbed.discard(cluster);
    }
    print(table);
  }

  private Result load(Servers cluster, int duration) throws IOException {
    return cluster.measure(workload(Workload.Mix.STRINGS, sessions), rate, duration);
  }

  private Run measure(Servers cluster, String busyPercent) throws Exception {
    for (ServerAddress node : cluster.processes()) {
      Servers.call(node, "CONFIG", "SET", "io-threads-busy-percent", busyPercent);
    }
    load(cluster, SETTLING_SECONDS);
    Counts before = counts(cluster);
    Result result = load(cluster, seconds);
    require(result.failures() == 0, "requests have failed: " + result);
    return new Run(result, before, counts(cluster));
  }

  private static Counts counts(Servers cluster) throws Exception {
    long wakeUps = 0;
    long locks = 0;
    long messages = 0;
    for (int i = 0; i < cluster.processes().size(); i++) {
      wakeUps += wakeUps(cluster.pid(i));
      locks += contendedLocks(cluster.pid(i));
      String info = Servers.call(cluster.processes().get(i), "CLUSTER", "INFO").toString();
      messages +=
          Long.parseLong(info.replaceFirst("(?s).*cluster_stats_messages_sent:(\\d+).*", "$1"));
    }
    return new Counts(wakeUps, locks, messages, (long) cluster.metric("rondo_store_commits_total"));
  }

  /** A thread wakes up once for each time that it has blocked. */
  private static long wakeUps(long pid) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid, "task"))) {
      return threads
          .mapToLong(thread ->
              Servers.proc(
                  pid, "task/" + thread.getFileName() + "/status", "voluntary_ctxt_switches"))
          .sum();
    }
  }

  /**
   * How often an event loop has found a lock taken. The JVM counts monitors as blocked, and other
   * locks as waited; a loop waits for nothing else, except in epoll, which is not counted.
   */
  @SuppressWarnings(
      "BanJNDI") // the address is the local connector of a node that this benchmark started
  private static long contendedLocks(long pid) throws Exception {
    VirtualMachine node = VirtualMachine.attach(Long.toString(pid));
    try (JMXConnector connector =
        JMXConnectorFactory.connect(new JMXServiceURL(node.startLocalManagementAgent()))) {
      ThreadMXBean threads =
          ManagementFactory.getPlatformMXBean(
              connector.getMBeanServerConnection(), ThreadMXBean.class);
      return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
          .filter(thread -> thread != null && thread.getThreadName().startsWith("rondo-loop"))
          .mapToLong(thread -> thread.getBlockedCount() + thread.getWaitedCount())
          .sum();
    } finally {
      node.detach();
    }
  }
}
