package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.server.tools.client.RedisConnection;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "families",
    description = {
      "The CPU time of commands of every family, on small and large values, compared with Redis.",
      "Commands are sent in pipelines of 16, so that system calls hide little. The time of the JIT compiler is left out."
    })
final class FamiliesBenchmark extends Benchmark {

  private static final int PIPELINE = 16;
  private static final int CLIENTS = 16;
  private static final int FIRST_COUNT = 2 * CLIENTS * PIPELINE;

  /** Stands for the cursors of a whole iteration, which one client follows without a pipeline. */
  private static final String CURSOR = "CURSOR";

  /** # is a random number below the size, and "*N" repeats the rest of the command. */
  private static final String TESTS =
      """
      strings get: GET s:#
      strings set: SET s:# SHORT
      strings incr: INCR n:#
      strings mget: MGET *50 s:#
      strings mset: MSET *10 s:# SHORT
      strings get-large: GET text
      strings set-large: SET page LONG
      strings getrange-large: GETRANGE text 1000 1099
      keys exists: EXISTS *10 s:#
      keys expire: EXPIRE s:# 86400
      keys scan: SCAN 0 COUNT 100
      keys scan-all: SCAN CURSOR COUNT 100
      keys sort: SORT friends:1 ALPHA LIMIT 0 10
      bitmaps setbit: SETBIT bits 77777 1
      bitmaps bitcount: BITCOUNT bits
      bitmaps bitfield-small: BITFIELD f:# INCRBY u8 0 1
      bitmaps bitfield-large: BITFIELD flags INCRBY u8 4000000 1
      hyperloglog pfadd: PFADD visitors #
      hyperloglog pfcount: PFCOUNT visitors
      hashes hget-small: HGET h:# f3
      hashes hset-small: HSET h:# f3 #
      hashes hgetall-small: HGETALL h:#
      hashes hget-large: HGET hash #
      hashes hincrby-large: HINCRBY hash # 1
      hashes hscan-large: HSCAN hash 0 COUNT 100
      lists lrange-small: LRANGE l:# 0 -1
      lists rotate-small: LMOVE short short LEFT RIGHT
      lists lpush-large: LPUSH pushed #
      lists lrange-large: LRANGE list 0 99
      lists rotate-large: LMOVE list list LEFT RIGHT
      sets sadd-small: SADD set:# #
      sets smembers: SMEMBERS friends:1
      sets sinter: SINTER friends:1 friends:2
      sets sadd-large: SADD members #
      sets smismember-large: SMISMEMBER set *10 #
      sorted-sets zadd-small: ZADD z:# # m
      sorted-sets zunion: ZUNION 2 friends:1 friends:2
      sorted-sets zincrby-large: ZINCRBY zset 7 #
      sorted-sets zrank-large: ZRANK zset #
      sorted-sets zrange-large: ZRANGE zset 0 49 REV WITHSCORES
      sorted-sets zcount-large: ZCOUNT zset # 1000000
      geo geoadd-small: GEOADD g:# 13.# 52.# m
      geo geodist-large: GEODIST places 0 4242
      geo geosearch-large: GEOSEARCH places FROMLONLAT 13.5 52.5 BYRADIUS 5 km ASC COUNT 10
      streams xadd-small: XADD x:# MAXLEN 3 * f v
      streams xadd: XADD stream MAXLEN ~ 10000 * f SHORT
      streams xrange: XREVRANGE stream + - COUNT 50
      scripts eval: EVAL return(redis.call('GET',KEYS[1])) 1 s:#
      pubsub publish: PUBLISH channel SHORT
      """;

  /** Run for each number below the size. */
  private static final String SMALL_VALUES =
      "SET s:# SHORT\nHSET h:# f1 a f2 b f3 c f4 SHORT\nRPUSH l:# a b c\n";

  /** The commands that fill the large collections, and their arguments for each number. */
  private static final Map<String, String> LARGE_VALUES =
      Map.of("HSET hash", " # 1", "RPUSH list", " #", "SADD set", " #", "ZADD zset", " # #");

  private static final int FILLED_AT_ONCE = 500;
  private static final int MAX_FILLS = 3;

  record Test(String family, String name, String command) {}

  @Parameters(
      paramLabel = "NAME",
      description = "Families or tests, such as lists or mget; all by default.")
  List<String> names = List.of();

  @Option(names = "--nodes", description = "With more than one, Redis has two replicas.")
  int nodes = 1;

  @Option(names = "--size", description = "Keys of each kind, and elements of a large collection.")
  int size = 100_000;

  @Option(names = "--rounds", description = "Measurements of each side.")
  int rounds = 3;

  @Option(names = "--millis", description = "The length of a round on Rondo.")
  int millis = 500;

  @Option(
      names = "--warm-up-rounds",
      description = "Rounds of all tests before the first measurement.")
  int warmUpRounds = 4;

  @Option(names = "--against", description = "Also measures the jars of another build.")
  String against;

  private Testbed testbed;

  static List<Test> tests() {
    return TESTS
        .lines()
        .map(line -> line.split(":? ", 3))
        .map(words -> new Test(words[0], words[1], expanded(words[2])))
        .toList();
  }

  private static String expanded(String command) {
    String[] parts = command.split(" \\*(?=\\d)| (?<=\\*\\d{1,9} )", 3);
    String whole =
        parts.length == 1
            ? command
            : parts[0] + (" " + parts[2]).repeat(Integer.parseInt(parts[1]));
    return whole.replace("SHORT", "v".repeat(100)).replace("LONG", "v".repeat(16_000));
  }

  @Override
  void run(Testbed given) throws Exception {
    testbed = given;
    List<Test> chosen = chosen();
    Servers redis = testbed.redis(nodes == 1 ? 0 : 2);
    List<Servers> builds = new ArrayList<>(List.of(testbed.rondo(nodes)));
    if (against != null) {
      builds.add(testbed.otherRondo(nodes, against));
    }
    List<Servers> sides = Stream.concat(Stream.of(redis), builds.stream()).toList();
    for (Servers side : sides) {
      fill(side);
    }
    Map<Test, Integer> counts = warmUp(chosen, builds);
    Table table =
        new Table(
            "family | test | Redis, µs",
            builds.stream().map(each -> each + ", µs | over Redis").toList());
    Map<Servers, List<Double>> ratios = new HashMap<>();
    for (Test test : chosen) {
      Rounds<Servers, Double> runs =
          Rounds.inTurns(rounds, sides, side -> cpu(side, test, counts.get(test)));
      List<String> cells = new ArrayList<>();
      for (Servers build : builds) {
        Sample ratio = runs.ratio(build, redis, micros -> micros);
        ratios.computeIfAbsent(build, _ -> new ArrayList<>()).add(ratio.median());
        cells.add(Sample.number(runs.of(build, micros -> micros).median(), 1));
        cells.add(ratio.text(1));
      }
      table.row(
          test.family(),
          test.name(),
          Sample.number(runs.of(redis, micros -> micros).median(), 1),
          cells);
      progress(table.lastRow());
    }
    print(table);
    for (Servers build : builds) {
      List<Double> all = ratios.get(build);
      double worst = Collections.max(all);
      print(
          "%s: the geometric mean is %.2f, and the highest ratio %.1f (%s)."
              .formatted(
                  build,
                  new Sample(all).geometricMean(),
                  worst,
                  chosen.get(all.indexOf(worst)).name()));
    }
  }

  private List<Test> chosen() {
    for (String name : names) {
      require(
          tests().stream().anyMatch(test -> test.family().equals(name) || test.name().equals(name)),
          "unknown family or test " + name);
    }
    return tests().stream()
        .filter(
            test -> names.isEmpty() || names.contains(test.family()) || names.contains(test.name()))
        .toList();
  }

  /** Returns how many commands of each test the first build runs in a round. */
  private Map<Test, Integer> warmUp(List<Test> chosen, List<Servers> builds) throws Exception {
    Map<Test, Integer> counts = new HashMap<>();
    // a further round at the beginning finds the first counts
    for (int round = 0; round <= warmUpRounds; round++) {
      progress("warming up, round " + round);
      for (Test test : chosen) {
        int count = counts.getOrDefault(test, FIRST_COUNT);
        for (Servers build : builds.reversed()) {
          double perMilli = count / (1000 * seconds(() -> send(build, test, count)));
          counts.put(test, FIRST_COUNT * (int) Math.ceil(perMilli * millis / FIRST_COUNT));
        }
      }
    }
    return counts;
  }

  private double cpu(Servers side, Test test, int count) throws Exception {
    CpuTime before = side.cpu();
    send(side, test, count);
    CpuTime after = side.cpu();
    // of all threads, because the time of a process advances only in ticks
    return (after.microsSince(before, "") - after.compilerMicrosSince(before)) / count;
  }

  private void send(Servers side, Test test, int count) throws Exception {
    if (!test.command().contains(CURSOR)) {
      new RedisBenchmark(testbed, side, CLIENTS)
          .run(count, PIPELINE, size, test.command().replace("#", "__rand_int__"));
      return;
    }
    try (RedisConnection connection = RedisConnection.open(side.entries().getFirst())) {
      String cursor = "0";
      for (int i = 0; i < count; i++) {
        cursor =
            connection
                .call(test.command().replace(CURSOR, cursor).split(" ", -1))
                .items()
                .getFirst()
                .toString();
      }
    }
  }

  private static String forEach(List<String> numbers, String text) {
    return numbers.stream().map(number -> text.replace("#", number)).collect(Collectors.joining());
  }

  /** A new cluster that lacks CPU time lets some commands time out. */
  private void fill(Servers side) throws Exception {
    for (int attempt = 0; attempt < MAX_FILLS; attempt++) {
      progress("filling " + side);
      if (tryFill(side)) {
        return;
      }
    }
    throw new IOException(side + " has not stored the data");
  }

  private boolean tryFill(Servers side) throws Exception {
    Process cli = testbed.start("redis-cli", "-p", side.port(), "--pipe");
    Future<byte[]> summary = inBackground(cli.getInputStream()::readAllBytes);
    try (Writer out = new BufferedWriter(new OutputStreamWriter(cli.getOutputStream(), US_ASCII))) {
      out.write("FLUSHALL\n");
      String small = expanded(SMALL_VALUES);
      for (int from = 0; from < size; from += FILLED_AT_ONCE) {
        List<String> numbers =
            IntStream.range(from, Math.min(size, from + FILLED_AT_ONCE))
                .mapToObj("%012d"::formatted)
                .toList();
        out.write(forEach(numbers, small));
        for (Map.Entry<String, String> large : LARGE_VALUES.entrySet()) {
          out.write(large.getKey() + forEach(numbers, large.getValue()) + "\n");
        }
      }
      for (int row = 0; row < 100; row++) {
        out.write("GEOADD places");
        for (int column = 0; column < 100; column++) {
          out.write(" 13.%02d 52.%02d %d".formatted(column, row, 100 * row + column));
        }
        out.write(expanded("\nXADD stream * f SHORT\n"));
      }
      for (int i = 0; i < 300; i++) {
        out.write("SADD friends:1 user%d\nSADD friends:2 user%d\n".formatted(i, 2 * i));
      }
      out.write(
          expanded(
              "SET text LONG\nRPUSH short a b c\nSETBIT bits 77777 1\nSETBIT flags 8000000 1\nPFADD visitors a\n"));
    }
    progress(new String(summary.get(), US_ASCII).lines().reduce("", (_, last) -> last));
    return cli.waitFor() == 0;
  }
}
