package dev.rondo.storage.key;

import dev.rondo.storage.bytes.Hashes;
import dev.rondo.storage.bytes.Murmur3;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The name of an entry: a database number and the key's bytes.
 *
 * <p>The array is not copied: the caller must not change it any more.
 */
public final class Key {
  /** The number of a database that clients cannot use. It has the transaction records. */
  public static final int HIDDEN_DATABASE = 255;

  private static final AtomicLongFieldUpdater<Key> SEEDED_HASH =
      AtomicLongFieldUpdater.newUpdater(Key.class, "seededHash");

  private static final int DIGEST_BYTES = 8;

  private final int database;
  private final byte[] bytes;
  private final int hash;

  /** The slot plus one; 0 until it is computed. Threads may compute it at the same time. */
  private int slotPlusOne;

  /** What {@link SeededHash} has left here; volatile only so that it is never read in halves. */
  private volatile long seededHash;

  /**
   * @param database 0 to 255
   * @param bytes the key as the client sent it; owned by this key from now on
   */
  public Key(int database, byte[] bytes) {
    this(database, bytes, Murmur3.hash32(bytes), 0);
  }

  private Key(int database, byte[] bytes, int hash, int slotPlusOne) {
    if (database < 0 || database > 255) {
      throw new IllegalArgumentException("database out of range: " + database);
    }
    this.database = database;
    this.bytes = bytes;
    this.hash = hash;
    this.slotPlusOne = slotPlusOne;
  }

  /** The number of the database, 0 to 255. */
  public int database() {
    return database;
  }

  /** Whether the key is in the {@link #HIDDEN_DATABASE}. */
  public boolean isHidden() {
    return database == HIDDEN_DATABASE;
  }

  /** The key's bytes; must not be changed. */
  public byte[] bytes() {
    return bytes;
  }

  /** Murmur3 of the bytes: the position of the key within its slot, part of the row key. */
  public int hash() {
    return hash;
  }

  /** The ring slot of the key, 0 to 16383. */
  public int slot() {
    int known = slotPlusOne;
    if (known == 0) {
      known = Slots.of(bytes) + 1;
      slotPlusOne = known;
    }
    return known - 1;
  }

  /** Whether the keys are in more than one slot. */
  public static boolean areCrossSlot(Collection<Key> keys) {
    if (keys.size() < 2) {
      return false;
    }
    return areCrossSlot(keys instanceof List<Key> list ? list : List.copyOf(keys), key -> key);
  }

  /** Whether the keys of some items are in more than one slot. */
  public static <I> boolean areCrossSlot(List<I> items, Function<I, Key> key) {
    int first = items.size() < 2 ? 0 : key.apply(items.getFirst()).slot();
    for (int i = 1; i < items.size(); i++) {
      if (key.apply(items.get(i)).slot() != first) {
        return true;
      }
    }
    return false;
  }

  long seededHash() {
    return seededHash;
  }

  void seededHash(long tagged) {
    SEEDED_HASH.lazySet(this, tagged);
  }

  /** This key's name in another database. */
  public Key inDatabase(int otherDatabase) {
    if (otherDatabase == database) {
      return this;
    }
    Key other = new Key(otherDatabase, bytes, hash, slotPlusOne);
    other.seededHash(seededHash);
    return other;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Key key
        && key.hash == hash
        && key.database == database
        && Arrays.equals(key.bytes, bytes);
  }

  @Override
  public int hashCode() {
    return hash * 31 + database;
  }

  /** Identifies a key without revealing it: the beginning of its SHA-256. */
  public static String digest(byte[] bytes) {
    return "sha256:"
        + HexFormat.of().formatHex(Hashes.digest("SHA-256").digest(bytes), 0, DIGEST_BYTES);
  }

  /**
   * The database and the {@link #digest}. A key often contains a session id, and this text may
   * reach any log or report, so it never has the key's bytes.
   */
  @Override
  public String toString() {
    return database + "/" + digest(bytes);
  }
}
