package dev.rondo.compat.faults;

import dev.rondo.compat.faults.Application.Library;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * One of three nodes loses the others, but not its clients. Jedis and Lettuce, which know only that
 * node or prefer it, have to leave it. The drill prints how long they take.
 */
final class IsolationDrill {
  private static final int NODES = 3;
  private static final int PORT = 7000;
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** So many keys in a row have to work, which covers the slots of every master. */
  private static final int KEYS = 30;

  private IsolationDrill() {}

  static void run(Namespaces namespaces) {
    List<RondoProcess> nodes =
        RondoProcess.startAll(
            NODES,
            i ->
                namespaces.startNode(
                    i,
                    PORT,
                    "--seeds",
                    Namespaces.seeds(NODES, PORT),
                    "--cluster-preferred-endpoint-type",
                    "hostname",
                    "--cluster-announce-hostname",
                    Namespaces.clientHost(i)));
    try {
      awaitEach(i -> RondoCluster.upNodes(address(i)) == NODES);
      int cut = onlyMaster();
      Map<String, Library> clients = clientsOf(cut);
      try {
        clients.forEach(IsolationDrill::awaitService);
        isolate(namespaces, cut, clients);
      } finally {
        namespaces.heal(cut);
        clients.values().forEach(Library::close);
      }
      awaitEach(i -> call(i, "PING").equals("PONG"));
    } finally {
      RondoProcess.closeAll(nodes);
    }
  }

  private static void isolate(Namespaces namespaces, int cut, Map<String, Library> clients) {
    namespaces.cutOff(cut);
    long began = System.nanoTime();
    Map<String, CompletableFuture<Long>> recoveries = new LinkedHashMap<>();
    clients.forEach((name, client) ->
        recoveries.put(
            name,
            CompletableFuture.supplyAsync(
                () -> awaitService(name, client), Thread.ofPlatform()::start)));
    recoveries.forEach((name, recovery) ->
        System.out.printf(
            "%s: recovered after %d ms%n",
            name, TimeUnit.NANOSECONDS.toMillis(recovery.join() - began)));

    awaitEach(i -> call(i, "PING").startsWith(i == cut ? "CLUSTERDOWN" : "PONG"));
    String node = " --host " + Namespaces.clientHost(cut) + " --port " + PORT;
    var ping = RondoProcess.command(LIMIT, ("ping" + node).split(" "));
    Drill.check(ping.output(), ping.exitCode() == 0 && ping.output().contains("CLUSTERDOWN"));
    try (RawClient client = RawClient.connect(address(cut))) {
      Drill.equal("PONG", client.call("AT", "ONE", "PING").string());
      client.call("HELLO", "3");
      client.call("SUBSCRIBE", "channel");
      Drill.equal("PONG", client.call("PING").string());
    }
  }

  private static Map<String, Library> clientsOf(int node) {
    List<String> all =
        IntStream.range(node, node + NODES)
            .mapToObj(i -> Namespaces.clientHost(i % NODES) + ":" + PORT)
            .toList();
    String direct = Namespaces.clientHost(node) + ":" + (PORT + 20_000);
    Map<String, Library> clients = new LinkedHashMap<>();
    clients.put("Jedis, client port", Libraries.jedisOfCluster("jedis", all.getFirst()));
    clients.put("Jedis, direct port", Libraries.jedisOfCluster("jedis", direct));
    clients.put("Jedis, MultiDbClient", Libraries.jedisOfDatabases(all));
    clients.put("Lettuce, client port", Libraries.lettuceOfCluster(all.getFirst()));
    clients.put("Lettuce, direct port", Libraries.lettuceOfCluster(direct));
    clients.put("Lettuce, MultiDbClient", Libraries.lettuceOfDatabases(all));
    return clients;
  }

  /** Waits until all keys work in a row, and returns the time at which that round began. */
  private static long awaitService(String name, Library client) {
    AtomicLong began = new AtomicLong();
    await()
        .alias(name)
        .ignoreExceptions()
        .until(() -> {
          began.set(System.nanoTime());
          return IntStream.range(0, KEYS).allMatch(i -> client.visit("key" + i).startsWith("ok"));
        });
    return began.get();
  }

  /** The node to which the client port sends the cluster clients of this host. */
  private static int onlyMaster() {
    try (RawClient client = RawClient.connect(address(0))) {
      client.call("CLIENT", "SETINFO", "LIB-NAME", "jedis");
      var range = client.call("CLUSTER", "SLOTS").children().getFirst();
      String host = range.children().get(2).children().getFirst().string();
      return IntStream.range(0, NODES).mapToObj(Namespaces::clientHost).toList().indexOf(host);
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(LIMIT).pollInterval(Duration.ofMillis(100));
  }

  private static void awaitEach(IntPredicate condition) {
    await().until(() -> IntStream.range(0, NODES).allMatch(condition));
  }

  private static String call(int node, String... words) {
    try (RawClient client = RawClient.connect(address(node))) {
      return client.call(words).string();
    }
  }

  private static InetSocketAddress address(int node) {
    return new InetSocketAddress(Namespaces.clientHost(node), PORT);
  }
}
