package dev.rondo.cluster.data.undo;

import java.util.List;

/**
 * The result of a step.
 *
 * @param nextCursor where to continue; at the end, it is in the slot after the last one
 * @param keys how many had each {@link UndoOutcome}, in their order
 */
public record UndoProgress(long nextCursor, List<Long> keys) {
  public long count(UndoOutcome outcome) {
    return keys.get(outcome.index());
  }
}
