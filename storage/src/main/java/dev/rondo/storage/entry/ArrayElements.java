package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.VectorClock;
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
 * <p>Immutable, except for orders that are computed when they are first needed. A change copies the
 * references to all elements, but reads only the changed ones: each other would be a cache miss.
 */
public final class ArrayElements extends MapElements {
  private static final Comparator<byte[]> BY_BYTES = Arrays::compareUnsigned;
  static final byte[][] NO_KEYS = {};
  static final SingleElement[] NO_VALUES = {};
  static final ArrayElements EMPTY = new ArrayElements(NO_KEYS, NO_VALUES);

  /** The memory of an element besides its key and its values. */
  static final long ELEMENT_BYTES = 48;

  private final byte[][] keys;
  private final SingleElement[] values;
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
    this(keys, values, Totals.of(keys, values));
  }

  private ArrayElements(byte[][] keys, SingleElement[] values, Totals totals) {
    this.keys = keys;
    this.values = values;
    this.latestHybridTime = totals.latestOf(values);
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
    long latestOf(SingleElement[] values) {
      if (latestAdded >= latestBefore || latestRemoved < latestBefore) {
        return Math.max(latestAdded, latestBefore);
      }
      long latest = 0;
      for (int i = 0; i < values.length && latest < latestBefore; i++) {
        latest = Math.max(latest, values[i].latestHybridTime());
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
      if (Arrays.compareUnsigned(keys[i - 1], keys[i]) >= 0) {
        throw StoreException.corrupt("element keys out of order");
      }
    }
    return new ArrayElements(keys, values);
  }

  @Override
  public int size() {
    return keys.length;
  }

  @Override
  public int dottedValues() {
    return dottedValues;
  }

  @Override
  public byte[] key(int i) {
    return keys[i];
  }

  @Override
  public SingleElement element(int i) {
    return values[i];
  }

  @Override
  public int indexOf(byte[] key) {
    return Arrays.binarySearch(keys, key, BY_BYTES);
  }

  boolean isBorrowed() {
    return borrowedValues > 0;
  }

  /** The same elements, each with an array of its own. */
  ArrayElements owned() {
    SingleElement[] owned = new SingleElement[values.length];
    Arrays.setAll(owned, i -> values[i].owned());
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
        return keys[order[rank]];
      }

      @Override
      public byte[] value(int rank) {
        return values[order[rank]].value(0);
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
          if (hashOf(keys[order[middle]]) >= hash) {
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
          IntStream.range(0, keys.length)
              // the sign bit is flipped, because longs are sorted as signed numbers
              .mapToLong(i -> (hashOf(keys[i]) << Integer.SIZE ^ Long.MIN_VALUE) | i)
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
   * These elements with some of them replaced.
   *
   * @param changed in ascending order
   */
  Elements with(Collection<Map.Entry<byte[], SingleElement>> changed) {
    Totals totals = Totals.of(this);
    int[] places = new int[changed.size()];
    boolean keepsKeys = true;
    int next = 0;
    for (Map.Entry<byte[], SingleElement> change : changed) {
      int place = indexOf(change.getKey());
      places[next++] = place;
      if (place >= 0) {
        totals.remove(keys[place], values[place]);
      }
      if (!change.getValue().isEmpty()) {
        totals.add(change.getKey(), change.getValue());
      }
      keepsKeys &= place >= 0 && !change.getValue().isEmpty();
    }
    if (totals.size == 0) {
      return NONE;
    }
    ArrayElements after =
        keepsKeys ? withValues(changed, places, totals) : withKeys(changed, places, totals);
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

  /** The usual change of a session, which can share the keys. */
  private ArrayElements withValues(
      Collection<Map.Entry<byte[], SingleElement>> changed, int[] places, Totals totals) {
    SingleElement[] replaced = values.clone();
    int next = 0;
    for (Map.Entry<byte[], SingleElement> change : changed) {
      replaced[places[next++]] = change.getValue();
    }
    return new ArrayElements(keys, replaced, totals);
  }

  /**
   * @param places the {@link #indexOf} each changed key
   */
  private ArrayElements withKeys(
      Collection<Map.Entry<byte[], SingleElement>> changed, int[] places, Totals totals) {
    byte[][] newKeys = new byte[totals.size][];
    SingleElement[] newValues = new SingleElement[totals.size];
    int from = 0;
    int size = 0;
    int next = 0;
    for (Map.Entry<byte[], SingleElement> change : changed) {
      int place = places[next++];
      int end = place >= 0 ? place : -place - 1;
      System.arraycopy(keys, from, newKeys, size, end - from);
      System.arraycopy(values, from, newValues, size, end - from);
      size += end - from;
      from = place >= 0 ? end + 1 : end;
      if (!change.getValue().isEmpty()) {
        newKeys[size] = place >= 0 ? keys[place] : change.getKey();
        newValues[size++] = change.getValue();
      }
    }
    System.arraycopy(keys, from, newKeys, size, keys.length - from);
    System.arraycopy(values, from, newValues, size, keys.length - from);
    return new ArrayElements(newKeys, newValues, totals);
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
    while (i < keys.length || j < earlier.keys.length) {
      int order =
          i == keys.length
              ? 1
              : j == earlier.keys.length ? -1 : compareKeys(keys[i], earlier.keys[j]);
      if (order > 0) {
        changes.put(earlier.keys[j], SingleElement.NOTHING);
      } else if (order < 0 || values[i] != earlier.values[j]) {
        changes.put(keys[i], values[i]);
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
      int shared = sharedRun(i, earlier, j);
      i += shared;
      j += shared;
    }
    return changes;
  }

  /** How many elements, from an index of each side on, are the same objects. */
  private int sharedRun(int from, ArrayElements other, int otherFrom) {
    int most = Math.min(keys.length - from, other.keys.length - otherFrom);
    for (int i = 0; i < most; i++) {
      if (keys[from + i] != other.keys[otherFrom + i]
          || values[from + i] != other.values[otherFrom + i]) {
        return i;
      }
    }
    return most;
  }

  private static int compareKeys(byte[] one, byte[] other) {
    return one == other ? 0 : Arrays.compareUnsigned(one, other);
  }

  @Override
  public boolean isEmpty() {
    return keys.length == 0;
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
  public Elements merge(VectorClock clock, Elements other, VectorClock otherClock) {
    ArrayElements theirs = inMemory(other);
    List<byte[]> mergedKeys = new ArrayList<>(keys.length + theirs.keys.length);
    List<SingleElement> merged = new ArrayList<>(keys.length + theirs.keys.length);
    int i = 0;
    int j = 0;
    while (i < keys.length || j < theirs.keys.length) {
      int order =
          i == keys.length
              ? 1
              : j == theirs.keys.length ? -1 : Arrays.compareUnsigned(keys[i], theirs.keys[j]);
      byte[] key = order <= 0 ? keys[i] : theirs.keys[j];
      SingleElement mine = order <= 0 ? values[i++] : SingleElement.NOTHING;
      SingleElement their = order >= 0 ? theirs.values[j++] : SingleElement.NOTHING;
      SingleElement both = mine.mergeOne(clock, their, otherClock);
      if (!both.isEmpty()) {
        mergedKeys.add(key);
        merged.add(both);
      }
    }
    return of(mergedKeys, merged);
  }
}
