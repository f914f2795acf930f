package dev.rondo.cluster.antientropy;

import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/** What a {@link SlotSync} does with a key that differs. It never changes the other node's copy. */
interface SyncRule {

  /** Merges what the other node has and this one lacks. */
  SyncRule MERGE =
      (database, mine, theirs, sides) ->
          switch (RepairAction.of(mine, theirs, sides)) {
            case PULL, BOTH -> RepairAction.PULL;
            default -> RepairAction.SAME;
          };

  RepairAction of(
      int database, @Nullable Entry mine, @Nullable Entry theirs, RepairAction.Sides sides);
}
