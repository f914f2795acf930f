package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.repair.antientropy.RowRepair.Difference;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one slot whose hashes differ with one other replica: first the leaves, then the keys of
 * leaves that differ, chunk by chunk on both sides, and repairs differences. Keys that were written
 * just now are checked again a moment later. One step at a time.
 */
final class SlotComparison {
  private static final Logger LOG = LoggerFactory.getLogger(SlotComparison.class);

  /** How many keys are repaired at once. */
  private static final int WIDTH = 16;

  /** How many keys are repaired at once in a {@link SlotSync}, which compares many slots. */
  private static final int SYNC_WIDTH = 4;

  private final RepairParts parts;
  private final int slot;
  private final NodeId peer;
  private final Goal goal;
  private final RepairCounts tally;
  private final Runnable done;
  private final RowRepair repair;

  /** Keys that were being written when they were compared, and their leaves. */
  private final Set<Key> fresh = new HashSet<>();

  private final Set<Integer> freshLeaves = new TreeSet<>();
  private boolean again;

  private SlotComparison(
      RepairParts parts, int slot, NodeId peer, Goal goal, RepairCounts tally, Runnable done) {
    this.parts = parts;
    this.slot = slot;
    this.peer = peer;
    this.goal = goal;
    this.tally = tally;
    this.done = done;
    this.repair = new RowRepair(parts, peer, tally);
  }

  /** Finds the slots of a range whose Merkle roots differ. */
  static void findDiffering(
      RepairParts parts, SlotRange range, NodeId peer, Completion<List<Integer>> done) {
    Consumer<List<SlotLeaves>> askPeer =
        mine -> {
          Completion<long[]> compared =
              Completions.map(done, theirs -> differing(range.first(), mine, theirs));
          parts.client().hashes(peer, false, range.first(), range.last(), compared);
        };
    parts.store().leaves(range.first(), range.last(), Completions.then(done, askPeer));
  }

  private static List<Integer> differing(int first, List<SlotLeaves> mine, long[] theirs) {
    return IntStream.range(0, mine.size())
        .filter(i -> i >= theirs.length || mine.get(i).root() != theirs[i])
        .mapToObj(i -> first + i)
        .toList();
  }

  /**
   * Compares a slot.
   *
   * @param tally counts what is found
   * @param done runs at the end, also after a failure
   */
  static void run(
      RepairParts parts, int slot, NodeId peer, Goal goal, RepairCounts tally, Runnable done) {
    new SlotComparison(parts, slot, peer, goal, tally, done).leaves();
  }

  private void leaves() {
    Consumer<List<SlotLeaves>> askPeer =
        mine -> {
          Completion<long[]> compared = orFailing(done, theirs -> compare(mine.getFirst(), theirs));
          parts.client().hashes(peer, true, slot, slot, compared);
        };
    parts.store().leaves(slot, slot, orFailing(done, askPeer));
  }

  private void compare(SlotLeaves mine, long[] theirs) {
    List<Integer> differing = new ArrayList<>();
    for (int leaf = 0; leaf < Math.min(SlotLeaves.COUNT, theirs.length); leaf++) {
      if (mine.leaf(leaf) != theirs[leaf]) {
        differing.add(leaf);
      }
    }
    Loop.forEach(differing, this::leaf, this::lookAgain);
  }

  private void lookAgain() {
    if (freshLeaves.isEmpty()) {
      done.run();
      return;
    }
    again = true;
    var _ =
        parts
            .scheduler()
            .schedule(
                parts.settings().recheckMillis(),
                () -> Loop.forEach(freshLeaves, this::leaf, done));
  }

  private void leaf(int leaf, Runnable next) {
    chunks(leaf, ScanChunk.END, next);
  }

  /** Compares a chunk of each side, up to the end of the shorter one. */
  private void chunks(int leaf, long cursor, Runnable next) {
    Consumer<ScanChunk> askPeer =
        mine -> {
          Completion<RepairClient.Versions> compared =
              orFailing(next, theirs -> compare(leaf, mine, theirs, next));
          parts.client().versions(peer, slot, leaf, cursor, compared);
        };
    parts.chunks().chunk(slot, leaf, cursor, orFailing(next, askPeer));
  }

  private void compare(int leaf, ScanChunk mine, RepairClient.Versions theirs, Runnable next) {
    long end = earlier(mine.nextCursor(), theirs.nextCursor());
    Map<Key, Entry> left = new LinkedHashMap<>();
    before(end, theirs.rows()).forEach(row -> left.put(row.key(), row.entry()));
    long mySettledUpTo = parts.chunks().completeUpTo(slot);
    RepairAction.Sides sides =
        new RepairAction.Sides(mySettledUpTo, theirs.settledUpTo(), parts.local().nowMillis());
    List<Difference> found = new ArrayList<>();
    for (ScanChunk.Row row : before(end, mine.rows())) {
      compareRow(leaf, row.key(), row.entry(), left.remove(row.key()), sides, found);
    }
    left.forEach((key, entry) -> compareRow(leaf, key, null, entry, sides, found));
    Runnable goOn = end == ScanChunk.END ? next : () -> chunks(leaf, end, next);
    Loop.forEach(
        found,
        parts.sync() == null ? WIDTH : SYNC_WIDTH,
        (row, ended) -> repair.repairRow(row, () -> ended.success(Done.DONE)),
        Completions.always(goOn));
  }

  private static long earlier(long one, long other) {
    if (one == ScanChunk.END || other == ScanChunk.END) {
      return Math.max(one, other);
    }
    return Math.min(one, other);
  }

  private static List<ScanChunk.Row> before(long end, List<ScanChunk.Row> rows) {
    return end == ScanChunk.END
        ? rows
        : rows.stream()
            .filter(row -> ScanChunk.cursorAt(row.key().slot(), row.key().hash()) < end)
            .toList();
  }

  private void compareRow(
      int leaf,
      Key key,
      @Nullable Entry mine,
      @Nullable Entry theirs,
      RepairAction.Sides sides,
      List<Difference> found) {
    SyncRule sync = parts.sync();
    if (sync != null && (isUnreadable(mine) || isUnreadable(theirs))) {
      return; // the row's node replaces it from other replicas, which may wait for this sync
    }
    RepairAction verdict =
        sync == null
            ? RepairAction.of(mine, theirs, sides)
            : sync.of(key.database(), mine, theirs, sides);
    if (verdict == RepairAction.SAME || (mine == null && wasFlushed(key, theirs))) {
      return;
    }
    boolean isRecent =
        Entry.versionOf(mine)
            .clock()
            .differsOnlyAfter(goal.promisedUpTo(), Entry.versionOf(theirs).clock());
    if (isRecent && !goal.repairsAll()) {
      return;
    }
    if (again) {
      if (!fresh.contains(key)) {
        return;
      }
    } else if (sync == null && (isFresh(mine) || isFresh(theirs))) {
      fresh.add(key);
      freshLeaves.add(leaf);
      return;
    }
    tally.different(isRecent);
    found.add(
        new Difference(
            key,
            verdict,
            sides.mySettledUpTo(),
            sides.theirSettledUpTo(),
            Entry.versionOf(mine).latest()));
  }

  private static boolean isUnreadable(@Nullable Entry entry) {
    return entry != null && entry.isUnreadable();
  }

  /** Whether the other node has not flushed the key's database yet. */
  private boolean wasFlushed(Key key, @Nullable Entry theirs) {
    return theirs != null
        && theirs.version().isFlushedBy(parts.store().flushedUpTo(key.database()));
  }

  private boolean isFresh(@Nullable Entry entry) {
    return entry != null
        && parts.local().hybridClock().now().millisSince(entry.version().latest())
            < parts.settings().recheckMillis();
  }

  /** Continues with the result; a failure is counted, and ends this part. */
  private <T> Completion<T> orFailing(Runnable end, Consumer<T> next) {
    return Completions.of(
        next,
        cause -> {
          LOG.debug("slot {} could not be compared with node {}", slot, peer, cause);
          tally.failed();
          end.run();
        });
  }
}
