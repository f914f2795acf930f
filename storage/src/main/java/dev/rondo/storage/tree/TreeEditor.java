package dev.rondo.storage.tree;

import dev.rondo.storage.tree.Page.Inner;
import dev.rondo.storage.tree.Page.Leaf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes the new pages of an edited tree. Pages that become too large are split, and those that
 * become small are joined with a neighbour, so the tree stays flat.
 */
final class TreeEditor {
  /** Elements of a leaf, children of an inner page. */
  static final int MAX_ENTRIES = 32;

  /** What a page takes in memory, unless one element takes more. */
  static final int MAX_BYTES = 4096;

  private static final int SMALL_ENTRIES = MAX_ENTRIES / 4;

  private final PageSource source;
  private final Measure measure;
  private long heldBytes;

  TreeEditor(PageSource source, Measure measure) {
    this.source = source;
    this.measure = measure;
  }

  /** The root of the edited tree. */
  PageRef edit(PageRef root, List<PageTree.Edit> edits) {
    List<PageRef> top = edited(root, edits);
    boolean overLeaves = !(root.page(source) instanceof Inner);
    while (top.size() > 1) {
      top = innerPages(top, overLeaves);
      overLeaves = false;
    }
    if (top.isEmpty()) {
      return leaf(List.of(), List.of());
    }
    PageRef newRoot = top.get(0);
    while (newRoot.page(source) instanceof Inner inner && inner.children().length == 1) {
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

  /** The pages that replace a page: none, one, or several of the same height. */
  private List<PageRef> edited(PageRef ref, List<PageTree.Edit> edits) {
    Page page = ref.page(source);
    if (page instanceof Inner inner) {
      return editedInner(ref, inner, edits);
    }
    drop(ref);
    return editedLeaf(ref.summary(), (Leaf) page, edits);
  }

  private List<PageRef> editedLeaf(Summary before, Leaf leaf, List<PageTree.Edit> edits) {
    List<byte[]> keys = new ArrayList<>(leaf.size() + edits.size());
    List<byte[]> values = new ArrayList<>(leaf.size() + edits.size());
    int from = 0;
    for (PageTree.Edit edit : edits) {
      int found = leaf.indexOf(edit.key());
      int end = found >= 0 ? found : -found - 1;
      for (; from < end; from++) {
        keys.add(leaf.keys()[from]);
        values.add(leaf.values()[from]);
      }
      from = found >= 0 ? end + 1 : end;
      if (edit.value() != null) {
        keys.add(edit.key());
        values.add(edit.value());
      }
    }
    for (; from < leaf.size(); from++) {
      keys.add(leaf.keys()[from]);
      values.add(leaf.values()[from]);
    }
    if (edits.size() <= SMALL_ENTRIES && !keys.isEmpty() && keys.size() <= MAX_ENTRIES) {
      Leaf edited = new Leaf(keys.toArray(new byte[0][]), values.toArray(new byte[0][]));
      Summary after = edited.weightBytes() <= MAX_BYTES ? summaryAfter(before, leaf, edits) : null;
      if (after != null) {
        return List.of(held(keys.get(0), after, edited));
      }
    }
    return leaves(keys, values);
  }

  /** Measures only the edited elements; null if that is not enough. */
  private @Nullable Summary summaryAfter(Summary before, Leaf leaf, List<PageTree.Edit> edits) {
    Summary removed = Summary.NONE;
    Summary added = Summary.NONE;
    for (PageTree.Edit edit : edits) {
      int found = leaf.indexOf(edit.key());
      if (found >= 0) {
        removed = removed.plus(measure.of(edit.key(), leaf.values()[found]));
      }
      if (edit.value() != null) {
        added = added.plus(measure.of(edit.key(), edit.value()));
      }
    }
    return before.replacing(removed, added);
  }

  private List<PageRef> editedInner(PageRef ref, Inner inner, List<PageTree.Edit> edits) {
    List<PageRef> before = Arrays.asList(inner.children());
    List<PageRef> after = new ArrayList<>(before.size() + 1);
    int child = 0;
    int from = 0;
    // as long as one page replaces one, the other children need not be looked at
    Summary summary = ref.summary();
    long grownBytes = 0;
    while (from < edits.size()) {
      int next = inner.childOf(edits.get(from).key());
      after.addAll(before.subList(child, next));
      child = next + 1;
      int to =
          child < before.size() ? endOf(edits, from, before.get(child).firstKey()) : edits.size();
      PageRef old = before.get(next);
      List<PageRef> pages = edited(old, edits.subList(from, to));
      if (summary != null && pages.size() == 1 && !isSmall(pages.get(0))) {
        summary = summary.replacing(old.summary(), pages.get(0).summary());
        grownBytes += pages.get(0).firstKey().length - old.firstKey().length;
      } else {
        summary = null;
      }
      after.addAll(pages);
      from = to;
    }
    after.addAll(before.subList(child, before.size()));
    if (summary != null && grownBytes == 0) {
      heldBytes += ref.held() == null ? inner.weightBytes() : 0;
      return List.of(
          new PageRef(
              after.get(0).firstKey(),
              summary,
              new Inner(after.toArray(PageRef[]::new), inner.overLeaves())));
    }
    drop(ref);
    return innerPages(joined(after, inner.overLeaves()), inner.overLeaves());
  }

  /** The end of the run of edits, from a given one on, whose keys are below a key. */
  private static int endOf(List<PageTree.Edit> edits, int from, byte[] key) {
    int end = from;
    while (end < edits.size() && Arrays.compareUnsigned(edits.get(end).key(), key) < 0) {
      end++;
    }
    return end;
  }

  /** The same pages, but each new one that is small joined with one beside it. */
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
            ? leaf.size()
            : page instanceof Inner inner ? inner.children().length : MAX_ENTRIES;
    return entries < SMALL_ENTRIES && page != null && page.weightBytes() < MAX_BYTES / 2;
  }

  private List<PageRef> joinedLeaves(PageRef one, PageRef other) {
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (PageRef ref : List.of(one, other)) {
      Leaf leaf = (Leaf) ref.page(source);
      drop(ref);
      keys.addAll(Arrays.asList(leaf.keys()));
      values.addAll(Arrays.asList(leaf.values()));
    }
    return leaves(keys, values);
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

  private List<PageRef> leaves(List<byte[]> keys, List<byte[]> values) {
    int[] bytes = new int[keys.size()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = keys.get(i).length + values.get(i).length + Page.Leaf.ELEMENT_BYTES;
    }
    List<PageRef> pages = new ArrayList<>();
    int from = 0;
    for (int to : ends(bytes)) {
      pages.add(leaf(keys.subList(from, to), values.subList(from, to)));
      from = to;
    }
    return pages;
  }

  private PageRef leaf(List<byte[]> keys, List<byte[]> values) {
    Summary summary = Summary.NONE;
    for (int i = 0; i < keys.size(); i++) {
      summary = summary.plus(measure.of(keys.get(i), values.get(i)));
    }
    Leaf leaf = new Leaf(keys.toArray(new byte[0][]), values.toArray(new byte[0][]));
    return held(keys.isEmpty() ? new byte[0] : keys.get(0), summary, leaf);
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

  /** Where to cut entries into pages that are about equally large, and not too large. */
  private static List<Integer> ends(int[] bytes) {
    long total = Arrays.stream(bytes).asLongStream().sum();
    int pages =
        (int)
            Math.max(
                (bytes.length + MAX_ENTRIES - 1) / MAX_ENTRIES,
                (total + MAX_BYTES - 1) / MAX_BYTES);
    List<Integer> ends = new ArrayList<>();
    long passed = 0;
    int begin = 0;
    for (int i = 0; i < bytes.length; i++) {
      passed += bytes[i];
      boolean reached = passed * pages >= total * (ends.size() + 1) || i + 1 - begin == MAX_ENTRIES;
      if (reached || i + 1 == bytes.length) {
        ends.add(i + 1);
        begin = i + 1;
      }
    }
    return ends;
  }
}
