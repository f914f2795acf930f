package dev.rondo.storage.entry;

import java.util.EnumMap;
import java.util.Map;

/**
 * Elements of several types under one key, left by concurrent writes of different types. A merge
 * keeps all of them, because another replica may know a later write of each. The type with the
 * latest write is visible. The next write has seen all types, and removes the others.
 */
public final class ConflictingElements implements Elements {
  private final Map<DataType, Elements> byType;

  private ConflictingElements(Map<DataType, Elements> byType) {
    this.byType = byType;
  }

  static ConflictingElements ofOne(DataType type, Elements elements) {
    Map<DataType, Elements> one = new EnumMap<>(DataType.class);
    if (!elements.isEmpty()) {
      one.put(type, elements instanceof MapElements map ? map.inMemory() : elements);
    }
    return new ConflictingElements(one);
  }

  static ConflictingElements ofAll(Map<DataType, Elements> byType) {
    return new ConflictingElements(new EnumMap<>(byType));
  }

  /** The elements of one type; {@link Elements#NONE} when there are none. */
  public Elements of(DataType type) {
    return byType.getOrDefault(type, NONE);
  }

  /** The number of types. */
  int types() {
    return byType.size();
  }

  /** The type with the latest write; among equal ones the one with the higher code. */
  DataType shownType() {
    DataType shown = DataType.STRING;
    long latest = -1;
    for (Map.Entry<DataType, Elements> typed : byType.entrySet()) {
      if (typed.getValue().latestHybridTime() >= latest) {
        latest = typed.getValue().latestHybridTime();
        shown = typed.getKey();
      }
    }
    return shown;
  }

  /** The plain elements if there is only one type; otherwise this. */
  Elements simplified() {
    return byType.size() > 1 ? this : of(shownType());
  }

  @Override
  public boolean isEmpty() {
    return byType.isEmpty();
  }

  @Override
  public long latestHybridTime() {
    return byType.values().stream().mapToLong(Elements::latestHybridTime).max().orElse(0);
  }

  @Override
  public long weightBytes() {
    return 64 + byType.values().stream().mapToLong(Elements::weightBytes).sum();
  }

  @Override
  public long memoryBytes() {
    return weightBytes();
  }

  @Override
  public long collection() {
    return 0;
  }

  @Override
  public ConflictingElements merge(
      CausalContext context, Elements other, CausalContext otherContext) {
    ConflictingElements theirs = (ConflictingElements) other;
    Map<DataType, Elements> merged = new EnumMap<>(DataType.class);
    for (DataType type : DataType.values()) {
      Elements left = of(type);
      Elements right = theirs.of(type);
      Elements both =
          left.isEmpty()
              ? right.merge(otherContext, left, context)
              : left.merge(context, right, otherContext);
      if (!both.isEmpty()) {
        merged.put(type, both);
      }
    }
    return new ConflictingElements(merged);
  }
}
