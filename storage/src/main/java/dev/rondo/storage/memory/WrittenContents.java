package dev.rondo.storage.memory;

import dev.rondo.storage.change.PageSources;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.tree.PageSource;

/** Frees the memory of large values once the table has them. */
final class WrittenContents {
  private final Generations generations;
  private final Watermark watermark;

  WrittenContents(Generations generations, Watermark watermark) {
    this.generations = generations;
    this.watermark = watermark;
  }

  /** Visits the large values of a generation, each under its key's lock. */
  void release(EndedGeneration done, StripedLocks locks, PageSources pages) {
    Generation generation = done.generation();
    for (ChangedRow row : done.withObjects()) {
      int stripe = StripedLocks.stripeOf(row.key());
      locks.lock(stripe);
      try {
        var _ = generation.rows.with(row.key(), head -> release(generation, row, head, pages));
      } finally {
        locks.unlock(stripe);
      }
    }
  }

  /** Frees the pages that the table has now, and contents that are too large to cache. */
  private boolean release(Generation generation, ChangedRow row, Head head, PageSources pages) {
    Contents contents = generation.rows.contents;
    long handle = head.contents();
    Elements present = Contents.isObject(handle) ? contents.elements(handle) : Elements.NONE;
    Generation next = generations.current();
    ReplacedTrees later = head.generation() == next.number ? next.trees.get(row.key()) : null;
    if (later != null && row.elements() instanceof TreeElements stored) {
      next.addWeight(later.sharedBytes); // the row has changed again, and counts fully from now on
      later.sharedBytes = 0;
      if (!stored.isResident() || contents.isTooLarge(stored)) {
        PageSource source = pages.now(row.key(), stored.collection());
        later.release(source);
        if (present instanceof TreeElements tree && tree.collection() == stored.collection()) {
          keepOnlyNewPages(tree, source, row, head);
        }
      }
    } else if (watermark.has(head.generation())
        && present instanceof TreeElements tree
        && !tree.isResident()) {
      head.contents(contents.replaceByObject(handle, tree.released(), row.rowHash()));
    } else if (contents.isTooLarge(present)) {
      generation.evictor.evictContents(head);
    }
    return true;
  }

  private void keepOnlyNewPages(TreeElements tree, PageSource source, ChangedRow row, Head head) {
    TreeElements lighter = tree.withoutStored(source);
    head.contents(
        generations
            .current()
            .rows
            .contents
            .replaceByObject(head.contents(), lighter, row.rowHash()));
    generations.current().addWeight(lighter.memoryBytes() - tree.memoryBytes());
  }
}
