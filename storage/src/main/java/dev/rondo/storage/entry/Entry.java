package dev.rondo.storage.entry;

import dev.rondo.storage.version.CausalHistory;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.RowVersion;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The value under a key: its type, the vector clock of the writes it has seen, its expiry, and its
 * elements.
 *
 * <p>Immutable. An entry without elements is a tombstone: the key is deleted, and the clock says
 * which writes the deletion has seen. The expiry is merged on its own: the latest one by hybrid
 * time wins, between regions only among the generations that stay.
 *
 * <p>A new version of an entry must follow these rules, so that all replicas merge it in the same
 * way. Its clock has one more write of the writer. The hybrid times of its dots, and of a new
 * expiry, are later than every time in the old version ({@link HybridClock#observe} of {@link
 * #latestHybridTime} ensures that). A write that does not concern the expiry copies both of its
 * fields. So does a deletion, so that a value which another node wrote meanwhile keeps its expiry.
 *
 * @param type the type of the elements, or the visible one of several; always STRING for a
 *     tombstone
 * @param version the writes that this version has seen
 * @param expireAtMillis the last millisecond since 1970 at which the entry exists, or {@link
 *     #NO_EXPIRY}; fields of a hash may expire earlier, see {@link #endMillis}
 * @param expiryHybridTime when the expiry was last set or removed, in hybrid time; 0 for never
 * @param createdMillis when the key was created, in milliseconds since 1970; later writes keep it;
 *     0 for a tombstone, unless it {@link #hasLapsed}. Replicas may differ in it for entries that
 *     older versions of Rondo wrote, so it is not part of the Merkle hash
 * @param elements the contents
 */
public record Entry(
    DataType type,
    RowVersion version,
    long expireAtMillis,
    long expiryHybridTime,
    long createdMillis,
    Elements elements) {
  /** Gives all tombstones the same type, so that equal histories give equal tombstones. */
  public Entry {
    if (elements.isEmpty()) {
      elements = Elements.NONE;
      type = DataType.STRING;
      createdMillis = version.isRegional() ? createdMillis : 0;
    }
  }

  /** An entry with an unknown time of creation: the time of its last change is used. */
  public Entry(
      DataType type,
      RowVersion version,
      long expireAtMillis,
      long expiryHybridTime,
      Elements elements) {
    this(
        type,
        version,
        expireAtMillis,
        expiryHybridTime,
        elements.isEmpty()
            ? 0
            : HybridInstant.of(Math.max(expiryHybridTime, elements.latestHybridTime()))
                .millisWithLead(),
        elements);
  }

  /** The value of {@code expireAtMillis} without an expiry. */
  public static final long NO_EXPIRY = Long.MAX_VALUE;

  /** The version of a stored entry; that of a key that was never written if there is no entry. */
  public static RowVersion versionOf(@Nullable Entry stored) {
    return stored == null ? RowVersion.EMPTY : stored.version;
  }

  /** Whether the entry has an expiry. */
  public boolean hasExpiry() {
    return expireAtMillis != NO_EXPIRY;
  }

  /**
   * The last millisecond since 1970 at which the entry has visible contents, or {@link #NO_EXPIRY}:
   * the expiry, or an earlier expiry of the last field of a hash.
   */
  public long endMillis() {
    return Math.min(expireAtMillis, fieldsEndMillis());
  }

  /** As {@link #endMillis}, or an earlier expiry of any field of a loaded hash. */
  public long firstEndMillis() {
    return type == DataType.HASH && shownElements() instanceof MapElements fields
        ? Math.min(expireAtMillis, fields.fieldExpiries().firstMillis())
        : endMillis();
  }

  /** When the last field of a hash expires; {@link #NO_EXPIRY} if a field never does. */
  long fieldsEndMillis() {
    if (type != DataType.HASH) {
      return NO_EXPIRY;
    }
    if (elements instanceof UnloadedElements unloaded) {
      return unloaded.fieldsEndMillis();
    }
    return shownElements() instanceof MapElements fields
        ? fields.fieldExpiries().lastMillis()
        : NO_EXPIRY;
  }

  /**
   * Whether the end has passed. As in Redis, the entry still exists in the last millisecond itself.
   */
  public boolean isExpired(long nowMillis) {
    return nowMillis > endMillis();
  }

  /** Whether this is a hash whose last field expires before the key does. */
  public boolean endsWithFields() {
    return fieldsEndMillis() < expireAtMillis;
  }

  /** How many fields of a hash have expired before the key; 0 if the contents are not loaded. */
  public int expiredFields(long nowMillis) {
    if (type != DataType.HASH || !(shownElements() instanceof MapElements fields)) {
      return 0;
    } else if (isExpired(nowMillis)) {
      return endsWithFields() ? fields.size() : 0;
    }
    return fields.fieldExpiries().firstMillis() < nowMillis
        ? fields.expiredFields(nowMillis).length
        : 0;
  }

  /** Whether the key was deleted. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean isTombstone() {
    return elements == Elements.NONE;
  }

  /**
   * Whether this is the tombstone of an expired or evicted key. Only {@linkplain
   * RowVersion#isRegional regional} rows show that.
   */
  public boolean hasLapsed() {
    return isTombstone() && createdMillis != 0;
  }

  /** Whether this is of the same generation as an entry that has expired, or a merge with it. */
  public boolean continues(Entry expired) {
    CausalHistory history = version.generations().history();
    return createdMillis <= expired.endMillis()
        || (history != null && history.continuesAnyOf(expired.version.history().firm()));
  }

  /**
   * Whether this stands for a row that cannot be read. It counts as older than any other version.
   */
  public boolean isUnreadable() {
    return version.isEmpty() && !isTombstone();
  }

  /** Whether clients see the key. */
  public boolean isLive(long nowMillis) {
    return !isExpired(nowMillis) && !isTombstone();
  }

  /** Whether a transaction may change this entry. It is then neither swept nor purged. */
  public boolean hasIntent() {
    return version().intent() != null;
  }

  /** The latest time in this version, for {@link HybridClock#observe}. */
  public long latestHybridTime() {
    return Math.max(expiryHybridTime, elements.latestHybridTime());
  }

  /** This entry's contents and expiry under another version. */
  public Entry with(RowVersion other) {
    return new Entry(type, other, expireAtMillis, expiryHybridTime, createdMillis, elements);
  }

  public Entry createdAt(long millis) {
    return new Entry(type, version, expireAtMillis, expiryHybridTime, millis, elements);
  }

  /** Whether this is another entry, unchanged, under a higher ballot. */
  public boolean isWriteBackOf(Entry other) {
    return version.counters().size() > 1
        && version.changes().equals(other.version.changes())
        && !version.equals(other.version);
  }

  /** Whether the contents are in memory, not only the version. */
  public boolean isLoaded() {
    return !(elements instanceof UnloadedElements);
  }

  /** Whether the contents are a tree, or are not loaded, as those of a tree on another node. */
  public boolean mayBeTree() {
    return !isLoaded() || elements instanceof TreeElements;
  }

  /**
   * Whether the contents can be used only until the call that passed this entry returns: they are
   * read from pages that are deleted when the collection changes.
   */
  public boolean isTemporary() {
    return elements instanceof TreeElements tree && !tree.isResident();
  }

  /**
   * Whether values are in an array of the reading thread, which its next read overwrites. Only a
   * completion that {@linkplain dev.rondo.storage.Completion#borrows borrows} gets such an entry.
   */
  public boolean isBorrowed() {
    return (elements instanceof SingleElement string && string.isBorrowed())
        || (elements instanceof ArrayElements array && array.isBorrowed());
  }

  /** This entry, not {@linkplain #isBorrowed borrowed}. */
  public Entry owned() {
    if (!isBorrowed()) {
      return this;
    }
    return with(
        elements instanceof ArrayElements array
            ? array.owned()
            : ((SingleElement) elements).owned());
  }

  /**
   * The value of a string; the latest one if there are siblings. Must not be changed.
   *
   * @throws ClassCastException when the entry is of another type or not loaded
   */
  public byte[] stringValue() {
    return shownElements() instanceof MapElements parts
        ? StringParts.value(parts)
        : ((SingleElement) shownElements()).value(0);
  }

  /** How many bytes {@link #stringValue} has; does not read them. */
  public long stringLength() {
    return shownElements() instanceof MapElements parts
        ? StringParts.length(parts)
        : ((SingleElement) shownElements()).length();
  }

  /** The bytes of a string from one index to another, which is not included; reads no others. */
  public byte[] stringRange(long from, long to) {
    if (shownElements() instanceof MapElements parts) {
      return StringParts.range(parts, from, to);
    }
    SingleElement string = (SingleElement) shownElements();
    int start = string.offset() + Objects.checkFromToIndex((int) from, (int) to, string.length());
    return Arrays.copyOfRange(string.array(), start, start + (int) (to - from));
  }

  /**
   * The elements of the visible type; equal to {@link #elements} unless there are several types.
   */
  public Elements shownElements() {
    return elements instanceof ConflictingElements several ? several.of(type) : elements;
  }

  /** This entry without its contents, which needs less memory. */
  public Entry unloaded() {
    return isTombstone() || !isLoaded()
        ? this
        : new Entry(
            type,
            version,
            expireAtMillis,
            expiryHybridTime,
            createdMillis,
            new UnloadedElements(
                elements.latestHybridTime(),
                fieldsEndMillis(),
                elements.collection(),
                elements.weightBytes()));
  }

  /**
   * Merges two versions of one key. The result has seen everything that either has seen.
   * Commutative and idempotent; associative unless weak writes are merged with different ballots,
   * see {@link RowVersion#merge}. If the types differ, all are kept until the next write, and the
   * one with the latest write is visible.
   *
   * @throws IllegalStateException when the clocks are concurrent and either side is not loaded
   */
  public Entry merge(Entry other) {
    return switch (version.compare(other.version)) {
      case EQUAL -> isLoaded() ? this : other;
      case AFTER -> this;
      case BEFORE -> other;
      case CONCURRENT -> mergeConcurrent(other);
    };
  }

  private Entry mergeConcurrent(Entry other) {
    if (!isLoaded() || !other.isLoaded()) {
      throw new IllegalStateException("elements are not loaded");
    }
    Conflict conflict = Conflict.of(this, other);
    if (hasOneType() && other.hasOneType() && type == other.type) {
      return conflict.resolved(
          type, elements.merge(conflict.ofOne(), other.elements, conflict.ofOther()));
    }
    ConflictingElements all = byType().merge(conflict.ofOne(), other.byType(), conflict.ofOther());
    return conflict.resolved(all.shownType(), all.simplified());
  }

  /** The elements of one type, visible or not. */
  Elements elementsOf(DataType wanted) {
    if (elements instanceof ConflictingElements several) {
      return several.of(wanted);
    }
    return type == wanted ? elements : Elements.NONE;
  }

  /**
   * This entry with its elements stored as their size requires: a large collection in a tree,
   * others in a row.
   *
   * @param minElements the size from which on a collection is large: {@link
   *     TreeElements#MIN_ELEMENTS}
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public Entry fitting(int minElements) {
    Elements fitting = TreeElements.fitting(type, elements, minElements);
    return fitting == elements ? this : with(fitting);
  }

  /** This entry with all elements in memory, which can be used for any time. */
  public Entry inMemory() {
    return elements instanceof TreeElements tree ? with(tree.inMemory()) : this;
  }

  /** Reads all elements of a tree without keeping them; fails if a page is unreadable. */
  public void readAllPages() {
    if (elements instanceof TreeElements tree) {
      for (int i = 0; i < tree.size(); i++) {
        var _ = tree.element(i);
      }
    }
  }

  /** The tombstone that replaces an expired entry. It has the same version. */
  public Entry asTombstone() {
    return with(Elements.NONE);
  }

  /** This entry with its elements stored in another form. */
  public Entry with(Elements same) {
    return new Entry(type, version, expireAtMillis, expiryHybridTime, createdMillis, same);
  }

  private boolean hasOneType() {
    return !(elements instanceof ConflictingElements);
  }

  private ConflictingElements byType() {
    return elements instanceof ConflictingElements several
        ? several
        : ConflictingElements.ofOne(type, elements);
  }

  /** The approximate memory in bytes, without the key. */
  public long weightBytes() {
    return 64L + 16L * version.counters().size() + elements.memoryBytes();
  }

  /** Whether the size of the contents is known. A version from another node may lack it. */
  public boolean hasSize() {
    return isLoaded() || elements.weightBytes() > 0;
  }

  /** As {@link #weightBytes}, if all its contents were in memory. */
  public long loadedBytes() {
    return weightBytes() - elements.memoryBytes() + elements.weightBytes();
  }

  /** The expiry that a changed value keeps; {@link #NO_EXPIRY} if there is no entry. */
  public static long expiryOf(@Nullable Entry current) {
    return current == null ? NO_EXPIRY : current.expireAtMillis;
  }
}
