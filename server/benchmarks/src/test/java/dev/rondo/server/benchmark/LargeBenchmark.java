package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.bench.BenchReport;
import dev.rondo.server.tools.bench.IntervalStats;
import dev.rondo.server.tools.bench.Workload;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "large",
    description =
        "Reads, a backup and two joins of a node with many more sessions than fit its"
            + " memory. Needs python3, and a disk of four times the data.")
final class LargeBenchmark extends Benchmark {
  /** A machine with as much memory as its node has little left for the page cache. */
  private static final String EVICT =
      """
      import contextlib, glob, os, sys, time
      while True:
          for name in glob.glob(sys.argv[1] + "/**/*.bodies", recursive=True):
              with contextlib.suppress(FileNotFoundError), open(name) as file:
                  os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
          time.sleep(.5)
      """;

  private static final String GET = "GET " + Servers.PREFIX + "__rand_int__";

  @Option(names = "--sessions", description = "Sessions; a fortieth of them are hot.")
  int sessions = 4_000_000;

  @Option(names = "--bytes", description = "The size of a session.")
  int bytes = 2000;

  private final Table table = new Table("what is measured", "result");
  private Servers node;

  @Override
  void run(Testbed testbed) throws Exception {
    node = testbed.cluster(1, List.of());
    testbed.start("python3", "-c", EVICT, node.directory());
    Workload data = strings(Servers.PREFIX, sessions, bytes, false);
    node.fill(data);
    RedisBenchmark reader = new RedisBenchmark(testbed, node, Servers.CLIENTS);
    int hot = 1 + sessions / 40;
    reader.run(hot, 1, sessions, GET);
    long before = readBytes();
    row(
        "a GET of a random session: CPU time, µs",
        reader.run(2L * hot, 1, sessions, GET).cpuWithoutCompiler(),
        0);
    row("its bytes from the disk", (readBytes() - before) / 2.0 / hot, 0);
    reader.run(9L * hot, 16, hot, GET);
    String cursor = "0";
    do {
      cursor =
          node.call("SCAN", cursor, "MATCH", "none", "COUNT", "10000")
              .items()
              .getFirst()
              .toString();
    } while (!cursor.equals("0"));
    row(
        "a full backup, s",
        seconds(() -> testbed.run(Testbed.RONDO, "backup", "--port", node.port())),
        0);
    before = readBytes();
    reader.run(3L * hot, 16, hot, GET);
    row(
        "bytes from the disk for a hot session, after a SCAN and the backup",
        1.0 * (readBytes() - before) / hot,
        0);

    joinAtFullSpeed(testbed);
    BackgroundLoad clients = new BackgroundLoad(node.routes(Servers.CLIENTS), data, 1000, 60);
    row(
        "a third node joins at the default bandwidth, under load, s",
        seconds(() -> join(testbed, 3)),
        0);
    BenchReport report = clients.finish();
    IntervalStats total = report.total();
    table.row(
        "the requests meanwhile",
        "%,d, of which %d failed; the longest %.0f ms; %s"
            .formatted(total.requests(), total.errors(), total.maxMillis(), report.writes()));
    print(table);
  }

  private void joinAtFullSpeed(Testbed testbed) throws Exception {
    long before = readBytes();
    double micros = node.cpu().micros();
    long began = System.nanoTime();
    Servers second = join(testbed, 2, "--move-bandwidth", "100gb");
    row("a join that takes all sessions, without a limit on bandwidth, s", secondsSince(began), 0);
    double sent = Double.parseDouble(second.logged("bytesTaken=(\\d+)").getFirst().group(1));
    row("its MB per second", sent / 1e6 / secondsSince(began), 0);
    row("CPU time of the sender, s", (node.cpu().micros() - micros) / 1e6, 0);
    row("CPU time of the new node, s", second.cpu().micros() / 1e6, 0);
    row(
        "bytes that the sender reads, relative to those that it sends",
        (readBytes() - before) / sent,
        2);
  }

  private Servers join(Testbed testbed, int size, Object... options) throws Exception {
    String secret = Files.readString(node.directory().resolve("secret")).strip();
    List<?> member = List.of("--seeds", node.entries(), "--cluster-secret", secret);
    Servers joined = testbed.node("node " + size, member, List.of(options));
    Testbed.await(
        "the join",
        () -> {
          Map<String, RedisValue> plan = node.call("CLUSTER", "PLAN").fields();
          return plan.get("kind").toString().equals("none") && plan.get("nodes").number() == size;
        });
    return joined;
  }

  private long readBytes() {
    return node.proc("io", "read_bytes");
  }

  private void row(String name, double value, int decimals) {
    table.row(name, Sample.number(value, decimals));
    progress(table.lastRow());
  }
}
