package dev.rondo.cluster.repair.antientropy;

import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** What a {@link SlotSync} does with a key that differs. */
interface SyncRule {

  /** Merges what the other node has and this one lacks. */
  SyncRule MERGE =
      (_, mine, theirs, sides) ->
          switch (RepairAction.of(mine, theirs, sides)) {
            case PULL, BOTH -> RepairAction.PULL;
            default -> RepairAction.SAME;
          };

  /** Sends the rows that the other node lacks, and leaves this node's copy as it is. */
  record Share(BiConsumer<Key, Completion<Done>> send) implements SyncRule {
    @Override
    public RepairAction of(
        int database, @Nullable Entry mine, @Nullable Entry theirs, RepairAction.Sides sides) {
      return switch (RepairAction.of(mine, theirs, sides)) {
        case PUSH, BOTH -> RepairAction.PUSH;
        default -> RepairAction.SAME;
      };
    }
  }

  RepairAction of(
      int database, @Nullable Entry mine, @Nullable Entry theirs, RepairAction.Sides sides);
}
