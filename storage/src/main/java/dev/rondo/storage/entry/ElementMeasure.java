package dev.rondo.storage.entry;

import dev.rondo.storage.bytes.SplitMix;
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
    return new Summary(
        1, element.siblings(), element.latestHybridTime(), end, end, bytes, hash(key, element));
  }

  /** The values are left out, because key and dot identify them. */
  private static long hash(byte[] key, SingleElement element) {
    long hash = SplitMix.mix(key.length);
    for (int from = 0; from < key.length; from += Long.BYTES) {
      long word = 0;
      for (int i = from; i < Math.min(key.length, from + Long.BYTES); i++) {
        word = word << Byte.SIZE | (key[i] & 0xFF);
      }
      hash = SplitMix.mix(hash ^ word);
    }
    for (int i = 0; i < element.siblings(); i++) {
      hash = SplitMix.mix(hash ^ element.dot(i).actor());
      hash = SplitMix.mix(hash ^ element.dot(i).counter());
    }
    return hash;
  }
}
