package dev.rondo.storage.store;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads of many rows that go to another node. No row is cached or counts as used. The methods may
 * wait for the disk: call them through {@link Store#execute}.
 */
public interface BulkReads {
  /**
   * Passes on an entry with its contents, unless the row is absent, unreadable or being changed.
   */
  void peek(Key key, Consumer<Entry> reader);

  /**
   * Whether {@link #scanBodies} finds most data, and reads less from the disk than {@link #peek}
   * would.
   *
   * @param share the fraction of this store's rows that are wanted, up to 1
   */
  boolean isBodyScanCheaper(double share);

  /**
   * Passes on rows of some slots in the order of the body log. It omits the rows without a body
   * there, and may omit any other row.
   *
   * @param cursor {@link ScanChunk#END} for the beginning, or the result of the previous call
   * @param maxBytes about how much is read
   * @return where to continue; {@link ScanChunk#END} at the end
   */
  long scanBodies(BitSet slots, long cursor, int maxBytes, BiConsumer<Key, Entry> reader);

  /** The length of the body log after a cursor. */
  long bodyBytesFrom(long cursor);
}
