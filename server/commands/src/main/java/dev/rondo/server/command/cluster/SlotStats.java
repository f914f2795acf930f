package dev.rondo.server.command.cluster;

import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.scan.ChunkChain;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * CLUSTER SLOT-STATS: how many keys the slots have that clients see this node as the master of. The
 * keys are counted by a scan of the node's own copies, in the client's database.
 *
 * @param first the lowest slot asked for
 * @param last the highest one
 * @param order 1 for ascending counts, -1 for descending ones, 0 for the order of the slots
 * @param limit the most slots to return
 */
record SlotStats(int first, int last, int order, int limit) {
  private static final String KEY_COUNT = "key-count";
  private static final int DEFAULT_LIMIT = 16;
  private static final int CHUNK_KEYS = 1000;

  static void run(Invocation call, ClusterReport report, Keyspace local) {
    SlotStats asked = parse(call);
    if (!call.mayWait()) {
      throw CommandException.refusal(
          "ERR CLUSTER SLOT-STATS is not allowed in transactions and scripts");
    }
    long[] counts = new long[Slots.COUNT];
    ChunkChain.read(
        local,
        call,
        ScanChunk.cursorAt(asked.first, 0),
        CHUNK_KEYS,
        chunk -> {
          chunk.rows().forEach(row -> counts[row.key().slot()]++);
          return chunk.nextCursor() >>> Integer.SIZE <= asked.last;
        },
        call.answering((_, out) -> asked.write(report, counts, out)));
  }

  private static SlotStats parse(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 2);
    if (in.take("ORDERBY")) {
      return parseOrder(in);
    }
    if (!in.take("SLOTSRANGE") || in.remaining() != 2) {
      throw CommandException.subcommandSyntax("cluster", call.argument(1));
    }
    String invalid = "ERR Invalid or out of range slot";
    int first = Numbers.parseWithin(0, Slots.COUNT - 1, in.next(), invalid);
    int last = Numbers.parseWithin(0, Slots.COUNT - 1, in.next(), invalid);
    if (first > last) {
      throw CommandException.refusal(
          "ERR Start slot number " + first + " is greater than end slot number " + last);
    }
    return new SlotStats(first, last, 0, Slots.COUNT);
  }

  private static SlotStats parseOrder(Arguments in) {
    if (!in.take(KEY_COUNT)) {
      throw CommandException.refusal("ERR Unrecognized sort metric for ORDERBY.");
    }
    int order = 0;
    int limit = 0;
    while (in.hasNext()) {
      boolean isRepeated;
      if (in.take("LIMIT")) {
        isRepeated = limit != 0;
        limit =
            Numbers.parseWithin(
                1,
                Slots.COUNT,
                in.next(),
                "ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");
      } else {
        isRepeated = order != 0;
        order = in.nextIs("ASC", "DESC") ? 1 : -1;
      }
      if (isRepeated) {
        throw CommandException.refusal("ERR Multiple filters of the same type are disallowed.");
      }
    }
    return new SlotStats(
        0, Slots.COUNT - 1, order == 0 ? -1 : order, limit == 0 ? DEFAULT_LIMIT : limit);
  }

  private void write(ClusterReport report, long[] counts, ReplyWriter out) {
    List<Integer> slots =
        ServedRange.of(report).stream()
            .filter(range -> range.master().id().equals(report.self()))
            .flatMap(range ->
                IntStream.rangeClosed(Math.max(first, range.first()), Math.min(last, range.last()))
                    .boxed())
            .sorted(Comparator.comparingLong(slot -> order * counts[slot]))
            .limit(limit)
            .toList();
    out.array(slots.size());
    for (int slot : slots) {
      out.array(2);
      out.integer(slot);
      out.map(1);
      out.bulk(KEY_COUNT);
      out.integer(counts[slot]);
    }
  }
}
