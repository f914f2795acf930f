package dev.rondo.storage.change;

import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;

/**
 * A row takes the tree of another one, which is removed; no page is copied.
 *
 * <p>Log replay cannot rebuild the target without the source. So the table gets all rows of a
 * generation's moves in one batch, with the number of the last move. After a crash that number says
 * which moves the table has.
 *
 * @param number higher than the numbers of all earlier moves
 * @param source a physical key
 * @param target a physical key
 * @param version leads from the source's version to the target's
 * @param createdMillis when the target was created
 */
public record TreeMove(
    long number, Key source, Key target, EntryDelta version, long createdMillis) {
  /** The change of the target, which gets the source's elements. */
  public RowChange ofTarget(StoredRow before, Elements elements, PageSources pages) {
    Elements moved =
        elements instanceof TreeElements tree
            ? tree.from(pages.now(target, tree.collection()))
            : elements;
    return RowChange.move(
        this,
        before,
        new Entry(
            version.type(),
            version.version(),
            version.expireAtMillis(),
            version.expiryHybridTime(),
            createdMillis,
            moved));
  }
}
