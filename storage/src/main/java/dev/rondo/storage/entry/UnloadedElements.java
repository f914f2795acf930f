package dev.rondo.storage.entry;

/**
 * The contents of an entry that were not read from the disk. The {@link Entry} around them has the
 * version, which is enough for TTL, EXISTS and TYPE, and for a write that replaces the contents.
 *
 * @param latestHybridTime the time of the latest write to the contents
 * @param fieldsEndMillis when the last field of a hash expires, in milliseconds since 1970; {@link
 *     Entry#NO_EXPIRY} if a field never expires, and for other types
 * @param collection the id of the tree that has them, see {@link TreeElements#collection}; 0 for
 *     none
 * @param weightBytes the memory that they would take if loaded; an estimate for rows of on-disk
 *     format 1
 * @param patch the elements that the row's head has, see {@link HeadFields}; empty if they are not
 *     known. It is not compared
 */
@SuppressWarnings("ArrayRecordComponent")
public record UnloadedElements(
    long latestHybridTime, long fieldsEndMillis, long collection, long weightBytes, byte[] patch)
    implements Elements {
  private static final long MEMORY_BYTES = 32;

  /** Contents of which no element is known. */
  public UnloadedElements(
      long latestHybridTime, long fieldsEndMillis, long collection, long weightBytes) {
    this(latestHybridTime, fieldsEndMillis, collection, weightBytes, Patch.NONE);
  }

  /** The contents of a copy of an entry, which one write makes at a hybrid time. */
  public static UnloadedElements ofCopy(Entry original, long hybridTime) {
    return new UnloadedElements(
        hybridTime, original.fieldsEndMillis(), 0, original.elements().weightBytes());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UnloadedElements same
        && same.latestHybridTime == latestHybridTime
        && same.fieldsEndMillis == fieldsEndMillis
        && same.collection == collection
        && same.weightBytes == weightBytes;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(latestHybridTime);
  }

  @Override
  public boolean isEmpty() {
    return false;
  }

  @Override
  public long memoryBytes() {
    return MEMORY_BYTES;
  }

  @Override
  public Elements merge(CausalContext context, Elements other, CausalContext otherContext) {
    throw new IllegalStateException("elements are not loaded");
  }
}
