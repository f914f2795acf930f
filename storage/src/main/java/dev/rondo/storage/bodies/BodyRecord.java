package dev.rondo.storage.bodies;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Hashes;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.compression.CompressedBody;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A body with its key, as the body log has it: see {@code storage/FORMAT.md}, "Body log".
 *
 * @param key the physical key
 * @param bytes the whole record
 * @param bodyStart where the body begins in them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record BodyRecord(Key key, byte[] bytes, int bodyStart) {

  private static final byte VERSION = 1;
  private static final int CHECKSUM_BYTES = 4;

  /** How many bytes {@link #encode} writes. */
  static int sizeOf(Key key, Entry entry) {
    return headerBytes(key) + BodyCodec.sizeOf(Body.NO_ID, entry);
  }

  /** What a record has before its body. */
  public static int headerBytes(Key key) {
    return CHECKSUM_BYTES + 2 + Varint.sizeWithLength(key.bytes());
  }

  /** The length of a key's logged body without compression. */
  public static int plainBytes(Key key, Body body) {
    return body.recordBytes() - headerBytes(key) + body.savedBytes();
  }

  /** Writes a record to the beginning of an array. */
  static void encode(Key key, Entry entry, byte[] into) {
    ByteCursor out = begin(key, into);
    BodyCodec.encode(Body.NO_ID, entry, out);
    out.putInt(0, checksum(into, out.position()));
  }

  /** The record of a body that is encoded already. */
  public static BodyRecord of(Key key, byte[] body) {
    byte[] bytes = new byte[headerBytes(key) + body.length];
    begin(key, bytes).put(body).putInt(0, checksum(bytes, bytes.length));
    return new BodyRecord(key, bytes, headerBytes(key));
  }

  private static ByteCursor begin(Key key, byte[] into) {
    ByteCursor out = ByteCursor.wrap(into).position(CHECKSUM_BYTES);
    out.put(VERSION).put((byte) key.database());
    Varint.write(key.bytes().length, out);
    return out.put(key.bytes());
  }

  /**
   * Checks a record, and reads its key.
   *
   * @throws StoreException CORRUPT when it is damaged
   */
  static BodyRecord decode(byte[] bytes) {
    ByteCursor from = ByteCursor.wrap(bytes);
    if (bytes.length <= CHECKSUM_BYTES + 2
        || from.getInt() != checksum(bytes, bytes.length)
        || from.get() != VERSION) {
      throw StoreException.corrupt("a record of the body log is damaged");
    }
    int database = from.get() & 0xFF;
    try {
      byte[] key = Varint.readBytes(from);
      return new BodyRecord(new Key(database, key), bytes, from.position());
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("a record of the body log ends early");
    }
  }

  /**
   * Checks the next of several records without copying it, and moves to its end. Only its head has
   * its length, so its body is parsed.
   *
   * @return its key; null if it is cut short or damaged
   */
  static @Nullable Key skip(ByteCursor from) {
    try {
      int checksum = from.getInt();
      int start = from.position();
      byte version = from.get();
      int database = from.get() & 0xFF;
      byte[] key = Varint.readBytes(from);
      if (CompressedBody.isAt(from)) {
        var _ = CompressedBody.decode(from);
      } else {
        BodyCodec.skip(from);
      }
      boolean isIntact = checksum == Hashes.crc32c(from.array(), start, from.position() - start);
      return isIntact && version == VERSION ? new Key(database, key) : null;
    } catch (BufferUnderflowException | StoreException malformed) {
      return null;
    }
  }

  /** Copies the record that {@link #skip} has just passed. */
  static BodyRecord copy(Key key, ByteCursor from, int start) {
    byte[] bytes = Arrays.copyOfRange(from.array(), start, from.position());
    return new BodyRecord(key, bytes, headerBytes(key));
  }

  private static int checksum(byte[] bytes, int end) {
    return Hashes.crc32c(bytes, CHECKSUM_BYTES, end - CHECKSUM_BYTES);
  }

  /** What a head says about this record, if it is at a position. */
  public Body at(long position) {
    ByteCursor from = ByteCursor.wrap(bytes).position(bodyStart);
    if (!CompressedBody.isAt(from)) {
      return Body.logged(position, bytes.length);
    }
    CompressedBody body = CompressedBody.decode(from);
    return Body.logged(position, bytes.length, body.dictionary(), body.plainBytes() - body.size());
  }

  /** A copy of the body, which may be compressed. */
  public byte[] body() {
    return Arrays.copyOfRange(bytes, bodyStart, bytes.length);
  }
}
