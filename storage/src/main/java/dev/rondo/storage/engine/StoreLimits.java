package dev.rondo.storage.engine;

import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.writebehind.TableLimits;

/**
 * Sizes that no operator sets. The simulator makes them tiny, so that a few short rows take all
 * paths of the store.
 *
 * @param table when changed rows are written
 * @param bodyFileBytes about how long a file of the body log gets
 * @param minTreeElements from how many elements on a collection is a tree
 * @param minSamples the fewest values that a compression dictionary is learned from
 */
public record StoreLimits(
    TableLimits table, long bodyFileBytes, int minTreeElements, int minSamples) {

  static final long BODY_FILE_BYTES = 32 << 20;
  public static final int MIN_SAMPLES = 128;

  /** The limits of a store in service. */
  static StoreLimits of(StoreSettings settings) {
    return new StoreLimits(
        TableLimits.of(settings.cacheBytes()),
        BODY_FILE_BYTES,
        TreeElements.MIN_ELEMENTS,
        MIN_SAMPLES);
  }
}
