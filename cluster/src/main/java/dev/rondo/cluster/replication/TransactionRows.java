package dev.rondo.cluster.replication;

import dev.rondo.cluster.transport.KeyedRow;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a transaction changed, for one replica: the databases that it emptied, and then the rows.
 *
 * <p>As bytes, big-endian: the number of databases (1), for each its number (1) and a hybrid time
 * (8); then the rows, each as a {@link KeyedRow} with an entry or its changed part, as in {@link
 * EncodedEntry}.
 *
 * @param flushed as in {@link dev.rondo.cluster.replica.AppliedTransaction#flushed}
 */
public record TransactionRows(Map<Integer, Long> flushed, List<KeyedRow> rows) {
  /** The most bytes of one message; a frame may have a little more. */
  static final long MAX_BYTES = 512L << 20;

  /** The number of bytes when encoded. */
  long size() {
    long bytes = 1 + 9L * flushed.size();
    for (KeyedRow row : rows) {
      bytes += row.size();
    }
    return bytes;
  }

  byte[] encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream(Math.toIntExact(size()));
    out.write(flushed.size());
    flushed.forEach(
        (database, upTo) ->
            out.writeBytes(
                ByteBuffer.allocate(1 + 8).put(database.byteValue()).putLong(upTo).array()));
    rows.forEach(row -> row.writeTo(out));
    return out.toByteArray();
  }

  /**
   * Decodes them.
   *
   * @throws IllegalArgumentException when the bytes are malformed
   */
  public static TransactionRows decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Map<Integer, Long> flushed = new LinkedHashMap<>();
    List<KeyedRow> rows = new ArrayList<>();
    try {
      for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
        flushed.put(Byte.toUnsignedInt(in.get()), in.getLong());
      }
      while (in.hasRemaining()) {
        rows.add(KeyedRow.read(in));
      }
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the rows of a transaction are cut short", e);
    }
    return new TransactionRows(flushed, rows);
  }
}
