package dev.rondo.storage.tree;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.tree.Page.Inner;
import dev.rondo.storage.tree.Page.Leaf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The tree described in the package page. Immutable and thread-safe. A look-up by key or index
 * reads one page on each level.
 */
public final class PageTree {
  private static final PageRef NOTHING =
      new PageRef(new byte[0], Summary.NONE, new Leaf(ElementRun.EMPTY));

  private final PageRef root;
  private final PageSource source;
  private final Measure measure;
  private final long heldBytes;

  /**
   * The last leaf that was read, because an iteration needs it again. Threads may overwrite each
   * other's, and any of them is valid.
   */
  private @Nullable Spot last;

  /** A leaf, and the place of its first element, or {@link #UNCOUNTED}. */
  private record Spot(ElementRun leaf, int from) {
    /** After all places, so that it covers none. */
    static final int UNCOUNTED = Integer.MAX_VALUE;

    boolean covers(int place) {
      return place >= from && place - from < leaf.size();
    }

    boolean covers(byte[] key) {
      return leaf.size() > 0
          && leaf.compare(0, key) <= 0
          && leaf.compare(leaf.size() - 1, key) >= 0;
    }
  }

  private PageTree(PageRef root, PageSource source, Measure measure, long heldBytes) {
    this.root = root;
    this.source = source;
    this.measure = measure;
    this.heldBytes = heldBytes;
  }

  /** A tree without elements. */
  public static PageTree empty(Measure measure) {
    return new PageTree(NOTHING, PageSource.NONE, measure, 0);
  }

  /** This tree with another source for its stored pages. */
  public PageTree from(PageSource otherSource) {
    return new PageTree(root, otherSource, measure, heldBytes);
  }

  /** Adds this tree to an export, and returns it under the export's ids; only to be encoded. */
  public PageTree exportedBy(PageExport export) {
    return new PageTree(export.addRoot(root, source), PageSource.NONE, measure, 0);
  }

  /** See {@link PageSource#pin}. */
  public Runnable pin() {
    return source.pin();
  }

  /** The summary of all elements. */
  public Summary summary() {
    return root.summary();
  }

  /**
   * The summary of the elements from one place to another, which is not included. Reads the pages
   * at both ends, and those between that have no digest.
   */
  public Summary summary(int from, int to) {
    return summary(root, from, to);
  }

  private Summary summary(PageRef ref, int from, int to) {
    int count = ref.count();
    if (Math.max(from, 0) >= Math.min(to, count)) {
      return Summary.NONE;
    }
    if (from <= 0 && to >= count && ref.summary().hasDigest()) {
      return ref.summary();
    }
    Summary sum = Summary.NONE;
    Page page = ref.page(source);
    switch (page) {
      case Inner inner -> {
        int before = 0;
        for (PageRef child : inner.children()) {
          sum = sum.plus(summary(child, from - before, to - before));
          before += child.count();
        }
      }
      case Leaf(var elements) -> sum = measure.of(elements, Math.max(from, 0), Math.min(to, count));
    }
    return sum;
  }

  /** How many elements there are. */
  public int size() {
    return root.count();
  }

  /** The value under a key; null when there is none. */
  public byte @Nullable [] get(byte[] key) {
    ByteCursor value = view(key);
    return value == null ? null : value.getBytes(value.remaining());
  }

  /** As {@link #get}, without a copy; must not be changed. */
  public @Nullable ByteCursor view(byte[] key) {
    ElementRun leaf = spotOf(key, false).leaf();
    int index = leaf.indexOf(key);
    return index < 0 ? null : leaf.viewValue(index);
  }

  /** The index of a key, or, when it is missing, {@code -(its index if it were added) - 1}. */
  public int indexOf(byte[] key) {
    Spot spot = spotOf(key, true);
    int index = spot.leaf().indexOf(key);
    return index >= 0 ? spot.from() + index : index - spot.from();
  }

  /** Finds a key's leaf. Counting the elements before it reads many more references. */
  private Spot spotOf(byte[] key, boolean counts) {
    Spot spot = last;
    if (spot != null && (!counts || spot.from() != Spot.UNCOUNTED) && spot.covers(key)) {
      return spot;
    }
    int before = counts ? 0 : Spot.UNCOUNTED;
    PageRef ref = root;
    Page page = root.page(source);
    while (page instanceof Inner inner) {
      int child = inner.childOf(key);
      before += counts ? inner.countBefore(child, ref.count()) : 0;
      ref = inner.children()[child];
      page = ref.page(source);
    }
    spot = new Spot(((Leaf) page).elements().prefetched(), before);
    last = spot;
    return spot;
  }

  /** The key at a place, from 0 on in ascending order of the keys. */
  public byte[] keyAt(int place) {
    Spot spot = spotAt(place);
    return spot.leaf().key(place - spot.from());
  }

  /** The value at a place. */
  public byte[] valueAt(int place) {
    Spot spot = spotAt(place);
    return spot.leaf().value(place - spot.from());
  }

  /** As {@link #keyAt}, without a copy; must not be changed. */
  public ByteCursor viewKeyAt(int place) {
    Spot spot = spotAt(place);
    return spot.leaf().viewKey(place - spot.from());
  }

  /** As {@link #valueAt}, without a copy; must not be changed. */
  public ByteCursor viewValueAt(int place) {
    Spot spot = spotAt(place);
    return spot.leaf().viewValue(place - spot.from());
  }

  /**
   * The elements from one place to another, which is not included.
   *
   * @param maxBytes the result ends before a further leaf that would exceed this
   */
  public ElementRun range(int from, int to, long maxBytes) {
    List<ElementRun> parts = new ArrayList<>();
    long bytes = 0;
    for (int place = from; place < to; ) {
      Spot spot = spotAt(place);
      ElementRun part =
          spot.leaf().slice(place - spot.from(), Math.min(spot.leaf().size(), to - spot.from()));
      bytes += part.sizeBytes();
      if (bytes > maxBytes && !parts.isEmpty()) {
        break;
      }
      parts.add(part);
      place += part.size();
    }
    return parts.size() == 1 ? parts.getFirst().trimmed() : ElementRun.concat(parts);
  }

  private Spot spotAt(int place) {
    Spot spot = last;
    if (spot == null || !spot.covers(place)) {
      spot = spotOf(place);
      last = spot;
    }
    return spot;
  }

  /** The places of the elements that end before a time, ascending. Reads no other leaves. */
  public int[] endedBefore(long millis) {
    return placesWhere(0, size(), summary -> summary.firstEndMillis() < millis);
  }

  /** The places of the elements that have siblings, ascending. Reads no other leaves. */
  public int[] withSiblings() {
    return placesWhere(0, size(), summary -> summary.dottedValues() > summary.count());
  }

  /**
   * The places from one to another, which is not included, whose elements pass a test; ascending.
   * Skips the pages whose summaries fail it.
   */
  public int[] placesWhere(int from, int to, Predicate<Summary> hasAny) {
    IntStream.Builder places = IntStream.builder();
    find(root, 0, from, to, hasAny, places);
    return places.build().toArray();
  }

  private void find(
      PageRef ref, int first, int from, int to, Predicate<Summary> hasAny, IntConsumer places) {
    if (first >= to || first + ref.count() <= from || !hasAny.test(ref.summary())) {
      return;
    }
    Page page = ref.page(source);
    switch (page) {
      case Inner inner -> {
        int place = first;
        for (PageRef child : inner.children()) {
          find(child, place, from, to, hasAny, places);
          place += child.count();
        }
      }
      case Leaf(var elements) -> {
        for (int i = Math.max(0, from - first); i < Math.min(elements.size(), to - first); i++) {
          if (hasAny.test(measure.of(elements, i, i + 1))) {
            places.accept(first + i);
          }
        }
      }
    }
  }

  private Spot spotOf(int place) {
    if (place < 0 || place >= size()) {
      throw new IndexOutOfBoundsException("place " + place + " of " + size());
    }
    int before = 0;
    PageRef ref = root;
    Page page = root.page(source);
    while (page instanceof Inner(PageRef[] children, _, _)) {
      // from the nearer end, because lists are used at both
      int child;
      if (place - before < ref.count() / 2) {
        for (child = 0; place >= before + children[child].count(); child++) {
          before += children[child].count();
        }
      } else {
        before += ref.count();
        for (child = children.length; place < before; ) {
          before -= children[--child].count();
        }
      }
      ref = children[child];
      page = ref.page(source);
    }
    return new Spot(((Leaf) page).elements(), before);
  }

  /**
   * The tree after some edits.
   *
   * @param edits ascending by key, each key once; without a value the element is removed
   */
  public PageTree edit(List<Edit> edits) {
    if (edits.isEmpty()) {
      return this;
    }
    TreeEditor editor = new TreeEditor(source, measure);
    return with(editor.edit(root, edits), editor);
  }

  /**
   * The tree with more elements at its end. Far cheaper than edits.
   *
   * @throws StoreException CORRUPT unless their keys ascend, and are above all keys of the tree
   */
  public PageTree append(ElementRun run) {
    if (run.size() == 0) {
      return this;
    }
    if (!run.isAscending() || indexOf(run.key(0)) != -size() - 1) {
      throw StoreException.corrupt("elements are out of order");
    }
    TreeEditor editor = new TreeEditor(source, measure);
    return with(editor.append(root, run), editor);
  }

  private PageTree with(PageRef newRoot, TreeEditor editor) {
    return new PageTree(newRoot, source, measure, Math.max(0, heldBytes + editor.heldBytes()));
  }

  // What a store needs.

  /** About how many bytes the pages take in memory that this tree holds itself. */
  public long heldBytes() {
    return heldBytes;
  }

  /** This tree, all of it stored, without pages that it holds itself. */
  public PageTree released() {
    return new PageTree(root.released(), source, measure, 0);
  }

  /** This tree, holding only the pages that are not stored. */
  public PageTree withoutStored() {
    PageRef lighter = root.withoutStored();
    return new PageTree(lighter, source, measure, lighter.heldBytes());
  }

  /** Stores pages. */
  public interface PageStore {
    /** Stores a new page, after those it refers to, and returns its id. */
    long store(Page page);

    /** A page is no longer part of the tree. */
    void free(long id);
  }

  /**
   * Stores the new pages of this tree and deletes those that are not part of it any more.
   *
   * @param before the stored tree from which this one was made by edits; null for none
   */
  public void replace(@Nullable PageTree before, PageStore pages) {
    PageReplacement replacement = new PageReplacement(pages);
    replacement.storeNew(root);
    if (before != null) {
      replacement.freeOld(before.root, before.source);
    }
  }

  /** How many bytes {@link #encodeRoot} writes. */
  public int rootSizeBytes() {
    return PageCodec.sizeOfRef(root);
  }

  /** Writes the reference to the root, which must be stored. */
  public void encodeRoot(ByteCursor into) {
    PageCodec.encodeRef(root, into);
  }

  /** A stored tree. */
  public static PageTree decodeRoot(ByteCursor from, PageSource source, Measure measure) {
    return new PageTree(PageCodec.decodeRef(from), source, measure, 0);
  }
}
