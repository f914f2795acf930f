package dev.rondo.server.benchmark;

import dev.rondo.server.json.Json;
import dev.rondo.server.redis.reply.ServerAddress;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "transactions",
    description = {
      "Long scripts beside Redis, and multi-key commands beside single-key ones on three nodes.",
      "scripts: one of 100,000 SADDs and one of 10,000 SETs, on one node and on Redis.",
      "multi: SET, and MULTI of two SETs.",
      "queue: ten workers empty a list with RPOP, and with RPOPLPUSH to another leaseholder.",
      "rename: SET of 2 KB, and RENAME of a hash of 2 KB between two leaseholders."
    })
final class TransactionsBenchmark extends Benchmark {
  enum Part {
    SCRIPTS,
    MULTI,
    QUEUE,
    RENAME
  }

  @Option(
      names = "--rounds",
      description = "Rounds that count; as many run before them to warm up.")
  int rounds = 21;

  @Option(
      names = "--tests",
      split = "[ ,]+",
      splitSynopsisLabel = ",",
      description = "The parts to run.")
  List<Part> parts = List.of(Part.values());

  @Override
  void run(Testbed testbed) throws Exception {
    for (Part part : parts) {
      List<Servers> sides =
          switch (part) {
            case SCRIPTS -> List.of(testbed.redis(0), testbed.node("Rondo"));
            case MULTI -> List.of(testbed.cluster(3, List.of()));
            case QUEUE, RENAME -> List.of(testbed.cluster(3, List.of()));
          };
      Table table =
          switch (part) {
            case SCRIPTS -> table("script", "Redis", "Rondo");
            case MULTI -> table("sent to", "SET", "MULTI");
            case QUEUE -> table("ten workers take", "RPOP", "RPOPLPUSH");
            case RENAME -> table("sent to", "SET", "RENAME");
          };
      List<Integer> ports =
          sides.stream().flatMap(side -> side.entries().stream()).map(ServerAddress::port).toList();
      print(table + "\n" + testbed.load(Json.name(part), rounds, ports));
      for (Servers side : sides) {
        Testbed.discard(side);
      }
    }
  }

  static Table table(String rows, Object first, Object second) {
    return new Table(rows, first, second, "ratio", "lowest and highest ratio");
  }
}
