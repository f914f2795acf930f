package dev.rondo.storage.memory;

import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.tree.PageSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The trees in the table whose pages a changed row replaces: that of the table's row, and the
 * drafts that the row has taken. Changed under the key's lock, or by the table's writer once the
 * generation has ended.
 */
public final class ReplacedTrees {
  private long collection;
  private volatile @Nullable TreeElements tree;
  private List<TreeElements> drafts = List.of();
  private boolean isReplacing;

  /** The part of the row's weight that is counted in the generation that is being written. */
  long sharedBytes;

  /**
   * @param before the table's row, or the one that the table will have by then
   */
  public ReplacedTrees(StoredRow before) {
    replaces(before);
  }

  /** Notes the table's row, of which the version is enough. */
  public void replaces(StoredRow before) {
    Elements elements = before.entry().elements();
    collection = elements.collection();
    tree = elements instanceof TreeElements loaded ? loaded : null;
  }

  /** The id of the tree of the table's row; 0 for none. */
  public long collection() {
    return collection;
  }

  /** The tree of the table's row if the change needed it; otherwise null. */
  public @Nullable TreeElements tree() {
    return tree;
  }

  /** The drafts, as the table has their pages. */
  public List<TreeElements> drafts() {
    return drafts;
  }

  void attached(TreeElements draft) {
    drafts = Stream.concat(drafts.stream(), Stream.of(draft)).toList();
  }

  /** Drops the pages of {@link #tree} from memory, once the table has all of them. */
  void release(PageSource source) {
    TreeElements held = tree;
    tree = held == null ? null : held.withoutStored(source);
  }

  /**
   * Whether the old pages are still to be deleted; true only once. A tree that is stored again
   * cannot say which old pages it uses.
   */
  public boolean beginReplacing() {
    boolean isFirst = !isReplacing;
    isReplacing = true;
    return isFirst;
  }
}
