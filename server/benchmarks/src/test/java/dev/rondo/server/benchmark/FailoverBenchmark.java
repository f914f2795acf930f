package dev.rondo.server.benchmark;

import dev.rondo.server.TcpProxy;
import dev.rondo.server.TcpProxy.Link;
import dev.rondo.server.benchmark.NumberedWrites.Write;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.DiscoveredRoutes;
import dev.rondo.server.tools.bench.Routes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "failover",
    description = {
      "Counts the acknowledged writes that a failover loses, in about three minutes.",
      "Clients write numbered keys to the server that Sentinel names. Its links to both other"
          + " servers, or to one, go silent, and shortly afterwards it gets kill -9. At the end,"
          + " the new master is asked for every acknowledged write.",
      "Redis has two replicas and three Sentinels, and is also measured with WAIT 1 after each"
          + " write. Rondo has three nodes."
    })
final class FailoverBenchmark extends Benchmark {
  private static final int SERVERS = 3;

  enum Product {
    REDIS("Redis"),
    WAIT("Redis with WAIT"),
    RONDO("Rondo");

    final String title;

    Product(String title) {
      this.title = title;
    }
  }

  enum Cut {
    BOTH("both"),
    ONE("one");

    final String title;

    Cut(String title) {
      this.title = title;
    }
  }

  @Option(names = "--products", split = ",", description = "The products to measure.")
  List<Product> products = List.of(Product.values());

  @Option(names = "--cuts", split = ",", description = "How many of the two links are cut.")
  List<Cut> cuts = List.of(Cut.values());

  @Option(names = "--rate", description = "Writes per second.")
  int rate = 500;

  @Option(names = "--warm-up", description = "Seconds of load before the cut.")
  int warmUp = 10;

  @Option(names = "--cut", description = "Milliseconds between the cut and the kill.")
  int cutMillis = 500;

  @Option(names = "--calm", description = "Seconds of load after the new master's first write.")
  int calm = 5;

  @Option(
      names = "--down-after",
      description = "down-after-milliseconds of Redis's Sentinels; Redis's own default is 30000.")
  int downAfter = 1000;

  /**
   * @param isEnd whether the server with an index is at either end of a link
   */
  private record Setup(
      Servers servers, List<ServerAddress> sentinels, BiPredicate<Integer, Link> isEnd) {}

  private final Table table =
      new Table(
          " | links cut | acknowledged writes | acknowledged during the cut | lost"
              + " | failed or unknown | longest time without an acknowledgement"
              + " | slowest acknowledged write | last failure after the kill");

  @Override
  void run(Testbed testbed) throws Exception {
    for (Cut cut : cuts) {
      for (Product product : products) {
        try (TcpProxy links = new TcpProxy()) {
          measure(testbed, links, product, cut);
        }
        progress(table.lastRow());
      }
    }
    print(table);
    print(
        ("Clients send %,d writes per second. The links are cut %,d ms before the kill."
                + " Redis's Sentinels have `down-after-milliseconds %d`.")
            .formatted(rate, cutMillis, downAfter));
  }

  private void measure(Testbed testbed, TcpProxy links, Product product, Cut cut) throws Exception {
    if (product == Product.RONDO) {
      Setup rondo = rondo(testbed, links);
      failOver(rondo, links, product, cut);
      Testbed.discard(rondo.servers);
      return;
    }
    Servers redis = testbed.redis(SERVERS - 1);
    int proxy = replicateThroughProxy(testbed, links, redis);
    // The Sentinels watch the proxy, since they would otherwise undo the replicas' detour. They
    // lose the master when both links are cut, as Rondo's other nodes do.
    Servers sentinels =
        testbed.sentinels(redis.through("Redis", Servers.addresses(proxy, 1)), downAfter);
    Testbed.awaitSentinels(sentinels.entries());
    // A replica names its port in REPLCONF listening-port.
    BiPredicate<Integer, Link> isEnd =
        (server, link) -> server == 0 || link.greetsWith("\n" + (redis.port() + server) + "\r");
    failOver(new Setup(redis, sentinels.entries(), isEnd), links, product, cut);
    Testbed.discard(sentinels);
    Testbed.discard(redis);
  }

  /** Returns the port of the proxy. */
  private static int replicateThroughProxy(Testbed testbed, TcpProxy links, Servers redis)
      throws Exception {
    int proxy = testbed.ports(1);
    links.forward(proxy, redis.port());
    for (ServerAddress replica : redis.processes().subList(1, SERVERS)) {
      Servers.call(replica, "REPLICAOF", replica.host(), Integer.toString(proxy));
      Testbed.await(
          "Redis's replicas", () -> Servers.info(replica).text("master_link_status").equals("up"));
    }
    return proxy;
  }

  private static Setup rondo(Testbed testbed, TcpProxy links) throws Exception {
    int clientPort = testbed.ports(4 * SERVERS);
    int busPort = clientPort + SERVERS;
    int proxyPort = busPort + SERVERS;
    int sentinelPort = proxyPort + SERVERS;
    for (int i = 0; i < SERVERS; i++) {
      links.forward(proxyPort + i, busPort + i);
    }
    List<String> seeds =
        IntStream.range(0, SERVERS)
            .mapToObj(i -> "127.0.0.1:%d@%d".formatted(clientPort + i, proxyPort + i))
            .toList();
    Servers cluster =
        testbed.nodes(
            clientPort,
            SERVERS,
            i ->
                List.of(
                    List.of("--cluster-enabled", "yes", "--seeds", String.join(",", seeds)),
                    List.of("--cluster-port", busPort + i),
                    List.of("--cluster-announce-bus-port", proxyPort + i),
                    List.of("--sentinel-port", sentinelPort + i)));
    for (int i = 0; i < SERVERS; i++) {
      ServerAddress node = cluster.processes().get(i);
      Testbed.await(
          "the cluster",
          () -> Servers.call(node, "CLUSTER", "INFO").toString().contains("cluster_state:ok"));
    }
    testbed.awaitMayStop(cluster, 0);
    return new Setup(
        cluster,
        Servers.addresses(sentinelPort, SERVERS),
        (node, link) -> link.leadsTo(proxyPort + node) || link.greetsWith(hello(proxyPort + node)));
  }

  /** The sender's host and bus port in a HELLO; see cluster/PROTOCOL.md. */
  private static String hello(int busPort) {
    return "127.0.0.1" + (char) (busPort >> 8) + (char) (busPort & 0xff);
  }

  private void failOver(Setup setup, TcpProxy links, Product product, Cut cut) throws Exception {
    List<ServerAddress> servers = setup.servers.processes();
    try (Routes routes =
        DiscoveredRoutes.ofSentinel(setup.sentinels, "mymaster", "", Benchmark::progress)) {
      // Clients bypass the proxy at which Redis's Sentinels know the first master.
      Supplier<ServerAddress> master =
          () -> servers.get(Math.max(0, servers.indexOf(routes.serverFor(0, null))));
      NumberedWrites load = new NumberedWrites(master, rate, product == Product.WAIT);
      TimeUnit.SECONDS.sleep(warmUp);

      ServerAddress oldMaster = master.get();
      int victim = servers.indexOf(oldMaster);
      int next = (victim + 1) % SERVERS;
      links.cut(link ->
          setup.isEnd.test(victim, link) && (cut == Cut.BOTH || setup.isEnd.test(next, link)));
      long cutNanos = System.nanoTime();
      TimeUnit.MILLISECONDS.sleep(cutMillis);
      long killNanos = System.nanoTime();
      Testbed.kill(setup.servers, victim);
      Testbed.await("a new master", () -> !load.lastToAcknowledge().equals(oldMaster));
      TimeUnit.SECONDS.sleep(calm);

      List<Write> writes = load.finish();
      List<Write> acknowledged = writes.stream().filter(Write::isAcknowledged).toList();
      long duringCut =
          acknowledged.stream()
              .filter(write -> write.server().equals(oldMaster) && write.sentNanos() > cutNanos)
              .count();
      long lastFailureNanos =
          writes.stream()
              .filter(write -> !write.isAcknowledged())
              .mapToLong(Write::endedNanos)
              .reduce(killNanos, Math::max);
      long slowestNanos =
          acknowledged.stream()
              .filter(write -> write.endedNanos() > cutNanos)
              .mapToLong(write -> write.endedNanos() - write.sentNanos())
              .reduce(0, Math::max);
      table.row(
          product.title,
          cut.title,
          Sample.number(acknowledged.size(), 0),
          Sample.number((double) duringCut, 0),
          Sample.number(NumberedWrites.missing(master.get(), acknowledged), 0),
          Sample.number(writes.size() - acknowledged.size(), 0),
          "%.1f s".formatted(longestGapNanos(cutNanos, acknowledged) / 1e9),
          "%.1f s".formatted(slowestNanos / 1e9),
          "%.1f s".formatted((lastFailureNanos - killNanos) / 1e9));
    }
  }

  /** The longest time after the cut in which no client got an acknowledgement. */
  private static long longestGapNanos(long cutNanos, List<Write> acknowledged) {
    LongStream ends = acknowledged.stream().mapToLong(Write::endedNanos);
    long longest = 0;
    long previous = cutNanos;
    for (long end : ends.filter(nanos -> nanos > cutNanos).sorted().toArray()) {
      longest = Math.max(longest, end - previous);
      previous = end;
    }
    return longest;
  }
}
