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
 * <p>Immutable, except for orders that are computed when they are first needed. A change copies
 * references to all elements.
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
  private volatile int @Nullable [] byValue;
  private volatile int @Nullable [] byHash;

  /** Threads that race compute the same immutable value. */
  private HashFields.@Nullable Expiries fieldExpiries;

  /**
   * @param keys ascending, without duplicates; the caller must not use them any more
   * @param values the values of each key: at least one
   */
  private ArrayElements(byte[][] keys, SingleElement[] values) {
    this.keys = keys;
    this.values = values;
    long latest = 0;
    long bytes = 64;
    int dotted = 0;
    for (int i = 0; i < keys.length; i++) {
      latest = Math.max(latest, values[i].latestHybridTime());
      bytes += ELEMENT_BYTES + keys[i].length + values[i].weightBytes();
      dotted += values[i].siblings();
    }
    this.latestHybridTime = latest;
    this.weightBytes = bytes;
    this.dottedValues = dotted;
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
    return Arrays.stream(values).anyMatch(SingleElement::isBorrowed);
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
    if (changed.size() == 1) { // the usual change of a session, which can share the keys
      Map.Entry<byte[], SingleElement> only = changed.iterator().next();
      int place = indexOf(only.getKey());
      if (place >= 0 && !only.getValue().isEmpty()) {
        SingleElement[] replaced = Arrays.copyOf(values, values.length);
        replaced[place] = only.getValue();
        return new ArrayElements(keys, replaced);
      }
    }
    byte[][] newKeys = new byte[keys.length + changed.size()][];
    SingleElement[] newValues = new SingleElement[newKeys.length];
    int from = 0;
    int size = 0;
    for (Map.Entry<byte[], SingleElement> change : changed) {
      int place = Arrays.binarySearch(keys, from, keys.length, change.getKey(), BY_BYTES);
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
    int rest = keys.length - from;
    System.arraycopy(keys, from, newKeys, size, rest);
    System.arraycopy(values, from, newValues, size, rest);
    size += rest;
    if (size == 0) {
      return NONE;
    }
    return size == newKeys.length
        ? new ArrayElements(newKeys, newValues)
        : new ArrayElements(Arrays.copyOf(newKeys, size), Arrays.copyOf(newValues, size));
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
    }
    return changes;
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
