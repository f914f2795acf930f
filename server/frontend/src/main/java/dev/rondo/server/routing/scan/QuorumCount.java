package dev.rondo.server.routing.scan;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.server.routing.peer.SlotSizes;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * One count of keys at a level. Each slot is counted by a node whose copy suffices, which is
 * usually its leaseholder, so one round trip counts them all. The keys of the other slots are
 * scanned: those that have a write intent, or whose leaseholder has not compared its copy yet.
 *
 * <p>The steps follow each other, possibly on different threads. Each removes slots from those that
 * remain, or fails.
 */
final class QuorumCount {
  private static final int CHUNK_KEYS = 1000;

  /**
   * After this many chunks the nodes are asked again, because they may be able to count by then.
   */
  private static final int CHUNKS_IN_A_ROW = 16;

  /** Collects the answers of the nodes that can count some slots. */
  interface Counters {
    void count(BitSet slots, Consumer<Collection<SlotSizes>> answers);
  }

  /** Reads a chunk of keys. */
  interface Scanner {
    void scan(long cursor, int maxKeys, Completion<ScanChunk> done);
  }

  private final BitSet remaining;
  private final Counters counters;
  private final Scanner scanner;
  private final Completion<Long> done;
  private final Loop loop = new Loop(_ -> step());
  private long keys;

  /** The position up to which a remaining slot was scanned; at the beginning of a slot for none. */
  private long cursor;

  private int chunks = CHUNKS_IN_A_ROW;

  QuorumCount(BitSet slots, Counters counters, Scanner scanner, Completion<Long> done) {
    this.remaining = (BitSet) slots.clone();
    this.counters = counters;
    this.scanner = scanner;
    this.done = done;
  }

  void start() {
    loop.next();
  }

  private void step() {
    if (remaining.isEmpty()) {
      done.success(keys);
    } else if (chunks >= CHUNKS_IN_A_ROW && (int) cursor == 0) {
      counters.count((BitSet) remaining.clone(), this::counted);
    } else {
      cursor = Math.max(cursor, ScanChunk.cursorAt(remaining.nextSetBit(0), 0));
      scanner.scan(cursor, CHUNK_KEYS, Completions.then(done, this::scanned));
    }
  }

  private void counted(Collection<SlotSizes> answers) {
    int before = remaining.cardinality();
    for (SlotSizes answer : answers) {
      Iterator<Integer> sizes = answer.sizes().iterator();
      answer.slots().stream()
          .forEach(slot -> {
            int size = sizes.next();
            keys += remaining.get(slot) ? size : 0;
            remaining.clear(slot);
          });
    }
    chunks = remaining.cardinality() < before ? CHUNKS_IN_A_ROW : 0;
    loop.next();
  }

  /**
   * A chunk that passes the end of a slot is cut there, so that nodes can count all that remain.
   */
  private void scanned(ScanChunk chunk) {
    int first = ScanChunk.slotOf(cursor);
    int end =
        chunk.nextCursor() == ScanChunk.END ? Slots.COUNT : ScanChunk.slotOf(chunk.nextCursor());
    keys +=
        chunk.rows().stream()
            .mapToInt(row -> row.key().slot())
            .filter(slot -> remaining.get(slot) && (slot == first || slot < end))
            .count();
    remaining.clear(first, end);
    cursor = end == first ? chunk.nextCursor() : ScanChunk.cursorAt(end, 0);
    chunks++;
    loop.next();
  }
}
