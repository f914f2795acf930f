package dev.rondo.server.admin.census;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.Store;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One scan of the keys of a {@link Share}, without their values, within the budget for background
 * work. Its steps run one at a time on threads of the store; any thread may read its result.
 */
final class CensusPass {
  private static final Logger LOG = LoggerFactory.getLogger(CensusPass.class);

  /** About a millisecond of work. */
  private static final int ROWS_OF_STEP = 512;

  private static final long PUBLISH_MILLIS = 200;

  private record Progress(List<Prefixes.Group> groups, int slots, long atMillis) {}

  private final Store store;
  private final BigKeys.Search search;
  private final Share share;
  private final InstantSource clock;
  private final JobAccount account;
  private final long begunMillis;
  private final Iterator<Share.Block> blocks;
  private final PrefixTally tally = new PrefixTally();

  /** Whether all slots were counted; false after a failure, a flush or a newer pass. */
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();

  private int slots;
  private volatile Progress progress;

  CensusPass(Store store, BigKeys.Search search, Share share, InstantSource clock) {
    this.store = store;
    this.search = search;
    this.share = share;
    this.clock = clock;
    this.account = store.budget().of(BackgroundJob.CENSUS);
    this.begunMillis = clock.millis();
    this.blocks = share.blocks().iterator();
    this.progress = new Progress(List.of(), 0, begunMillis);
  }

  void start() {
    recheck(search.doubtful().iterator());
  }

  /** Lists the large keys that a flush has left, before the scan reaches them. */
  private void recheck(Iterator<Key> keys) {
    if (keys.hasNext()) {
      Key key = keys.next();
      step(
          new Share.Block(key.slot(), key.slot()),
          ScanChunk.cursorAt(key.slot(), key.hash()),
          1,
          this::offer,
          _ -> recheck(keys));
    } else {
      nextBlock();
    }
  }

  CompletableFuture<Boolean> end() {
    return end;
  }

  boolean isComplete() {
    return end.getNow(false);
  }

  boolean isValidFor(Share present) {
    return search.isCurrent() && share.equals(present) && end.getNow(true);
  }

  long endedMillis() {
    return progress.atMillis();
  }

  long tookMillis() {
    return endedMillis() - begunMillis;
  }

  Prefixes result() {
    Progress now = progress;
    return new Prefixes(
        now.groups(),
        now.slots(),
        share.counted().cardinality(),
        Math.max(0, clock.millis() - begunMillis));
  }

  private void nextBlock() {
    if (!blocks.hasNext() || Math.abs(clock.millis() - progress.atMillis()) >= PUBLISH_MILLIS) {
      progress = new Progress(tally.reported(), slots, clock.millis());
    }
    if (blocks.hasNext()) {
      read(blocks.next(), ScanChunk.END);
    } else {
      search.end(share.counted(), share.stored());
      end.complete(true);
    }
  }

  private void read(Share.Block block, long cursor) {
    step(
        block,
        cursor,
        ROWS_OF_STEP,
        this::count,
        next -> {
          if (next == ScanChunk.END) {
            slots += block.last() - block.first() + 1;
            nextBlock();
          } else {
            read(block, next);
          }
        });
  }

  /** Passes the live keys of a chunk to a reader, and then the cursor after it to the next step. */
  private void step(
      Share.Block block, long cursor, int rows, BiConsumer<Key, Entry> reader, LongConsumer next) {
    if (!search.isCurrent()) {
      end.complete(false);
      return;
    }
    account.whenDue(() -> {
      long beganNanos = System.nanoTime();
      CompletableFuture<ScanChunk> read = new CompletableFuture<>();
      var _ =
          read.thenAccept(
                  chunk -> {
                    long nowMillis = clock.millis();
                    for (ScanChunk.Row row : chunk.rows()) {
                      Entry head = row.entry();
                      if (!row.key().isHidden() && !head.isUnreadable() && head.isLive(nowMillis)) {
                        reader.accept(row.key(), head);
                      }
                    }
                    account.spend(
                        System.nanoTime()
                            - beganNanos); // with the disk's time, which is scarce too
                    next.accept(chunk.nextCursor());
                  })
              .exceptionally(this::fail);
      store.scanSlots(
          block.first(),
          block.last(),
          cursor,
          rows,
          Completions.of(read::complete, read::completeExceptionally));
    });
  }

  private void count(Key key, Entry head) {
    long bytes = head.elements().weightBytes();
    tally.add(
        key,
        key.bytes().length + bytes,
        head.endMillis() != Entry.NO_EXPIRY,
        bytes >= BigKeys.MIN_BYTES);
    offer(key, head);
  }

  private void offer(Key key, Entry head) {
    if (search.wants(head.elements().weightBytes())) {
      search.found(key, head);
      if (head.type() != DataType.STRING) { // only the contents have the number of elements
        store.bulkReads().peek(key, whole -> search.found(key, whole));
      }
    }
  }

  private @Nullable Void fail(Throwable cause) {
    LOG.debug("the census begins again at the next question", cause);
    end.complete(false);
    return null;
  }
}
