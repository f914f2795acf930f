package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ShortKeys;
import dev.rondo.storage.version.Dot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Elements that fit in a row, in ascending order of their keys, compared as unsigned bytes.
 *
 * <p>Immutable, except for orders that are computed when they are first needed. A change reads only
 * the changed elements: each other would be a cache miss.
 */
public final class ArrayElements extends MapElements {
  private static final Comparator<byte[]> BY_BYTES = ShortKeys::compare;
  static final byte[][] NO_KEYS = {};
  static final SingleElement[] NO_VALUES = {};
  static final ArrayElements EMPTY = new ArrayElements(NO_KEYS, NO_VALUES);

  /** The memory of an element besides its key and its values. */
  static final long ELEMENT_BYTES = 48;

  private final ChunkedArray array;
  private final long latestHybridTime;
  private final long weightBytes;
  private final int dottedValues;
  private final int borrowedValues;
  private volatile int @Nullable [] byValue;
  private volatile int @Nullable [] byHash;

  /** Threads that race compute the same immutable value. */
  private HashFields.@Nullable Expiries fieldExpiries;

  /**
   * @param keys ascending, without duplicates; the caller must not use them any more
   * @param values the values of each key: at least one
   */
  private ArrayElements(byte[][] keys, SingleElement[] values) {
    this(new ChunkedArray(keys, values), Totals.of(keys, values));
  }

  private ArrayElements(ChunkedArray array, Totals totals) {
    this.array = array;
    this.latestHybridTime = totals.latestOf(array);
    this.weightBytes = totals.weightBytes;
    this.dottedValues = totals.dottedValues;
    this.borrowedValues = totals.borrowedValues;
  }

  /** The sums over all elements, while elements are added and removed. */
  private static final class Totals {
    int size;
    long weightBytes = 64;
    int dottedValues;
    int borrowedValues;
    private long latestBefore;
    private long latestAdded;
    private long latestRemoved;

    static Totals of(byte[][] keys, SingleElement[] values) {
      Totals totals = new Totals();
      for (int i = 0; i < keys.length; i++) {
        totals.add(keys[i], values[i]);
      }
      return totals;
    }

    static Totals of(ArrayElements elements) {
      Totals totals = new Totals();
      totals.size = elements.size();
      totals.weightBytes = elements.weightBytes;
      totals.dottedValues = elements.dottedValues;
      totals.borrowedValues = elements.borrowedValues;
      totals.latestBefore = elements.latestHybridTime;
      return totals;
    }

    void add(byte[] key, SingleElement value) {
      count(1, key, value);
      latestAdded = Math.max(latestAdded, value.latestHybridTime());
    }

    void remove(byte[] key, SingleElement value) {
      count(-1, key, value);
      latestRemoved = Math.max(latestRemoved, value.latestHybridTime());
    }

    private void count(int sign, byte[] key, SingleElement value) {
      size += sign;
      weightBytes += sign * (ELEMENT_BYTES + key.length + value.weightBytes());
      dottedValues += sign * value.siblings();
      borrowedValues += value.isBorrowed() ? sign : 0;
    }

    /** Reads the values only if the latest one may have been removed. */
    long latestOf(ChunkedArray array) {
      if (latestAdded >= latestBefore || latestRemoved < latestBefore) {
        return Math.max(latestAdded, latestBefore);
      }
      long latest = 0;
      for (int i = 0; i < array.size() && latest < latestBefore; i++) {
        latest = Math.max(latest, array.value(i).latestHybridTime());
      }
      return latest;
    }
  }

  private static Elements of(List<byte[]> keys, List<SingleElement> values) {
    return keys.isEmpty()
        ? NONE
        : new ArrayElements(keys.toArray(NO_KEYS), values.toArray(SingleElement[]::new));
  }

  /**
   * Elements as a codec reads them.
   *
   * @throws StoreException when the keys do not ascend
   */
  static ArrayElements decoded(byte[][] keys, SingleElement[] values) {
    for (int i = 1; i < keys.length; i++) {
      if (ShortKeys.compare(keys[i - 1], keys[i]) >= 0) {
        throw StoreException.corrupt("element keys out of order");
      }
    }
    return new ArrayElements(keys, values);
  }

  @Override
  public int size() {
    return array.size();
  }

  @Override
  public int dottedValues() {
    return dottedValues;
  }

  @Override
  public byte[] key(int i) {
    return array.key(i);
  }

  @Override
  public SingleElement element(int i) {
    return array.value(i);
  }

  @Override
  public int indexOf(byte[] key) {
    return array.indexOf(key);
  }

  boolean isBorrowed() {
    return borrowedValues > 0;
  }

  /** A copy in which each element has an array of its own. */
  ArrayElements owned() {
    byte[][] keys = new byte[size()][];
    Arrays.setAll(keys, this::key);
    SingleElement[] owned = new SingleElement[size()];
    Arrays.setAll(owned, i -> array.value(i).owned());
    return new ArrayElements(keys, owned);
  }

  @Override
  public ArrayElements inMemory() {
    return this;
  }

  /** Costs O(n log n) the first time; after edits the known order is adapted. */
  @Override
  public Ranked ranked() {
    int[] order = byValue();
    return new Ranked() {
      @Override
      public byte[] key(int rank) {
        return array.key(order[rank]);
      }

      @Override
      public byte[] value(int rank) {
        return array.value(order[rank]).value(0);
      }

      @Override
      public int rankOf(byte[] key, byte[] value) {
        int low = 0;
        int high = order.length;
        while (low < high) {
          int middle = (low + high) >>> 1;
          int comparison = Arrays.compareUnsigned(value(middle), value);
          if (comparison == 0) {
            comparison = Arrays.compareUnsigned(key(middle), key);
          }
          if (comparison >= 0) {
            high = middle;
          } else {
            low = middle + 1;
          }
        }
        return low;
      }
    };
  }

  /** Costs O(n log n) the first time. */
  @Override
  public Scanned scanned() {
    int[] order = byHash();
    return new Scanned() {
      @Override
      public int place(int position) {
        return order[position];
      }

      @Override
      public int firstFrom(long hash) {
        int low = 0;
        int high = order.length;
        while (low < high) {
          int middle = (low + high) >>> 1;
          if (hashOf(array.key(order[middle])) >= hash) {
            high = middle;
          } else {
            low = middle + 1;
          }
        }
        return low;
      }
    };
  }

  /**
   * The indexes of the elements in ascending order of their visible values, compared as unsigned
   * bytes, and among equal values of their keys. Must not be changed. Costs O(n log n) the first
   * time; after edits the known order is adapted.
   */
  private int[] byValue() {
    int[] order = byValue;
    if (order == null) {
      order = ValueOrder.of(this);
      byValue = order;
    }
    return order;
  }

  /**
   * The indexes of the elements in ascending order of the {@link #hashOf} their keys. Must not be
   * changed.
   */
  private int[] byHash() {
    int[] order = byHash;
    if (order == null) {
      order =
          IntStream.range(0, size())
              // the sign bit is flipped, because longs are sorted as signed numbers
              .mapToLong(i -> (hashOf(array.key(i)) << Integer.SIZE ^ Long.MIN_VALUE) | i)
              .sorted()
              .mapToInt(hashAndPlace -> (int) hashAndPlace)
              .toArray();
      byHash = order;
    }
    return order;
  }

  /** Costs O(n) the first time. */
  @Override
  public HashFields.Expiries fieldExpiries() {
    HashFields.Expiries expiries = fieldExpiries;
    if (expiries == null) {
      expiries = HashFields.expiriesOf(this);
      fieldExpiries = expiries;
    }
    return expiries;
  }

  @Override
  public Elements edit(ElementEdits edits, Dot dot) {
    Elements after = with(edited(edits, dot));
    int[] order = byValue;
    if (order != null && after instanceof ArrayElements edited) {
      edited.byValue = ValueOrder.after(edits, this, order, edited);
    }
    return after;
  }

  @Override
  Elements with(SortedMap<byte[], SingleElement> changed) {
    return with(changed.entrySet());
  }

  /**
   * A copy with some elements replaced.
   *
   * @param changed in ascending order
   */
  Elements with(Collection<Map.Entry<byte[], SingleElement>> changed) {
    Totals totals = Totals.of(this);
    ChunkedArray.Change[] changes = new ChunkedArray.Change[changed.size()];
    int next = 0;
    for (Map.Entry<byte[], SingleElement> change : changed) {
      int place = indexOf(change.getKey());
      changes[next++] = new ChunkedArray.Change(place, change.getKey(), change.getValue());
      if (place >= 0) {
        totals.remove(change.getKey(), array.value(place));
      }
      if (!change.getValue().isEmpty()) {
        totals.add(change.getKey(), change.getValue());
      }
    }
    if (totals.size == 0) {
      return NONE;
    }
    ArrayElements after = new ArrayElements(array.with(changes), totals);
    HashFields.Expiries expiries = fieldExpiries;
    if (expiries != null
        && expiries.firstMillis() == Entry.NO_EXPIRY
        && size() > 0
        && neverExpire(changed)) {
      after.fieldExpiries = expiries;
    }
    return after;
  }

  private static boolean neverExpire(Collection<Map.Entry<byte[], SingleElement>> fields) {
    for (Map.Entry<byte[], SingleElement> field : fields) {
      if (!field.getValue().isEmpty()
          && HashFields.expireAtMillis(field.getValue()) != Entry.NO_EXPIRY) {
        return false;
      }
    }
    return true;
  }

  /** An edit copies references, so an element that is the same object was not changed. */
  @Override
  @Nullable SortedMap<byte[], SingleElement> changesSince(MapElements before) {
    if (!(before instanceof ArrayElements earlier)) {
      return null;
    }
    SortedMap<byte[], SingleElement> changes = new TreeMap<>(BY_BYTES);
    int i = 0;
    int j = 0;
    while (i < size() || j < earlier.size()) {
      int order =
          i == size()
              ? 1
              : j == earlier.size() ? -1 : compareKeys(array.key(i), earlier.array.key(j));
      if (order > 0) {
        changes.put(earlier.array.key(j), SingleElement.NOTHING);
      } else if (order < 0 || array.value(i) != earlier.array.value(j)) {
        changes.put(array.key(i), array.value(i));
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
      int shared = array.sharedRun(i, earlier.array, j);
      i += shared;
      j += shared;
    }
    return changes;
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private static int compareKeys(byte[] one, byte[] other) {
    return one == other ? 0 : ShortKeys.compare(one, other);
  }

  @Override
  public boolean isEmpty() {
    return size() == 0;
  }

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
    return weightBytes();
  }

  @Override
  public long collection() {
    return 0;
  }

  static ArrayElements inMemory(Elements other) {
    if (other instanceof SingleElement string && !string.isEmpty()) {
      return StringParts.divided(string);
    }
    return other instanceof MapElements map ? map.inMemory() : EMPTY;
  }

  @Override
  public Elements merge(CausalContext context, Elements other, CausalContext otherContext) {
    ArrayElements theirs = inMemory(other);
    List<byte[]> mergedKeys = new ArrayList<>(size() + theirs.size());
    List<SingleElement> merged = new ArrayList<>(size() + theirs.size());
    int i = 0;
    int j = 0;
    while (i < size() || j < theirs.size()) {
      int order =
          i == size()
              ? 1
              : j == theirs.size() ? -1 : Arrays.compareUnsigned(array.key(i), theirs.array.key(j));
      byte[] key = order <= 0 ? array.key(i) : theirs.array.key(j);
      SingleElement mine = order <= 0 ? array.value(i++) : SingleElement.NOTHING;
      SingleElement their = order >= 0 ? theirs.array.value(j++) : SingleElement.NOTHING;
      SingleElement both = mine.mergeOne(context, their, otherContext);
      if (!both.isEmpty()) {
        mergedKeys.add(key);
        merged.add(both);
      }
    }
    return of(mergedKeys, merged);
  }
}
