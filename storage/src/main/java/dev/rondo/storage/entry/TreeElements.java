package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.ShortKeys;
import dev.rondo.storage.tree.Edit;
import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.tree.Measure;
import dev.rondo.storage.tree.PageExport;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.tree.PageTree;
import dev.rondo.storage.tree.Summary;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Elements of a large collection, in a tree of pages: a change costs O(log n). Lists, streams and
 * the parts of a string are in the order of their keys, others in that of the keys' hashes, which
 * is the scan order. A sorted set has a second tree, in the order of its scores. See {@code
 * storage/FORMAT.md}, "Trees".
 */
public final class TreeElements extends MapElements {
  /** Collections of fewer elements than this stay in their row, unless they are heavy or lists. */
  public static final int MIN_ELEMENTS = 512;

  /** A list changes at its ends, so its tree writes few pages where a row is written whole. */
  private static final int MIN_LIST_ELEMENTS = 256;

  private static final int MIN_HEAVY_ELEMENTS = 128;
  private static final long HEAVY_BYTES = 64 << 10;

  /** A row is read and written whole, so even two elements of this weight are kept in a tree. */
  private static final long HUGE_BYTES = 4 << 20;

  private static final int HASH_BYTES = Integer.BYTES;

  /** The id of a tree that belongs to no row yet. */
  static final long UNSTORED = 0;

  /** The id of a tree on another node. */
  private static final long EXPORTED = 1;

  private final DataType type;
  private final long collection;
  private final PageTree elements;
  private final @Nullable PageTree byValue;
  private final boolean resident;

  /** The changes by edits since these elements were stored. */
  private final SortedMap<byte[], SingleElement> changes;

  private TreeElements(
      DataType type,
      long collection,
      PageTree elements,
      @Nullable PageTree byValue,
      boolean resident,
      SortedMap<byte[], SingleElement> changes) {
    this.type = type;
    this.collection = collection;
    this.elements = elements;
    this.byValue = byValue;
    this.resident = resident;
    this.changes = changes;
  }

  /** An array's elements in a tree. The array knows the orders of both trees. */
  static TreeElements of(DataType type, ArrayElements array) {
    PageTree empty = PageTree.empty(new ElementMeasure(type));
    Edit[] all = new Edit[array.size()];
    Arrays.setAll(all, i -> StoredElement.edit(placeKey(type, array.key(i)), array.element(i)));
    List<Edit> inOrder = Arrays.asList(all);
    if (isHashed(type)) {
      MapElements.Scanned byHash = array.scanned();
      inOrder = IntStream.range(0, all.length).mapToObj(i -> all[byHash.place(i)]).toList();
    }
    PageTree byValue = type == DataType.SORTED_SET ? rankTree(array) : null;
    return new TreeElements(type, UNSTORED, empty.edit(inOrder), byValue, true, NO_CHANGES);
  }

  /** Any elements of one type in a tree, which may be empty. A whole string is divided. */
  static TreeElements asTree(DataType type, Elements elements) {
    return elements instanceof TreeElements tree
        ? tree
        : of(type, ArrayElements.inMemory(elements));
  }

  /** A copy with edits of each tree; the caller keeps both consistent. */
  TreeElements withEdits(List<Edit> edits, List<Edit> rankEdits) {
    return with(collection, elements.edit(edits), byValue == null ? null : byValue.edit(rankEdits));
  }

  /**
   * A copy with more elements at the end of the first tree.
   *
   * @param ranks receives the keys that the second tree needs for them
   */
  TreeElements append(ElementRun run, Consumer<byte[]> ranks) {
    for (int i = 0; byValue != null && i < run.size(); i++) {
      ranks.accept(Objects.requireNonNull(rankKeyOf(run.key(i), ByteCursor.wrap(run.value(i)))));
    }
    return with(collection, elements.append(run), byValue);
  }

  private static PageTree rankTree(ArrayElements array) {
    MapElements.Ranked ranked = array.ranked();
    List<Edit> all = new ArrayList<>(array.size());
    for (int rank = 0; rank < array.size(); rank++) {
      all.add(Edit.of(rankKey(ranked.value(rank), ranked.key(rank)), NO_VALUE));
    }
    return PageTree.empty(Measure.COUNT).edit(all);
  }

  /**
   * Whether elements are kept in a tree.
   *
   * @param minElements see {@link #fitting}
   */
  static boolean isLarge(ArrayElements array, int minElements) {
    boolean heavy =
        array.size() >= Math.min(MIN_HEAVY_ELEMENTS, minElements)
            && array.weightBytes() > HEAVY_BYTES;
    boolean huge = array.size() > 1 && array.weightBytes() > HUGE_BYTES;
    return heavy || huge || array.size() >= minElements;
  }

  /**
   * Converts elements to the form that their size requires.
   *
   * @param minElements the size at which a tree is used: {@link #MIN_ELEMENTS}
   */
  static Elements fitting(DataType type, Elements elements, int minElements) {
    if (elements instanceof ArrayElements array) {
      int limit = type == DataType.LIST ? Math.min(MIN_LIST_ELEMENTS, minElements) : minElements;
      return isLarge(array, limit) ? of(type, array) : array;
    }
    if (elements instanceof TreeElements tree
        && tree.size() < Math.min(MIN_HEAVY_ELEMENTS, minElements) / 2
        && (tree.size() == 1 || tree.weightBytes() < HUGE_BYTES / 2)) {
      return tree.inMemory();
    }
    return elements;
  }

  @Override
  public long collection() {
    return collection;
  }

  /** Whether all of it is in memory, so that nothing is read from the disk. */
  public boolean isResident() {
    return resident;
  }

  /**
   * Keeps the result of a read usable until the returned task is run, whatever happens to its row.
   */
  public Runnable pin() {
    return resident ? () -> {} : elements.pin();
  }

  /** A copy whose pages are read from {@code source}. */
  public TreeElements from(PageSource source) {
    return with(collection, elements.from(source), byValue == null ? null : byValue.from(source));
  }

  /** As {@link PageTree#exportedBy}, for {@link StoredRowCodec#encode}. */
  public TreeElements exportedBy(PageExport export) {
    return with(
        EXPORTED, elements.exportedBy(export), byValue == null ? null : byValue.exportedBy(export));
  }

  private TreeElements with(long newCollection, PageTree tree, @Nullable PageTree ranked) {
    return new TreeElements(type, newCollection, tree, ranked, resident, changes);
  }

  /**
   * The elements as a row keeps them: as the collection with this id, and from now on {@link
   * #changesSince} counts from here.
   */
  public TreeElements keptAs(long id) {
    return new TreeElements(type, id, elements, byValue, resident, NO_CHANGES);
  }

  /**
   * Stores the pages that are new in these elements, and frees those that are not part of them.
   *
   * @param before what the store has of the same collection; null for nothing
   */
  public void store(@Nullable TreeElements before, PageTree.PageStore pages) {
    elements.replace(before == null ? null : before.elements, pages);
    if (byValue != null) {
      byValue.replace(before == null ? null : before.byValue, pages);
    }
  }

  /** A copy that holds no pages in memory; all must be stored. */
  public TreeElements released() {
    return new TreeElements(
        type,
        collection,
        elements.released(),
        byValue == null ? null : byValue.released(),
        false,
        NO_CHANGES);
  }

  /**
   * A copy that holds only the pages that are not stored.
   *
   * @param source has all others
   */
  public TreeElements withoutStored(PageSource source) {
    return new TreeElements(
        type,
        collection,
        elements.withoutStored().from(source),
        byValue == null ? null : byValue.withoutStored().from(source),
        false,
        changes);
  }

  // The row's contents.

  int rootsSizeBytes() {
    return elements.rootSizeBytes() + (byValue == null ? 0 : byValue.rootSizeBytes());
  }

  void encodeRoots(ByteCursor into) {
    elements.encodeRoot(into);
    if (byValue != null) {
      byValue.encodeRoot(into);
    }
  }

  static TreeElements decodeRoots(
      DataType type, long collection, ByteCursor from, PageSource source) {
    return new TreeElements(
        type,
        collection,
        PageTree.decodeRoot(from, source, new ElementMeasure(type)),
        type == DataType.SORTED_SET ? PageTree.decodeRoot(from, source, Measure.COUNT) : null,
        false,
        NO_CHANGES);
  }

  // Looking things up.

  @Override
  public int size() {
    return elements.size();
  }

  @Override
  public int dottedValues() {
    return elements.summary().dottedValues();
  }

  @Override
  public byte[] key(int i) {
    return after(isHashed() ? HASH_BYTES : 0, elements.viewKeyAt(i));
  }

  private static byte[] after(int skipped, ByteCursor key) {
    var _ = key.skip(skipped);
    return key.getBytes(key.remaining());
  }

  @Override
  public SingleElement element(int i) {
    return StoredElement.decode(elements.viewValueAt(i));
  }

  @Override
  public byte[] value(int i) {
    return StoredElement.readValue(elements.viewValueAt(i));
  }

  @Override
  public boolean contains(byte[] key) {
    return elements.view(placeKey(key)) != null;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    ByteCursor stored = elements.view(placeKey(key));
    return stored == null ? null : StoredElement.readValue(stored);
  }

  @Override
  public int indexOf(byte[] key) {
    return elements.indexOf(placeKey(key));
  }

  /** Whether a type's elements are in the order of their keys' hashes. */
  static boolean isHashed(DataType type) {
    return switch (type) {
      case SET, SORTED_SET, HASH -> true;
      case STRING, LIST, STREAM -> false;
    };
  }

  private boolean isHashed() {
    return isHashed(type);
  }

  private byte[] placeKey(byte[] key) {
    return placeKey(type, key);
  }

  /** The key of an element in the tree. */
  static byte[] placeKey(DataType type, byte[] key) {
    return isHashed(type)
        ? ByteCursor.allocate(HASH_BYTES + key.length).putInt((int) hashOf(key)).put(key).array()
        : key;
  }

  PageTree tree() {
    return elements;
  }

  byte[] keyOf(byte[] placeKey) {
    return isHashed() ? Arrays.copyOfRange(placeKey, HASH_BYTES, placeKey.length) : placeKey;
  }

  @Override
  public Ranked ranked() {
    PageTree order = byValue;
    if (order == null) {
      throw new IllegalStateException("a " + type + " has no order of values");
    }
    return new Ranked() {
      @Override
      public byte[] key(int rank) {
        return after(Scores.BYTES, order.viewKeyAt(rank));
      }

      @Override
      public byte[] value(int rank) {
        return order.viewKeyAt(rank).getBytes(Scores.BYTES);
      }

      @Override
      public int rankOf(byte[] key, byte[] value) {
        int found = order.indexOf(rankKey(value, key));
        return found < 0 ? -found - 1 : found;
      }
    };
  }

  static byte[] rankKey(byte[] value, byte[] key) {
    if (value.length != Scores.BYTES) {
      throw StoreException.corrupt("a score of " + value.length + " bytes");
    }
    return ByteCursor.allocate(value.length + key.length).put(value).put(key).array();
  }

  @Override
  public Scanned scanned() {
    if (!isHashed()) {
      throw new IllegalStateException("a " + type + " is not scanned");
    }
    return new Scanned() {
      @Override
      public int place(int position) {
        return position;
      }

      @Override
      public int firstFrom(long hash) {
        if (hash >>> Integer.SIZE != 0) {
          return size();
        }
        int index = elements.indexOf(ByteCursor.allocate(HASH_BYTES).putInt((int) hash).array());
        return index >= 0 ? index : -index - 1;
      }
    };
  }

  @Override
  public HashFields.Expiries fieldExpiries() {
    Summary all = elements.summary();
    return new HashFields.Expiries(all.firstEndMillis(), all.lastEndMillis());
  }

  @Override
  public int[] expiredFields(long nowMillis) {
    return elements.endedBefore(nowMillis);
  }

  @Override
  public int[] mayBeDeliveredBy(int from, int to, long millis) {
    return elements.placesWhere(
        from, to, summary -> ElementMeasure.mayHaveDeliveryBy(summary, millis));
  }

  @Override
  public int[] withSiblings() {
    return elements.withSiblings();
  }

  // Changes.

  @Override
  public Elements edit(ElementEdits edits, Dot dot) {
    SortedMap<byte[], SingleElement> changed = new TreeMap<>(ShortKeys::compare);
    for (Map.Entry<byte[], SingleElement> element : edited(edits, dot)) {
      changed.put(element.getKey(), element.getValue());
    }
    return with(changed);
  }

  @Override
  Elements with(SortedMap<byte[], SingleElement> changed) {
    List<Edit> edits = new ArrayList<>(changed.size());
    changed.forEach((key, after) -> edits.add(StoredElement.edit(placeKey(key), after)));
    return withStored(edits, changesWith(changed));
  }

  /**
   * The elements after edits of the first tree.
   *
   * @param edits each key once; the list is sorted here
   * @param allChanges the result of {@link #changesSince} afterwards
   */
  Elements withStored(List<Edit> edits, SortedMap<byte[], SingleElement> allChanges) {
    edits.sort(Edit.BY_KEY);
    PageTree edited = elements.edit(edits);
    if (edited.size() == 0) {
      return NONE;
    }
    PageTree ranked = byValue == null ? null : byValue.edit(rankEdits(edits));
    return new TreeElements(type, collection, edited, ranked, resident, allChanges);
  }

  /** What edits of the first tree mean for the second. */
  private List<Edit> rankEdits(List<Edit> edits) {
    List<Edit> rankEdits = new ArrayList<>();
    for (Edit edit : edits) {
      byte[] before = rankKeyOf(edit.key(), elements.view(edit.key()));
      byte[] value = edit.valueBytes();
      byte[] after = rankKeyOf(edit.key(), value == null ? null : ByteCursor.wrap(value));
      if (Arrays.equals(before, after)) {
        continue;
      }
      if (before != null) {
        rankEdits.add(Edit.of(before, null));
      }
      if (after != null) {
        rankEdits.add(Edit.of(after, NO_VALUE));
      }
    }
    rankEdits.sort(Edit.BY_KEY);
    return rankEdits;
  }

  private byte @Nullable [] rankKeyOf(byte[] placeKey, @Nullable ByteCursor stored) {
    return stored == null ? null : rankKey(StoredElement.readValue(stored), keyOf(placeKey));
  }

  private SortedMap<byte[], SingleElement> changesWith(SortedMap<byte[], SingleElement> changed) {
    if (changes.isEmpty()) {
      return changed;
    }
    SortedMap<byte[], SingleElement> all = new TreeMap<>(changes);
    all.putAll(changed);
    return all;
  }

  @Override
  @Nullable SortedMap<byte[], SingleElement> changesSince(MapElements before) {
    return collection != UNSTORED && before.collection() == collection ? changes : null;
  }

  static final byte[] NO_VALUE = {};

  @Override
  public ArrayElements inMemory() {
    List<Map.Entry<byte[], SingleElement>> all = new ArrayList<>(size());
    for (int i = 0; i < size(); i++) {
      all.add(Map.entry(key(i), element(i)));
    }
    if (isHashed()) {
      all.sort(Map.Entry.comparingByKey(Arrays::compareUnsigned));
    }
    byte[][] keys = new byte[all.size()][];
    SingleElement[] values = new SingleElement[keys.length];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = all.get(i).getKey();
      values[i] = all.get(i).getValue();
    }
    return ArrayElements.decoded(keys, values);
  }

  @Override
  public boolean isEmpty() {
    return size() == 0;
  }

  @Override
  public long latestHybridTime() {
    return elements.summary().latestHybridTime();
  }

  /** What these elements would weigh in an array: the same on every node. */
  @Override
  public long weightBytes() {
    return 64
        + size() * (ArrayElements.ELEMENT_BYTES + SingleElement.BYTES)
        + (long) dottedValues() * SingleElement.SIBLING_BYTES
        + elements.summary().bytes();
  }

  @Override
  public long memoryBytes() {
    long held = elements.heldBytes() + (byValue == null ? 0 : byValue.heldBytes());
    return 512 + Math.min(held, weightBytes());
  }
}
