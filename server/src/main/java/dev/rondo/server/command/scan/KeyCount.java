package dev.rondo.server.command.scan;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.BitSet;

/**
 * One call of DBSIZE. The store has no count for each slot, so the keys of some slots are counted
 * by a scan if that is short. Otherwise they are estimated from the size of the database.
 */
public final class KeyCount {
  /** All masters know the size of the database, so they choose the same method. */
  private static final long MAX_SCANNED_KEYS = 20_000;

  private static final int CHUNK_KEYS = 1000;

  /** Tombstones and the rows of other databases can make the scan of a few keys long. */
  private static final int MAX_CHUNKS = 256;

  private final Invocation call;
  private final BitSet slots;
  private final Completion<Long> done;

  // Chunks arrive in sequence, possibly on different threads.
  private long keys;
  private int chunks;

  private KeyCount(Invocation call, BitSet slots, Completion<Long> done) {
    this.call = call;
    this.slots = slots;
    this.done = done;
  }

  /** Replies with the number of keys in the {@linkplain Invocation#coveredSlots covered} slots. */
  public static void run(Invocation call) {
    Completion<Long> done = call.answering((size, out) -> out.integer(size));
    BitSet slots = call.coveredSlots();
    call.keyspace()
        .count(
            call.session().database(),
            slots == null ? done : Completions.then(done, new KeyCount(call, slots, done)::among));
  }

  private void among(long total) {
    if (total == 0 || total > MAX_SCANNED_KEYS) {
      done.success(estimate(total, slots));
      return;
    }
    ChunkChain.readSlots(
        call,
        slots,
        ScanChunk.END,
        CHUNK_KEYS,
        chunk -> {
          keys += chunk.rows().size();
          return ++chunks < MAX_CHUNKS;
        },
        Completions.map(done, next -> next == ScanChunk.END ? keys : estimate(total, slots)));
  }

  /** The slots' share of a total, rounded so that the shares of all masters add up to it. */
  static long estimate(long total, BitSet slots) {
    return slots.stream()
        .mapToLong(slot -> total * (slot + 1) / Slots.COUNT - total * slot / Slots.COUNT)
        .sum();
  }
}
