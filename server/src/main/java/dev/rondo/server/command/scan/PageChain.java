package dev.rondo.server.command.scan;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.ScanPage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Reads a database page by page until there are enough keys, or none are left. No thread waits
 * between the pages, and pages that arrive at once do not grow the stack.
 */
public final class PageChain {
  private PageChain() {}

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
    AtomicLong next = new AtomicLong(cursor);
    new Loop(
            loop ->
                keyspace.scan(
                    database,
                    next.get(),
                    pageKeys,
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
