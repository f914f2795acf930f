package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replica.UndoWindow;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.PurgedChunk;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridInstant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges tombstones that are no longer needed from this node's disk: of settled slots those that
 * have seen nothing later. Each replica does so independently; a comparison that finds a tombstone
 * on one side only knows the reason. One chunk at a time, as the budget allows. Thread-safe.
 */
final class Purge {
  private static final Logger LOG = LoggerFactory.getLogger(Purge.class);
  private static final int MAX_SLOTS = 64;

  private final Store store;
  private final int databases;
  private final UndoWindow undoWindow;
  private final Scheduler scheduler;
  private final LongSupplier wallMillis;
  private final long expiryMarginMillis;
  private final Consumer<Key> onIntent;

  @GuardedBy("this")
  private final BitSet waiting = new BitSet();

  private final LongAdder purged = new LongAdder();

  @GuardedBy("this")
  private boolean inProgress;

  /** Where the search for the next slot begins. */
  @GuardedBy("this")
  private int position;

  /**
   * @param wallMillis the time since 1970
   * @param expiryMarginMillis how long the tombstone of an expired key is kept in addition, because
   *     the key may not have expired by another node's clock
   * @param onIntent receives the keys whose tombstones stay because they have a write intent
   */
  Purge(
      Store store,
      int databases,
      UndoWindow undoWindow,
      Scheduler scheduler,
      LongSupplier wallMillis,
      long expiryMarginMillis,
      Consumer<Key> onIntent) {
    this.onIntent = onIntent;
    this.store = store;
    this.databases = databases;
    this.undoWindow = undoWindow;
    this.scheduler = scheduler;
    this.wallMillis = wallMillis;
    this.expiryMarginMillis = expiryMarginMillis;
  }

  /** The number of purged tombstones since the start. */
  long purged() {
    return purged.sum();
  }

  /** Slots are settled: stores that, and purges their tombstones soon. */
  void settled(BitSet slots, long upTo) {
    if (store.isUnused(databases)) {
      return; // nothing is to be purged, and a settled slot would make the store look used
    }
    store.settle(slots, upTo);
    boolean begins;
    synchronized (this) {
      waiting.or(slots);
      begins = !inProgress;
      inProgress = true;
    }
    if (begins) {
      nextSoon();
    }
  }

  /** As a task of its own, so that the caller does not wait. */
  private void nextSoon() {
    var _ = scheduler.schedule(1, this::next);
  }

  private void next() {
    int first;
    int last;
    synchronized (this) {
      // continues after the last slot, so that slots which are settled often do not block others
      first = waiting.nextSetBit(position);
      first = first < 0 ? waiting.nextSetBit(0) : first;
      inProgress = first >= 0;
      if (!inProgress) {
        return;
      }
      last = Math.min(waiting.nextClearBit(first), first + MAX_SLOTS) - 1;
      waiting.clear(first, last + 1);
      position = last + 1;
    }
    int from = first;
    store.leaves(first, last, orElse(this::nextSoon, leaves -> slots(from, leaves)));
  }

  /** Neighbouring slots with tombstones, which share a scan. */
  private record Run(int first, int last) {}

  private void slots(int first, List<SlotLeaves> leaves) {
    List<Run> runs = new ArrayList<>();
    int begin = 0;
    for (int i = 0; i <= leaves.size(); i++) {
      if (i == leaves.size() || leaves.get(i).tombstones() == 0) {
        if (begin < i) {
          runs.add(new Run(first + begin, first + i - 1));
        }
        begin = i + 1;
      }
    }
    Loop.forEach(runs, (run, done) -> chunk(run, ScanChunk.END, done), this::nextSoon);
  }

  private void chunk(Run run, long cursor, Runnable done) {
    Consumer<PurgedChunk> goOn =
        chunk -> {
          count(chunk);
          long next = chunk.scanned().nextCursor();
          var _ =
              scheduler.schedule(0, next == ScanChunk.END ? done : () -> chunk(run, next, done));
        };
    store.purgeTombstones(run.first(), run.last(), cursor, this::mayGo, orElse(done, goOn));
  }

  private void count(PurgedChunk chunk) {
    purged.add(chunk.purged());
    chunk.scanned().rows().stream()
        .filter(row -> row.entry().hasIntent())
        .forEach(row -> onIntent.accept(row.key()));
  }

  private boolean mayGo(Key key, Entry entry) {
    long settledUpTo = store.settledUpTo(key.slot());
    return entry.version().latest() <= settledUpTo
        && !entry.hasIntent()
        && !mayHaveJustExpired(entry, settledUpTo)
        && !undoWindow.isOpen(key.database()); // an undo must not restore what was deleted since
  }

  /**
   * Replicas purge at different moments. Comparing with the settled event makes them choose the
   * same rows, so that their Merkle trees are equal afterwards. The clock matters if hybrid time
   * leads.
   */
  private boolean mayHaveJustExpired(Entry entry, long settledUpTo) {
    long now = wallMillis.getAsLong();
    long oldEnough = HybridInstant.of(settledUpTo).clusterMillisAtMost(now - expiryMarginMillis);
    return entry.hasExpiry() && entry.expireAtMillis() > oldEnough && entry.expireAtMillis() <= now;
  }

  /**
   * Drops this node's row of a key that another replica has purged, unless it has seen a later
   * event, or this node's slot is settled up to that event as well: then the row would have been
   * purged here.
   */
  static void dropLeftOver(Store store, Key key, long upTo, Completion<Boolean> done) {
    dropIf(
        store,
        key,
        stored -> stored.version().latest() <= upTo && store.settledUpTo(key.slot()) < upTo,
        done);
  }

  /** Drops this node's row of a key, unless it has seen a later event. */
  static void discard(Store store, Key key, long upTo, Completion<Boolean> done) {
    dropIf(store, key, stored -> stored.version().latest() <= upTo, done);
  }

  private static void dropIf(
      Store store, Key key, Predicate<Entry> mayGo, Completion<Boolean> done) {
    store.mutate(
        key,
        new Mutation<Boolean>() {
          @Override
          public Outcome<Boolean> apply(@Nullable Entry stored) {
            return stored != null && mayGo.test(stored) ? Outcome.purge(true) : Outcome.keep(false);
          }

          @Override
          public boolean needsElements() {
            return false;
          }
        },
        done);
  }

  private static <T> Completion<T> orElse(Runnable otherwise, Consumer<T> then) {
    return Completions.of(
        then,
        cause -> {
          LOG.warn("some tombstones could not be purged yet", cause);
          otherwise.run();
        });
  }
}
