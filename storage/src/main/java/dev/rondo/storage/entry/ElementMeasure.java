package dev.rondo.storage.entry;

import dev.rondo.storage.tree.Measure;
import dev.rondo.storage.tree.Summary;

/** Computes the totals that a tree keeps about a collection's elements. */
record ElementMeasure(DataType type) implements Measure {
  private static final int HASH_BYTES = Integer.BYTES;

  @Override
  public Summary of(byte[] key, byte[] value) {
    SingleElement element = StoredElement.decode(value);
    long bytes = key.length;
    if (TreeElements.isHashed(type)) {
      bytes -= HASH_BYTES;
    }
    for (int i = 0; i < element.siblings(); i++) {
      bytes += element.value(i).length;
    }
    long end = type == DataType.HASH ? HashFields.expireAtMillis(element.value(0)) : Summary.NO_END;
    return new Summary(1, element.siblings(), element.latestHybridTime(), end, end, bytes);
  }
}
