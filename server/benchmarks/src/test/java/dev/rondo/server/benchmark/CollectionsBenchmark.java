package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.RedisConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "collections", description = "One client's latency with large collections.")
final class CollectionsBenchmark extends Benchmark {
  private static final int AT_ONCE = 20_000;
  private static final int PUSHES = 500;

  /** In these, # is the size, and ? a random number below it. */
  private static final String COMMANDS =
      """
      HSET HSET# e:? other, HGET HSET# e:?, SISMEMBER SADD# e:?, SADD SADD# new:???, \
      ZADD ZADD# ? e:?, ZSCORE ZADD# e:?, ZRANK ZADD# e:?, ZRANGE ZADD# middle middle+9, \
      ZRANGE ZADD# ? +inf BYSCORE LIMIT 0 10, LPUSH RPUSH# new:?, RPOP RPUSH#, \
      LINDEX RPUSH# middle, XADD XADD# * field value, XRANGE XADD# ? + COUNT 10, XLEN XADD#\
      """;

  @Option(names = "--columns", description = "Servers, each with the size of its collections.")
  String columns = "redis:1000000 node:1000000 node:10000000 cluster:10000000";

  @Option(names = "--sizes", split = "[ ,]+", description = "Instead, 15 commands on one node.")
  List<Integer> sizes = List.of();

  @Option(names = "--batches", description = "Measurements of each command.")
  int batches = 9;

  @Option(names = "--requests", description = "Requests of a measurement.")
  int requests = 300;

  @Option(names = "--jobs", converter = OrZero.class, description = "Fills and empties a queue.")
  int jobs;

  @Override
  void run(Testbed testbed) throws Exception {
    require(
        columns.matches("((redis|node|cluster):[1-9]\\d{0,8}([ ,]+|$))+"),
        "a column is redis:N, node:N or cluster:N");
    print(sizes.isEmpty() ? targets(testbed, listed(columns)) : growth(testbed));
  }

  private Table targets(Testbed testbed, List<String> names) throws Exception {
    Map<String, Map<String, String>> rows = new LinkedHashMap<>();
    for (String name : names) {
      boolean isCluster = name.startsWith("cluster");
      Servers servers =
          name.startsWith("redis") ? testbed.redis(0) : testbed.rondo(isCluster ? 3 : 1);
      String lines =
          testbed.load(
              "collections", servers.port(), name.split(":", 2)[1], batches, requests, jobs);
      if (isCluster) {
        lines += "\nbytes between all nodes for a push of 1 byte||" + pushBytes(testbed, servers);
        lines += "\nsuspected nodes||" + servers.logged("is suspected").size();
      }
      Testbed.discard(servers);
      progress(name + "\n" + lines);
      for (String line : lines.lines().toList()) {
        List<String> cells = List.of(line.split("\\|", -1));
        rows.computeIfAbsent(cells.get(0), _ -> new HashMap<>())
            .put(name, cells.get(2).replace(" us", " µs"));
      }
    }
    Table table = new Table("", names);
    rows.forEach((row, cells) ->
        table.row(row, names.stream().map(name -> cells.getOrDefault(name, "")).toList()));
    return table;
  }

  /** Pushes to a list of 10,000, through the node that causes the most traffic. */
  private static long pushBytes(Testbed testbed, Servers cluster) throws Exception {
    fill(cluster, "RPUSH", 10_000);
    long most = 0;
    for (ServerAddress node : cluster.entries()) {
      long before = busBytes(testbed, cluster.processes().getFirst().port() + 10_000);
      testbed.run(
          "redis-benchmark", "-p", node.port(), "-n", PUSHES, listed("-c 1 RPUSH RPUSH10000 x"));
      most =
          Math.max(
              most, busBytes(testbed, cluster.processes().getFirst().port() + 10_000) - before);
    }
    return most / PUSHES;
  }

  private static long busBytes(Testbed testbed, int first) throws Exception {
    String from = "( sport >= :%d and sport <= :%d )".formatted(first, first + 2);
    String sockets = testbed.run("ss", "-Htin", from + " or " + from.replace("sport", "dport"));
    return Pattern.compile("bytes_received:(\\d+)")
        .matcher(sockets)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  private Table growth(Testbed testbed) throws Exception {
    Servers node = testbed.node("Rondo");
    RedisBenchmark client = new RedisBenchmark(testbed, node, 1);
    List<String> commands = List.of(COMMANDS.split(", ", -1));
    for (int size : sizes) {
      for (String command : List.of("HSET", "SADD", "ZADD", "RPUSH", "XADD")) {
        fill(node, command, size);
      }
      batch(client, commands, size); // warms up
    }
    var runs = Rounds.inTurns(batches, sizes, size -> batch(client, commands, size));
    Table table = new Table("µs", sizes);
    for (String command : commands) {
      table.row(
          command.replaceFirst("\\w+#", "key").replaceAll("\\?+", "N"),
          sizes.stream().map(size -> runs.of(size, times -> times.get(command)).text(0)).toList());
    }
    return table;
  }

  /** Measures each command, and removes what they have added. */
  private Map<String, Double> batch(RedisBenchmark client, List<String> commands, int size)
      throws Exception {
    Map<String, Double> micros = new HashMap<>();
    for (String command : commands) {
      String words = command.replace("#", "" + size).replace("?", "__rand_int__");
      words = words.replace("middle+9", "" + (size / 2 + 9)).replace("middle", "" + size / 2);
      micros.put(command, 1000 * client.run(requests, 1, size, words).p50());
    }
    Servers node = client.servers();
    node.call("SPOP", "SADD" + size, "" + (node.call("SCARD", "SADD" + size).number() - size));
    node.call("XTRIM", "XADD" + size, "MAXLEN", "" + size);
    return micros;
  }

  /** The elements come in no order, because 7,919 divides no power of ten. */
  private static void fill(Servers node, String command, int size) throws Exception {
    try (RedisConnection connection = RedisConnection.open(node.entries().getFirst())) {
      for (int from = 0; from < size; from += AT_ONCE) {
        List<Object> parts = new ArrayList<>();
        for (int i = from; i < Math.min(size, from + AT_ONCE); i++) {
          String element = "e:%012d".formatted(i * 7919L % size);
          parts.add(
              switch (command) {
                case "HSET" -> List.of(element, "value");
                case "ZADD" -> List.of(i, element);
                case "XADD" -> List.of(i + 1, "field", "value");
                default -> element;
              });
        }
        Stream<?> arguments = command.equals("XADD") ? parts.stream() : Stream.of(parts);
        connection.ask(
            arguments
                .map(each -> RedisConnection.words(Testbed.words(command, command + size, each)))
                .toList());
      }
    }
  }
}
