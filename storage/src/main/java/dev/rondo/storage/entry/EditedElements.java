package dev.rondo.storage.entry;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A large set, hash or sorted set that is edited many times before it is stored, as a script does.
 * The edits are collected in a hash table, and put in order when the order is needed. So an edit
 * costs several times less than one of a tree.
 *
 * <p>The contents of the elements before an edit must not be used any more; size, weight, times and
 * expiries may. Not thread-safe.
 */
public final class EditedElements extends MapElements {
  /** What all versions share: the latest one's contents. */
  private static final class Contents {
    /** The elements without the edits. */
    private MapElements ordered;

    /**
     * The edits since, by element; a removal has no value. A {@link Key} has a hash, and the
     * database does not matter.
     */
    private final Map<Key, Optional<byte[]>> edits = new HashMap<>();

    private int version;

    Contents(MapElements ordered) {
      this.ordered = ordered;
    }
  }

  private static final Dot NO_WRITE = new Dot(0, 0, 0);

  private static final HashFields.Expiries NEVER =
      new HashFields.Expiries(Entry.NO_EXPIRY, Entry.NO_EXPIRY);

  private final DataType type;
  private final Contents contents;
  private final int version;
  private final int size;
  private final long latestHybridTime;
  private final long weightBytes;
  private final HashFields.Expiries fieldExpiries;

  private EditedElements(
      DataType type,
      Contents contents,
      int size,
      long latestHybridTime,
      long weightBytes,
      HashFields.Expiries fieldExpiries) {
    this.type = type;
    this.contents = contents;
    this.version = contents.version;
    this.size = size;
    this.latestHybridTime = latestHybridTime;
    this.weightBytes = weightBytes;
    this.fieldExpiries = fieldExpiries;
  }

  /**
   * An entry in a form to be edited many times. It is never stored, so edits are not recorded for
   * {@link #changesSince}. Lists and streams stay trees, because their order is always needed.
   */
  public static Entry fitting(Entry entry) {
    DataType type = entry.type();
    if (entry.elements() instanceof ArrayElements array
        && TreeElements.isLarge(array, TreeElements.MIN_ELEMENTS)
        && TreeElements.isHashed(type)
        && !array.hasSiblings()) {
      Contents contents = new Contents(ArrayElements.EMPTY);
      for (int i = 0; i < array.size(); i++) {
        contents.edits.put(new Key(0, array.key(i)), Optional.of(array.value(i)));
      }
      return entry.with(of(type, contents, array));
    }
    Entry fitting = entry.fitting(TreeElements.MIN_ELEMENTS);
    if (!(fitting.elements() instanceof TreeElements tree)) {
      return fitting;
    }
    TreeElements unrecorded = tree.keptAs(tree.collection());
    return fitting.with(
        TreeElements.isHashed(type) ? of(type, new Contents(unrecorded), tree) : unrecorded);
  }

  private static EditedElements of(DataType type, Contents contents, MapElements same) {
    return new EditedElements(
        type,
        contents,
        same.size(),
        same.latestHybridTime(),
        same.weightBytes(),
        type == DataType.HASH ? same.fieldExpiries() : NEVER);
  }

  private Contents present() {
    if (version != contents.version) {
      throw new IllegalStateException("these elements have been edited");
    }
    return contents;
  }

  /** The elements with all edits. */
  private MapElements ordered() {
    Contents present = present();
    if (!present.edits.isEmpty()) {
      ElementEdits edits = new ElementEdits();
      present.edits.forEach((key, value) ->
          value.ifPresentOrElse(
              put -> edits.put(key.bytes(), put), () -> edits.remove(key.bytes())));
      Elements edited = present.ordered.edit(edits, new Dot(0, 0, latestHybridTime));
      Elements fitting = TreeElements.fitting(type, edited, TreeElements.MIN_ELEMENTS);
      present.ordered =
          fitting instanceof TreeElements tree
              ? tree.keptAs(tree.collection())
              : (MapElements) fitting;
      present.edits.clear();
    }
    return present.ordered;
  }

  @Override
  public Elements edit(ElementEdits newEdits, Dot dot) {
    if (mayExpire(newEdits)) {
      return ordered().edit(newEdits, dot);
    }
    Contents present = present();
    int newSize = size;
    long newWeight = weightBytes;
    for (ElementEdits.Edit edit : newEdits.ascending()) {
      Key key = new Key(0, edit.key());
      Optional<byte[]> value = Optional.ofNullable(edit.value());
      Optional<byte[]> edited = present.edits.put(key, value);
      SingleElement before =
          edited != null ? element(edited) : present.ordered.elementOf(key.bytes());
      SingleElement after = element(value);
      newSize += (after.isEmpty() ? 0 : 1) - (before.isEmpty() ? 0 : 1);
      newWeight += weightOf(key, after) - weightOf(key, before);
    }
    present.version++;
    long latest = Math.max(latestHybridTime, dot.hybridTime());
    return newSize == 0
        ? NONE
        : new EditedElements(type, present, newSize, latest, newWeight, fieldExpiries);
  }

  /** Whether fields of a hash have an expiry: only the tree knows the first and the last one. */
  private boolean mayExpire(ElementEdits newEdits) {
    return type == DataType.HASH
        && (fieldExpiries.firstMillis() != Entry.NO_EXPIRY
            || newEdits.ascending().stream()
                .flatMap(edit -> Stream.ofNullable(edit.value()))
                .anyMatch(value -> HashFields.expireAtMillis(value) != Entry.NO_EXPIRY));
  }

  /** An element with an edited value. Its dot is a placeholder, because it is not stored. */
  private static SingleElement element(Optional<byte[]> edited) {
    return edited.map(value -> SingleElement.of(NO_WRITE, value)).orElse(SingleElement.NOTHING);
  }

  private static long weightOf(Key key, SingleElement element) {
    return element.isEmpty()
        ? 0
        : ArrayElements.ELEMENT_BYTES + key.bytes().length + element.weightBytes();
  }

  /** The value of an element; null when it is missing. */
  @Override
  public byte @Nullable [] get(byte[] key) {
    Contents present = present();
    Optional<byte[]> edited = present.edits.get(new Key(0, key));
    return edited != null ? edited.orElse(null) : present.ordered.get(key);
  }

  @Override
  public boolean contains(byte[] key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean isEmpty() {
    return false;
  }

  /** May be later than all elements, when the latest one was removed. */
  @Override
  public long latestHybridTime() {
    return latestHybridTime;
  }

  @Override
  public long weightBytes() {
    return weightBytes;
  }

  @Override
  public long memoryBytes() {
    MapElements ordered = contents.ordered;
    return ordered.memoryBytes() + Math.max(0, weightBytes - ordered.weightBytes());
  }

  @Override
  public HashFields.Expiries fieldExpiries() {
    return fieldExpiries;
  }

  @Override
  public long collection() {
    return contents.ordered.collection();
  }

  // What needs the order of the elements.

  @Override
  public int dottedValues() {
    return ordered().dottedValues();
  }

  @Override
  public byte[] key(int i) {
    return ordered().key(i);
  }

  @Override
  public SingleElement element(int i) {
    return ordered().element(i);
  }

  @Override
  public int indexOf(byte[] key) {
    return ordered().indexOf(key);
  }

  @Override
  public Ranked ranked() {
    return ordered().ranked();
  }

  @Override
  public Scanned scanned() {
    return ordered().scanned();
  }

  @Override
  Elements with(SortedMap<byte[], SingleElement> elements) {
    return ordered().with(elements);
  }

  @Override
  @Nullable SortedMap<byte[], SingleElement> changesSince(MapElements before) {
    return null;
  }

  @Override
  public ArrayElements inMemory() {
    return ordered().inMemory();
  }
}
