package dev.rondo.storage.tree;

import dev.rondo.storage.bytes.ShortKeys;
import dev.rondo.storage.tree.Page.Inner;
import dev.rondo.storage.tree.Page.Leaf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Makes the new pages of an edited tree. Pages that become too large are split, and those that
 * become small are joined with a neighbour, so the tree stays flat.
 */
final class TreeEditor {
  /** Elements of a leaf, children of an inner page. */
  static final int MAX_ENTRIES = 32;

  /** About what a page takes in memory, unless one element takes more. */
  static final int MAX_BYTES = 4096;

  private static final int SMALL_ENTRIES = MAX_ENTRIES / 4;

  /** The size of a new leaf at a growing end: not small, even after a removal. */
  private static final int GROWING_ENTRIES = SMALL_ENTRIES + 1;

  /** More bytes for one leaf are divided first, so that they are not all in memory twice. */
  private static final int MAX_EDIT_BYTES = 256 << 10;

  private final PageSource source;
  private final Measure measure;
  private long heldBytes;

  TreeEditor(PageSource source, Measure measure) {
    this.source = source;
    this.measure = measure;
  }

  /** The root of the edited tree. */
  PageRef edit(PageRef root, List<Edit> edits) {
    Edit[] all = edits.toArray(new Edit[edits.size()]);
    return rootOf(root, edited(root, all, 0, all.length));
  }

  /** The root of the tree with more elements at its end. */
  PageRef append(PageRef root, ElementRun run) {
    return rootOf(root, array(appended(root, run)));
  }

  /** The root above the pages that replace another. */
  private PageRef rootOf(PageRef root, PageRef[] pages) {
    PageRef[] top = pages;
    boolean overLeaves = !(root.page(source) instanceof Inner);
    while (top.length > 1) {
      top = array(innerPages(Arrays.asList(top), overLeaves));
      overLeaves = false;
    }
    if (top.length == 0) {
      return leaf(ElementRun.EMPTY);
    }
    PageRef newRoot = top[0];
    while (newRoot.page(source) instanceof Inner inner && inner.children().length == 1) {
      drop(newRoot);
      newRoot = inner.children()[0];
    }
    return newRoot;
  }

  /** By how many bytes the pages that are held in memory have grown; may be negative. */
  long heldBytes() {
    return heldBytes;
  }

  /** A new page, held by its reference until the tree is released. */
  private PageRef held(byte[] firstKey, Summary summary, Page page) {
    heldBytes += page.weightBytes();
    return new PageRef(firstKey, summary, page);
  }

  /** A page that is not part of the edited tree. */
  private void drop(PageRef ref) {
    Page page = ref.held();
    if (page != null) {
      heldBytes -= page.weightBytes();
    }
  }

  /**
   * The pages that replace a page: none, one, or several of the same height. This path of every
   * write uses arrays, because each call of a list would be a virtual one.
   *
   * @param to the index after the last edit of this page
   */
  private PageRef[] edited(PageRef ref, Edit[] edits, int from, int to) {
    Page page = ref.page(source);
    if (page instanceof Inner inner) {
      return editedInner(ref, inner, edits, from, to);
    }
    ElementRun elements = ((Leaf) page).elements().prefetched();
    int found =
        isHuge(ref)
            ? Arrays.binarySearch(edits, from, to, Edit.of(elements.key(0), null), Edit.BY_KEY)
            : 0;
    if (found < 0) {
      return array(around(ref, Arrays.asList(edits).subList(from, to), -found - 1 - from));
    }
    drop(ref);
    return editedLeaf(ref, elements, edits, from, to);
  }

  private static PageRef[] array(List<PageRef> pages) {
    return pages.toArray(PageRef[]::new);
  }

  /** Whether a leaf is one element that is too large to copy it whenever its neighbours change. */
  private static boolean isHuge(PageRef leaf) {
    return leaf.summary().count() == 1 && leaf.summary().bytes() > MAX_EDIT_BYTES;
  }

  /** An unchanged leaf, with new leaves for the edits before and after it. */
  private List<PageRef> around(PageRef leaf, List<Edit> edits, int before) {
    List<PageRef> pages = editedLeaves(ElementRun.EMPTY, edits.subList(0, before));
    pages.add(leaf);
    pages.addAll(editedLeaves(ElementRun.EMPTY, edits.subList(before, edits.size())));
    return pages;
  }

  private List<PageRef> appended(PageRef ref, ElementRun run) {
    Page page = ref.page(source);
    if (page instanceof Inner inner) {
      drop(ref);
      List<PageRef> children = new ArrayList<>(Arrays.asList(inner.children()));
      children.addAll(appended(children.removeLast(), run));
      return innerPages(children, inner.overLeaves());
    }
    List<PageRef> pages = leaves(run);
    if (ref.summary().count() > 0) {
      pages.add(0, ref);
    }
    return joined(pages, true);
  }

  private PageRef[] editedLeaf(PageRef ref, ElementRun before, Edit[] edits, int from, int to) {
    if (to - from > 1) {
      List<Edit> several = Arrays.asList(edits).subList(from, to);
      if (several.size() > SMALL_ENTRIES || isLarge(several)) {
        return array(editedLeaves(before, several));
      }
    }
    int[] found = before.indexesOf(edits, from, to);
    ElementRun after = before.edit(edits, from, found);
    if (after.size() > MAX_ENTRIES || after.sizeBytes() > MAX_BYTES) {
      return array(split(after, -found[0] - 1));
    } else if (after.size() == 0) {
      return new PageRef[0];
    }
    // only the edited elements are measured
    Summary removed = Summary.NONE;
    Summary added = Summary.NONE;
    for (int i = 0; i < found.length; i++) {
      int old = found[i] < 0 ? -found[i] - 1 : found[i];
      int next = old + added.count() - removed.count();
      removed = found[i] < 0 ? removed : removed.plus(measure.of(before, old, old + 1));
      added =
          edits[from + i].value() == null ? added : added.plus(measure.of(after, next, next + 1));
    }
    Summary changed = ref.summary().replacing(removed, added);
    if (changed == null) {
      // the elements of one command have one time, so a neighbour often has the same extremes
      Summary last = measure.of(after, after.size() - 1, after.size());
      changed = ref.summary().replacing(removed.plus(last), added.plus(last));
    }
    byte[] firstKey = after.compare(0, ref.firstKey()) == 0 ? ref.firstKey() : after.key(0);
    return changed == null
        ? array(leaves(after))
        : new PageRef[] {held(firstKey, changed, new Leaf(after))};
  }

  /**
   * Divides a full leaf. One that has grown at an end is cut near that end, because lists and
   * streams go on growing there, and would leave every page half empty.
   *
   * @param inserted the index of a new element; negative for none
   */
  private List<PageRef> split(ElementRun run, int inserted) {
    int size = run.size();
    // a stream's last entry is followed by its metadata
    boolean isAtEnd = inserted == 0 || inserted >= size - 2;
    if (!isAtEnd || size <= 2 * GROWING_ENTRIES) {
      return leaves(run);
    }
    int cut = inserted == 0 ? GROWING_ENTRIES : size - GROWING_ENTRIES;
    List<PageRef> pages = leaves(run.slice(0, cut));
    pages.addAll(leaves(run.slice(cut, size)));
    return pages;
  }

  private List<PageRef> editedLeaves(ElementRun before, List<Edit> edits) {
    if (!isLarge(edits)) {
      return leaves(before.edit(edits));
    }
    int half = edits.size() / 2;
    int found = before.indexOf(edits.get(half).key());
    int cut = found >= 0 ? found : -found - 1;
    List<PageRef> pages = editedLeaves(before.slice(0, cut), edits.subList(0, half));
    pages.addAll(editedLeaves(before.slice(cut, before.size()), edits.subList(half, edits.size())));
    return pages;
  }

  private static boolean isLarge(List<Edit> edits) {
    if (edits.size() < 2) {
      return false;
    }
    long bytes = 0;
    for (int i = 0; i < edits.size() && bytes <= MAX_EDIT_BYTES; i++) {
      bytes += edits.get(i).sizeBytes();
    }
    return bytes > MAX_EDIT_BYTES;
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private PageRef[] editedInner(PageRef ref, Inner inner, Edit[] edits, int first, int end) {
    PageRef[] before = inner.children();
    PageRef[] after = before;
    // as long as one page replaces one, the other children need not be looked at
    Summary summary = ref.summary();
    boolean keepsPrefixes = true;
    for (int from = first; from < end; ) {
      int child = inner.childOf(edits[from].key());
      int to = child + 1 < before.length ? endOf(edits, from + 1, end, before[child + 1]) : end;
      PageRef old = before[child];
      PageRef[] pages = edited(old, edits, from, to);
      if (summary != null && canStandIn(pages, old)) {
        summary = summary.replacing(old.summary(), pages[0].summary());
        keepsPrefixes &= child == 0 || pages[0].firstKey() == old.firstKey();
      } else {
        summary = null;
      }
      after = replaced(after, child + after.length - before.length, pages);
      from = to;
    }
    if (summary != null) {
      heldBytes += ref.held() == null ? inner.weightBytes() : 0;
      Inner page =
          keepsPrefixes
              ? new Inner(after, inner.overLeaves(), inner.prefixes())
              : inner.with(after);
      byte[] firstKey = after[0] == before[0] ? ref.firstKey() : after[0].firstKey();
      return new PageRef[] {new PageRef(firstKey, summary, page)};
    }
    drop(ref);
    return array(innerPages(joined(Arrays.asList(after), inner.overLeaves()), inner.overLeaves()));
  }

  /** Whether some pages replace another without changing the size of its parent. */
  private static boolean canStandIn(PageRef[] pages, PageRef old) {
    return pages.length == 1
        && !isSmall(pages[0])
        && pages[0].firstKey().length == old.firstKey().length;
  }

  /** A copy with other pages in place of one. */
  private static PageRef[] replaced(PageRef[] children, int index, PageRef[] pages) {
    if (pages.length == 1) {
      PageRef[] copy = children.clone();
      copy[index] = pages[0];
      return copy;
    }
    PageRef[] copy = Arrays.copyOf(children, children.length - 1 + pages.length);
    System.arraycopy(pages, 0, copy, index, pages.length);
    System.arraycopy(children, index + 1, copy, index + pages.length, children.length - index - 1);
    return copy;
  }

  /** The end of the run of edits, between two indexes, whose keys precede a page. */
  private static int endOf(Edit[] edits, int from, int to, PageRef next) {
    int end = from;
    while (end < to && ShortKeys.compare(edits[end].key(), next.firstKey()) < 0) {
      end++;
    }
    return end;
  }

  /** Joins each new page that is small with one beside it. */
  private List<PageRef> joined(List<PageRef> pages, boolean areLeaves) {
    List<PageRef> joined = new ArrayList<>(pages.size());
    for (PageRef next : pages) {
      int last = joined.size() - 1;
      if (last >= 0 && (isSmall(joined.get(last)) || isSmall(next))) {
        PageRef previous = joined.remove(last);
        joined.addAll(areLeaves ? joinedLeaves(previous, next) : joinedInner(previous, next));
      } else {
        joined.add(next);
      }
    }
    return joined;
  }

  /** Whether a page is new and small; others are left alone, and need not be read. */
  private static boolean isSmall(PageRef ref) {
    Page page = ref.isStored() ? null : ref.held();
    int entries =
        page instanceof Leaf leaf
            ? leaf.elements().size()
            : page instanceof Inner inner ? inner.children().length : MAX_ENTRIES;
    return entries < SMALL_ENTRIES && page != null && page.weightBytes() < MAX_BYTES / 2;
  }

  private List<PageRef> joinedLeaves(PageRef one, PageRef other) {
    if (isHuge(one) || isHuge(other)) {
      return List.of(one, other);
    }
    Leaf left = (Leaf) one.page(source);
    Leaf right = (Leaf) other.page(source);
    drop(one);
    drop(other);
    return leaves(ElementRun.concat(List.of(left.elements(), right.elements())));
  }

  private List<PageRef> joinedInner(PageRef one, PageRef other) {
    Inner left = (Inner) one.page(source);
    Inner right = (Inner) other.page(source);
    drop(one);
    drop(other);
    List<PageRef> children = new ArrayList<>(Arrays.asList(left.children()));
    children.addAll(Arrays.asList(right.children()));
    return innerPages(children, left.overLeaves());
  }

  private List<PageRef> leaves(ElementRun run) {
    int[] bytes = new int[run.size()];
    for (int i = 0; i < bytes.length; i++) {
      // a long key is not forced to begin a leaf, because the parent would have to store it
      boolean hasLongKey = run.keyEnd(i) - run.keyStart(i) > MAX_BYTES / 4;
      bytes[i] = Math.min(hasLongKey ? MAX_BYTES - 1 : MAX_BYTES, run.bytesOf(i, i + 1));
    }
    List<PageRef> pages = new ArrayList<>();
    int from = 0;
    for (int to : ends(bytes)) {
      pages.add(leaf(run.slice(from, to).trimmed()));
      from = to;
    }
    return pages;
  }

  private PageRef leaf(ElementRun run) {
    byte[] firstKey = run.size() == 0 ? new byte[0] : run.key(0);
    return held(firstKey, measure.of(run, 0, run.size()), new Leaf(run));
  }

  private List<PageRef> innerPages(List<PageRef> children, boolean overLeaves) {
    int[] bytes = new int[children.size()];
    for (int i = 0; i < bytes.length; i++) {
      // pages of one long key each would never lead to a root
      bytes[i] =
          Math.min(MAX_BYTES / 4, children.get(i).firstKey().length + Page.Inner.CHILD_BYTES);
    }
    List<PageRef> pages = new ArrayList<>();
    int from = 0;
    for (int to : ends(bytes)) {
      PageRef[] below = children.subList(from, to).toArray(PageRef[]::new);
      Summary summary = Summary.NONE;
      for (PageRef child : below) {
        summary = summary.plus(child.summary());
      }
      pages.add(held(below[0].firstKey(), summary, new Inner(below, overLeaves)));
      from = to;
    }
    return pages;
  }

  /**
   * Where to cut entries into pages that are about equally large, and not too large. An entry that
   * fills a page is alone in it.
   */
  private static List<Integer> ends(int[] bytes) {
    long total = 0;
    for (int each : bytes) {
      total += each;
    }
    int pages =
        (int)
            Math.max(
                (bytes.length + MAX_ENTRIES - 1) / MAX_ENTRIES,
                (total + MAX_BYTES - 1) / MAX_BYTES);
    List<Integer> ends = new ArrayList<>();
    long passed = 0;
    int begin = 0;
    int pageBytes = 0;
    for (int i = 0; i < bytes.length; i++) {
      passed += bytes[i];
      pageBytes += bytes[i];
      boolean hasItsShare = passed * pages >= total * (ends.size() + 1);
      boolean isFull = i + 1 - begin == MAX_ENTRIES || pageBytes >= MAX_BYTES;
      if (hasItsShare || isFull || i + 1 == bytes.length || bytes[i + 1] == MAX_BYTES) {
        ends.add(i + 1);
        begin = i + 1;
        pageBytes = 0;
      }
    }
    return ends;
  }
}
