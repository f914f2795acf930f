package dev.rondo.cluster.repair.antientropy;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a recovering node does when another replica has a different version of a key. It only
 * changes its own copy, because its rows may be old and a missing row may be lost. Pure.
 *
 * @param flushedUpTo for each database, the event up to which any member has flushed it
 * @param outdatedUpTo the other node's rows may have been purged elsewhere if they have seen
 *     nothing later than this event; 0 unless its disk went back, too
 */
public record PullRule(List<Long> flushedUpTo, long outdatedUpTo) {
  /** Decides between SAME, PULL, DISCARD and REPLACE. */
  RepairAction of(
      int database, @Nullable Entry mine, @Nullable Entry theirs, RepairAction.Sides sides) {
    long flushed = database < flushedUpTo.size() ? flushedUpTo.get(database) : 0;
    boolean discards =
        mine != null && (mine.version().lastChange() <= flushed || wasPurged(mine, theirs, sides));
    boolean pulls =
        theirs != null
            && theirs.version().lastChange() > flushed
            && theirs.version().latest() > outdatedUpTo
            && isMissing(discards ? null : mine, theirs, sides);
    if (discards) {
      return pulls ? RepairAction.REPLACE : RepairAction.DISCARD;
    }
    return pulls ? RepairAction.PULL : RepairAction.SAME;
  }

  /** Whether the other node had this version when it settled, and now has no row that saw it. */
  private static boolean wasPurged(Entry mine, @Nullable Entry theirs, RepairAction.Sides sides) {
    RowVersion seen = Entry.versionOf(theirs);
    return mine.version().latest() <= sides.theirSettledUpTo()
        && sides.mySettledUpTo() < sides.theirSettledUpTo()
        && !seen.covers(mine.version());
  }

  private static boolean isMissing(@Nullable Entry mine, Entry theirs, RepairAction.Sides sides) {
    if (mine == null) {
      return theirs.version().latest() > sides.mySettledUpTo()
          || theirs.isLive(sides.nowMillis())
          || theirs.hasIntent();
    }
    RepairAction action = RepairAction.of(mine, theirs, sides);
    return action == RepairAction.PULL || action == RepairAction.BOTH;
  }
}
