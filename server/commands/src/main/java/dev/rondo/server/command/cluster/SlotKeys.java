package dev.rondo.server.command.cluster;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.scan.ChunkChain;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * CLUSTER KEYSLOT, COUNTKEYSINSLOT and GETKEYSINSLOT. The latter two scan the rows of a slot in the
 * client's database. Redis uses the keys of the asked node; here the keyspace reads them from
 * another node if this one is not a replica of the slot.
 */
final class SlotKeys {
  private static final int CHUNK_KEYS = 1000;

  private SlotKeys() {}

  static void slotOf(Invocation call) {
    int slot = Slots.of(call.argument(2));
    call.reply(out -> out.integer(slot));
  }

  static void count(Invocation call) {
    long slot = Numbers.parseLong(call.argument(2));
    if (isNoSlot(slot)) {
      throw CommandException.refusal("ERR Invalid slot");
    }
    Counter counter = new Counter((int) slot);
    walk(call, (int) slot, counter, (_, out) -> out.integer(counter.keys));
  }

  static void get(Invocation call) {
    long slot = Numbers.parseLong(call.argument(2));
    long limit = Numbers.parseLong(call.argument(3));
    if (isNoSlot(slot) || limit < 0) {
      throw CommandException.refusal("ERR Invalid slot or number of keys");
    }
    if (limit == 0) {
      call.reply(ReplyWriter::emptyArray);
      return;
    }
    Collector collector = new Collector((int) slot, limit, call.workCharge());
    walk(
        call,
        (int) slot,
        collector,
        (_, out) -> {
          out.array(collector.keys.size());
          collector.keys.forEach(out::bulk);
        });
  }

  private static boolean isNoSlot(long slot) {
    return slot < 0 || slot >= Slots.COUNT;
  }

  private static void walk(
      Invocation call,
      int slot,
      Predicate<ScanChunk> wantsMore,
      BiConsumer<Long, ReplyWriter> reply) {
    ChunkChain.read(
        call.keyspace(),
        call,
        ScanChunk.cursorAt(slot, 0),
        CHUNK_KEYS,
        wantsMore,
        call.answering(reply));
  }

  /** Whether the scan is still in the slot after a chunk. */
  private static boolean isInside(int slot, ScanChunk chunk) {
    return chunk.nextCursor() >>> Integer.SIZE == slot;
  }

  /** Counts keys. Chunks arrive in sequence, possibly on different threads. */
  private static final class Counter implements Predicate<ScanChunk> {
    private final int slot;
    private long keys;

    Counter(int slot) {
      this.slot = slot;
    }

    @Override
    public boolean test(ScanChunk chunk) {
      keys += chunk.rows().stream().filter(row -> row.key().slot() == slot).count();
      return isInside(slot, chunk);
    }
  }

  /** As {@link Counter}, but collects the keys, up to a limit. */
  private static final class Collector implements Predicate<ScanChunk> {
    private final int slot;
    private final long limit;
    private final WorkMemory memory;
    private final List<byte[]> keys = new ArrayList<>();

    Collector(int slot, long limit, WorkMemory memory) {
      this.memory = memory;
      this.slot = slot;
      this.limit = limit;
    }

    @Override
    public boolean test(ScanChunk chunk) {
      for (ScanChunk.Row row : chunk.rows()) {
        if (row.key().slot() == slot && keys.size() < limit) {
          keys.add(memory.keep(row.key().bytes()));
        }
      }
      return keys.size() < limit && isInside(slot, chunk);
    }
  }
}
