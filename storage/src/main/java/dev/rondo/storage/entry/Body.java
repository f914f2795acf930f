package dev.rondo.storage.entry;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a row's head says about its <i>body</i>: contents that are stored apart, so that a touch or
 * the change of a small field does not write them again.
 *
 * @param id distinguishes the bodies that one key has had; {@link #NO_ID} until the row is stored.
 *     In the body log, its position
 * @param recordBytes the length of its record in the body log; 0 if the table has it
 * @param dictionary the id of the dictionary that it is compressed with, or {@link #NO_DICTIONARY}
 * @param savedBytes how much longer it would be without compression
 * @param isLarge whether the table has it in parts
 * @param patch the elements that were put or removed since the body was made, see {@link Patch};
 *     must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the bytes
public record Body(
    long id, int recordBytes, int dictionary, int savedBytes, boolean isLarge, byte[] patch) {
  public static final long NO_ID = 0;
  public static final int NO_DICTIONARY = 0;

  /** The size of the parts of a large body. */
  public static final int PART_BYTES = 256 << 10;

  /** Rows up to this size have no body: a second look-up would cost more than their bytes. */
  static final int MAX_WHOLE_ROW_BYTES = 256;

  /** The most that a short string takes beside its value and its clock, and an actor in that. */
  private static final int MAX_FIXED_BYTES = 80;

  private static final int MAX_ACTOR_BYTES = 18;

  /** A heavier entry cannot be that short, and need not be measured. */
  private static final long MAX_WHOLE_WEIGHT_BYTES = 8 << 10;

  /** Each touch writes the patch again. */
  private static final int MAX_PATCH_BYTES = 512;

  /** Beyond these, a change writes only a delta, and the table gets the body once in a while. */
  private static final long MAX_SMALL_BYTES = 16 << 10;

  private static final int MAX_SMALL_ELEMENTS = 32;

  private static final Body NEW = new Body(NO_ID, false, Patch.NONE);
  private static final Body NEW_LARGE = new Body(NO_ID, true, Patch.NONE);

  /** A body in the table. */
  public Body(long id, boolean isLarge, byte[] patch) {
    this(id, 0, NO_DICTIONARY, 0, isLarge, patch);
  }

  /** A new body in the body log. */
  public static Body logged(long position, int recordBytes) {
    return logged(position, recordBytes, NO_DICTIONARY, 0);
  }

  /** A new body in the body log, which may be compressed. */
  public static Body logged(long position, int recordBytes, int dictionary, int savedBytes) {
    return new Body(position, recordBytes, dictionary, savedBytes, false, Patch.NONE);
  }

  public boolean isCompressed() {
    return dictionary != NO_DICTIONARY;
  }

  /** Whether it is in the body log. */
  public boolean isLogged() {
    return recordBytes > 0;
  }

  /** Whether it is the record at a position of the body log. */
  public boolean isAt(long position) {
    return isLogged() && id == position;
  }

  /** Whether some contents are cheap enough to be encoded and decoded whole for a command. */
  public static boolean isSmall(Elements contents) {
    return contents.weightBytes() <= MAX_SMALL_BYTES
        && (contents instanceof SingleElement
            || (contents instanceof ArrayElements array && array.size() <= MAX_SMALL_ELEMENTS));
  }

  /** The new body of a loaded entry; null if it needs none, because it is short or a tree. */
  public static @Nullable Body of(Entry entry) {
    if (entry.elements() instanceof TreeElements || isShort(entry)) {
      return null;
    }
    return entry.elements().weightBytes() > PART_BYTES ? NEW_LARGE : NEW;
  }

  /** Whether a loaded entry that is no tree is stored in one piece. */
  public static boolean isShort(Entry entry) {
    if (entry.elements() instanceof SingleElement string
        && string.siblings() == 1
        && (string.length() > MAX_WHOLE_ROW_BYTES || !entry.version().isRegional())) {
      int length = string.length();
      int most = length + MAX_FIXED_BYTES + MAX_ACTOR_BYTES * entry.version().counters().size();
      if (length > MAX_WHOLE_ROW_BYTES || most <= MAX_WHOLE_ROW_BYTES) {
        return length <= MAX_WHOLE_ROW_BYTES; // without measuring it
      }
    }
    return entry.isTombstone()
        || (entry.elements().weightBytes() <= MAX_WHOLE_WEIGHT_BYTES
            && StoredRowCodec.sizeOf(StoredRow.of(entry)) <= MAX_WHOLE_ROW_BYTES);
  }

  /**
   * This body after a change of its row; null if the row needs a new one.
   *
   * @param weightBefore of the contents, in bytes
   */
  public @Nullable Body after(EntryDelta delta, long weightBefore, long weightAfter) {
    if (id == NO_ID) {
      return null;
    }
    if (delta.changed().isEmpty()) {
      return this;
    }
    byte[] longer =
        hasShrunk(weightBefore, weightAfter)
            ? null
            : Patch.with(patch, delta.changed().entrySet(), maxPatchBytes(weightAfter));
    return longer == null ? null : withPatch(longer);
  }

  /**
   * This body after a change that has not read it: a touch, or one of {@link HeadFields}. Null for
   * other changes.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public @Nullable Body keptBy(Elements before, Elements after) {
    if (after == before) {
      return this;
    }
    return before instanceof UnloadedElements
            && after instanceof UnloadedElements head
            && head.patch().length > 0
        ? withPatch(head.patch())
        : null;
  }

  /** Whether a large element was removed, which must not stay on the disk. */
  static boolean hasShrunk(long weightBefore, long weightAfter) {
    return weightBefore - weightAfter > MAX_PATCH_BYTES;
  }

  /** The longest patch of contents with some weight. */
  static long maxPatchBytes(long weightBytes) {
    return Math.min(MAX_PATCH_BYTES, weightBytes / 4);
  }

  /** Some contents with the elements of the patch. */
  public Elements patched(Elements contents) {
    return Patch.apply(patch, contents);
  }

  public Body withId(long newId) {
    return new Body(newId, recordBytes, dictionary, savedBytes, isLarge, patch);
  }

  public Body withPatch(byte[] newPatch) {
    return new Body(id, recordBytes, dictionary, savedBytes, isLarge, newPatch);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Body body
        && body.id == id
        && body.recordBytes == recordBytes
        && body.dictionary == dictionary
        && body.savedBytes == savedBytes
        && body.isLarge == isLarge
        && Arrays.equals(body.patch, patch);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(id) * 31 + Arrays.hashCode(patch);
  }
}
