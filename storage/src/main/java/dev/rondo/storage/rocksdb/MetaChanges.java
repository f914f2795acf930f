package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.hint.HintCodec;
import dev.rondo.storage.rocksdb.BatchOperation.OfMeta;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Keeps hints, the map of databases and settled slots in the log's order until RocksDB has them,
 * too. Writing something twice, as after a crash, is harmless.
 *
 * <p>Hints may be in RocksDB before the log is on the disk, so that they can be read at any time.
 * The others may not: otherwise a crash of the machine could lose writes, but keep the record that
 * all of them exist.
 */
final class MetaChanges {
  private static final byte[] NOTHING = new byte[0];

  private final RocksFiles files;
  private final Queue<OfMeta> hints = new ConcurrentLinkedQueue<>();
  private final Queue<OfMeta> others = new ConcurrentLinkedQueue<>();

  MetaChanges(RocksFiles files) {
    this.files = files;
  }

  /** The log has an operation; called in the log's order. */
  void add(OfMeta operation) {
    boolean isOther =
        operation instanceof BatchOperation.MapDatabases
            || operation instanceof BatchOperation.SettleSlots;
    (isOther ? others : hints).add(operation);
  }

  /** Writes the hints to RocksDB, before they are read. Not on event loops. */
  synchronized void writeHints() {
    write(hints);
  }

  /** Writes everything to RocksDB; to be called when the log is on the disk. */
  synchronized void write() {
    write(hints);
    write(others);
  }

  private void write(Queue<OfMeta> waiting) {
    if (waiting.isEmpty()) {
      return;
    }
    int count = 0;
    try (WriteBatch batch = new WriteBatch()) {
      for (OfMeta operation : waiting) {
        add(operation, batch);
        count++;
      }
      files.write(batch);
    } catch (RocksDBException e) {
      throw StoreException.io("cannot build a batch: " + e.getMessage(), e);
    }
    for (int i = 0; i < count; i++) {
      waiting.remove();
    }
  }

  private void add(OfMeta operation, WriteBatch into) throws RocksDBException {
    if (operation instanceof BatchOperation.MapDatabases mapped) {
      into.put(files.meta(), MetaRows.DATABASES, mapped.map().encode());
    } else if (operation instanceof BatchOperation.SettleSlots settled) {
      byte[] upTo = SettledSlots.encode(settled.upTo());
      for (int slot : settled.slots().stream().toArray()) {
        into.put(files.meta(), MetaRows.settledKey(slot), upTo);
      }
    } else if (operation instanceof BatchOperation.AddHint hint) {
      byte[] value = HintCodec.encode(hint.key(), hint.row());
      into.put(files.hints(), HintCodec.encodeKey(hint.target(), hint.sequence()), value);
    } else if (operation instanceof BatchOperation.RemoveHints removed) {
      byte[] end = HintCodec.encodeKey(removed.target(), removed.last() + 1);
      into.deleteRange(files.hints(), HintCodec.encodeKey(removed.target(), removed.first()), end);
    } else if (operation instanceof BatchOperation.MarkOverflow mark) {
      if (mark.overflown()) {
        into.put(files.meta(), MetaRows.overflownKey(mark.target()), NOTHING);
      } else {
        into.delete(files.meta(), MetaRows.overflownKey(mark.target()));
      }
    }
  }
}
