package dev.rondo.storage.entry;

import static dev.rondo.storage.tree.Edit.BY_KEY;

import dev.rondo.storage.tree.Edit;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Builds a collection of any size within bounded memory. Elements may come in any order. They are
 * collected and sorted, so that a page is written once for many of them. Not thread-safe.
 */
public final class TreeBuilder {

  /** About what a collected element takes besides its bytes. */
  private static final int EDIT_BYTES = 64;

  /** Each element of a step may change a page of its own. */
  private static final int STEP_ELEMENTS = 512;

  private final DataType type;
  private final Dot dot;
  private final long maxBytes;
  private final UnaryOperator<TreeElements> store;
  private final List<Edit> edits = new ArrayList<>();
  private final List<Edit> rankEdits = new ArrayList<>();
  private TreeElements tree;
  private long bytes;
  private boolean isAscending = true;
  private long added;

  /**
   * @param dot the write that makes all elements
   * @param maxBytes memory for collected elements
   * @param store writes new pages to the disk, and returns the tree without them
   */
  public TreeBuilder(DataType type, Dot dot, long maxBytes, UnaryOperator<TreeElements> store) {
    this.type = type;
    this.dot = dot;
    this.maxBytes = maxBytes;
    this.store = store;
    this.tree = TreeElements.of(type, ArrayElements.EMPTY);
  }

  /** Adds an element whose key differs from all others. */
  public void add(byte[] key, byte[] value) {
    added++;
    collect(
        edits,
        TreeElements.placeKey(type, key),
        StoredElement.encode(SingleElement.of(dot, value)));
    if (type == DataType.SORTED_SET) {
      collect(rankEdits, TreeElements.rankKey(value, key), TreeElements.NO_VALUE);
    }
    if (bytes >= maxBytes || (isAscending && edits.size() >= STEP_ELEMENTS)) {
      write();
    }
  }

  private void collect(List<Edit> into, byte[] key, byte[] value) {
    Edit edit = Edit.of(key, value);
    isAscending &= into.isEmpty() || BY_KEY.compare(into.getLast(), edit) < 0;
    into.add(edit);
    bytes += EDIT_BYTES + key.length + value.length;
  }

  private void write() {
    edits.sort(BY_KEY);
    rankEdits.sort(BY_KEY);
    for (int from = 0; from < edits.size(); from += STEP_ELEMENTS) {
      tree = store.apply(tree.withEdits(step(edits, from), step(rankEdits, from)));
    }
    edits.clear();
    rankEdits.clear();
    bytes = 0;
    isAscending = true;
  }

  /** The edits of one step, each key once. */
  private static List<Edit> step(List<Edit> all, int from) {
    return IntStream.range(from, Math.min(all.size(), from + STEP_ELEMENTS))
        .filter(i -> i == from || BY_KEY.compare(all.get(i - 1), all.get(i)) != 0)
        .mapToObj(all::get)
        .toList();
  }

  /** The stored tree; empty if no element was added, or a key was added twice. */
  public Optional<TreeElements> finish() {
    write();
    return added > 0 && tree.size() == added ? Optional.of(tree) : Optional.empty();
  }
}
