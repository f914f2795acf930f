package dev.rondo.cluster.repair.antientropy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys with their versions as bytes: for each the database (1), the length of the key (varint) and
 * the key, the length of the version (varint) and the version, as {@link EntryCodec#encodeVersion}
 * writes it. Specified in {@code cluster/PROTOCOL.md}.
 */
final class RowList {
  private RowList() {}

  static byte[] encode(List<ScanChunk.Row> rows) {
    List<byte[]> versions = new ArrayList<>(rows.size());
    int size = 0;
    for (ScanChunk.Row row : rows) {
      byte[] key = row.key().bytes();
      byte[] version = EntryCodec.encodeVersion(row.entry());
      versions.add(version);
      size += 1 + Varint.sizeWithLength(key);
      size += Varint.sizeWithLength(version);
    }
    ByteCursor into = ByteCursor.allocate(size);
    for (int i = 0; i < rows.size(); i++) {
      Key key = rows.get(i).key();
      into.put((byte) key.database());
      Varint.writeBytes(key.bytes(), into);
      Varint.writeBytes(versions.get(i), into);
    }
    return into.array();
  }

  /**
   * Decodes rows, without contents.
   *
   * @throws StoreException CORRUPT when the bytes are malformed
   */
  static List<ScanChunk.Row> decode(byte[] bytes) {
    ByteCursor from = ByteCursor.wrap(bytes);
    List<ScanChunk.Row> rows = new ArrayList<>();
    try {
      while (from.hasRemaining()) {
        int database = from.get() & 0xFF;
        Key key = new Key(database, get(from));
        Entry entry = EntryCodec.decodeVersion(ByteCursor.wrap(get(from))).entry();
        rows.add(new ScanChunk.Row(key, entry));
      }
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("a list of rows is truncated");
    }
    return rows;
  }

  private static byte[] get(ByteCursor from) {
    return from.getBytes(Varint.readCount(from, 1));
  }
}
