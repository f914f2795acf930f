package dev.rondo.server.command.scan;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.ScanPage;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Reads a database page by page until there are enough keys, or none are left. No thread waits
 * between the pages, and pages that arrive at once do not grow the stack.
 */
public final class PageChain {
  private PageChain() {}

  /** Starts reading the keys that a client's scan {@linkplain Invocation#coveredSlots covers}. */
  static void read(
      Invocation call,
      long cursor,
      int pageKeys,
      Predicate<ScanPage> wantsMore,
      Completion<Long> done) {
    BitSet slots = call.coveredSlots();
    if (slots == null) {
      read(call.keyspace(), call.session().database(), cursor, pageKeys, wantsMore, done);
    } else {
      readSlots(call, slots, cursor, pageKeys, wantsMore, done);
    }
  }

  /** Starts reading the keys of some slots. The other slots are skipped without being read. */
  static void readSlots(
      Invocation call,
      BitSet slots,
      long cursor,
      int pageKeys,
      Predicate<ScanPage> wantsMore,
      Completion<Long> done) {
    if (slots.nextSetBit(ScanPage.slotOf(cursor)) < 0) {
      done.success(ScanPage.END);
      return;
    }
    int database = call.session().database();
    chain(
        (at, page) ->
            call.keyspace()
                .scan(database, at, pageKeys, Completions.map(page, all -> within(slots, all))),
        skip(slots, cursor),
        wantsMore,
        done);
  }

  private static ScanPage within(BitSet slots, ScanPage page) {
    return new ScanPage(
        page.nextCursor() == ScanPage.END ? ScanPage.END : skip(slots, page.nextCursor()),
        page.rows().stream().filter(row -> slots.get(row.key().slot())).toList());
  }

  /** The first position in one of the slots, at or after a cursor. */
  private static long skip(BitSet slots, long cursor) {
    int next = slots.nextSetBit(ScanPage.slotOf(cursor));
    return next < 0 ? ScanPage.END : Math.max(cursor, ScanPage.cursorAt(next, 0));
  }

  /**
   * Starts reading.
   *
   * @param cursor where to begin
   * @param pageKeys about how many keys to take at a time
   * @param wantsMore is given each page, one after the other, and says whether to continue
   * @param done is given the cursor after the last page, {@link ScanPage#END} when the keys ended
   */
  public static void read(
      Keyspace keyspace,
      int database,
      long cursor,
      int pageKeys,
      Predicate<ScanPage> wantsMore,
      Completion<Long> done) {
    chain((at, page) -> keyspace.scan(database, at, pageKeys, page), cursor, wantsMore, done);
  }

  private static void chain(
      BiConsumer<Long, Completion<ScanPage>> readPage,
      long cursor,
      Predicate<ScanPage> wantsMore,
      Completion<Long> done) {
    AtomicLong next = new AtomicLong(cursor);
    new Loop(
            loop ->
                readPage.accept(
                    next.get(),
                    Completions.then(
                        done,
                        page -> {
                          next.set(page.nextCursor());
                          if (wantsMore.test(page) && page.nextCursor() != ScanPage.END) {
                            loop.next();
                          } else {
                            done.success(page.nextCursor());
                          }
                        })))
        .next();
  }
}
