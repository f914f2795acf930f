package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.json.Json;
import dev.rondo.server.load.Load;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "transactions",
    description = {
      "Long scripts beside Redis, and multi-key commands beside single-key ones on three nodes.",
      "scripts: one of 100,000 SADDs and one of 10,000 SETs, on one node and on Redis.",
      "multi: SET, and MULTI of two SETs, with cluster-keep-together.",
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
            case MULTI -> List.of(testbed.cluster(3, List.of(), "--cluster-keep-together", "yes"));
            case QUEUE, RENAME -> List.of(testbed.cluster(3, List.of()));
          };
      Table table =
          switch (part) {
            case SCRIPTS -> table("script", "Redis", "Rondo");
            case MULTI -> table("sent to", "SET", "MULTI");
            case QUEUE -> table("ten workers take", "RPOP", "RPOPLPUSH");
            case RENAME -> table("sent to", "SET", "RENAME");
          };
      List<String> arguments = new ArrayList<>(List.of(Json.name(part), Integer.toString(rounds)));
      sides.forEach(
          side -> side.entries().forEach(entry -> arguments.add(Integer.toString(entry.port()))));
      ByteArrayOutputStream rows = new ByteArrayOutputStream();
      new Load(arguments, InputStream.nullInputStream(), rows, 1).run();
      print(table + "\n" + rows.toString(UTF_8).strip());
      for (Servers side : sides) {
        Testbed.discard(side);
      }
    }
  }

  private static Table table(String rows, String first, String second) {
    return new Table(rows, first, second, "ratio", "lowest and highest ratio");
  }
}
