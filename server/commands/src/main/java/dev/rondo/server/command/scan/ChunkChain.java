package dev.rondo.server.command.scan;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.ScanChunk;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Reads a database chunk by chunk until there are enough keys, or none are left. No thread waits
 * between the chunks, and chunks that arrive at once do not grow the stack.
 */
public final class ChunkChain {
  private ChunkChain() {}

  /** Starts reading the keys that a client's scan {@linkplain Invocation#coveredSlots covers}. */
  static void read(
      Invocation call,
      long cursor,
      int chunkKeys,
      Predicate<ScanChunk> wantsMore,
      Completion<Long> done) {
    BitSet slots = call.coveredSlots();
    if (slots == null) {
      read(call.keyspace(), call, cursor, chunkKeys, wantsMore, done);
    } else {
      readSlots(call, slots, cursor, chunkKeys, wantsMore, done);
    }
  }

  /** Starts reading the keys of some slots. The other slots are skipped without being read. */
  private static void readSlots(
      Invocation call,
      BitSet slots,
      long cursor,
      int chunkKeys,
      Predicate<ScanChunk> wantsMore,
      Completion<Long> done) {
    if (slots.nextSetBit(ScanChunk.slotOf(cursor)) < 0) {
      done.success(ScanChunk.END);
      return;
    }
    int database = call.session().database();
    chain(
        (at, chunk) ->
            call.keyspace()
                .scan(
                    database,
                    at,
                    chunkKeys,
                    call.consistency(),
                    Completions.map(chunk, all -> within(slots, all))),
        skip(slots, cursor),
        wantsMore,
        done);
  }

  private static ScanChunk within(BitSet slots, ScanChunk chunk) {
    return new ScanChunk(
        chunk.nextCursor() == ScanChunk.END ? ScanChunk.END : skip(slots, chunk.nextCursor()),
        chunk.rows().stream().filter(row -> slots.get(row.key().slot())).toList());
  }

  /** The first position in one of the slots, at or after a cursor. */
  private static long skip(BitSet slots, long cursor) {
    int next = slots.nextSetBit(ScanChunk.slotOf(cursor));
    return next < 0 ? ScanChunk.END : Math.max(cursor, ScanChunk.cursorAt(next, 0));
  }

  /**
   * Starts reading the selected database of a client, in all slots.
   *
   * @param cursor where to begin
   * @param chunkKeys about how many keys to take at a time
   * @param wantsMore is given each chunk, one after the other, and says whether to continue
   * @param done is given the cursor after the last chunk, {@link ScanChunk#END} when the keys ended
   */
  public static void read(
      Keyspace keyspace,
      Invocation call,
      long cursor,
      int chunkKeys,
      Predicate<ScanChunk> wantsMore,
      Completion<Long> done) {
    int database = call.session().database();
    chain(
        (at, chunk) -> keyspace.scan(database, at, chunkKeys, call.consistency(), chunk),
        cursor,
        wantsMore,
        done);
  }

  private static void chain(
      BiConsumer<Long, Completion<ScanChunk>> readChunk,
      long cursor,
      Predicate<ScanChunk> wantsMore,
      Completion<Long> done) {
    AtomicLong next = new AtomicLong(cursor);
    new Loop(loop ->
        readChunk.accept(
            next.get(),
            Completions.attempt(
                Completions.<Boolean>then(
                    done,
                    hasMore -> {
                      if (hasMore) {
                        loop.next();
                      } else {
                        done.success(next.get());
                      }
                    }),
                chunk -> {
                  next.set(chunk.nextCursor());
                  return wantsMore.test(chunk) && chunk.nextCursor() != ScanChunk.END;
                })))
        .next();
  }
}
