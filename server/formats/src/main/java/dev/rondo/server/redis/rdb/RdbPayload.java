package dev.rondo.server.redis.rdb;

import dev.rondo.server.redis.rdb.RdbWriter.Piece;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.RestoredValue.ListValue;
import dev.rondo.server.redis.rdb.RestoredValue.SetValue;
import dev.rondo.server.redis.rdb.RestoredValue.SortedSetValue;
import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.server.redis.rdb.RestoredValue.StringValue;
import dev.rondo.storage.bytes.LittleEndian;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes DUMP payloads and reads them for RESTORE. The bytes are those of a Redis server that writes
 * the same RDB version. Immutable, for any thread.
 */
public final class RdbPayload {
  /** The RDB version of Redis 7.0. */
  public static final int REDIS_7_0_VERSION = 10;

  /** The RDB version of Redis 7.4, the first with hashes whose fields expire. */
  public static final int REDIS_7_4_VERSION = 12;

  /** The RDB versions that introduced the other encodings written here. */
  private static final int SINCE_REDIS_2_6 = 6;

  private static final int SINCE_REDIS_4_0 = 8;

  /** The highest version that a known server writes: that of Valkey 9. */
  public static final int VALKEY_9_VERSION = 80;

  /** Stands for the lowest version that has the value's type. */
  private static final int LOWEST = 0;

  private static final int VERSION_BYTES = 2;
  private static final int CRC_BYTES = 8;
  static final int FOOTER_BYTES = VERSION_BYTES + CRC_BYTES;

  /** The initial buffer size for a collection. */
  private static final int COLLECTION_BYTES = 256;

  /** Type byte and the longest length. */
  private static final int HEADER_BYTES = 1 + 1 + Long.BYTES;

  private static final int PART_BYTES = 16 << 10;

  private final int version;

  /**
   * Writes each value in the lowest RDB version that supports its type, because a server rejects
   * versions newer than its own.
   */
  public RdbPayload() {
    this.version = LOWEST;
  }

  /**
   * Writes payloads for servers of an RDB version, at least that of Redis 4.0. What such a server
   * does not know is omitted: expiries of hash fields before version 12, and how many entries a
   * stream has ever had before version 10.
   */
  public RdbPayload(int version) {
    if (version < SINCE_REDIS_4_0) {
      throw new IllegalArgumentException("RDB version " + version + " is too old");
    }
    this.version = version;
  }

  /** The payload of a value. */
  public byte[] dump(RestoredValue value) {
    RdbWriter writer = new RdbWriter(expectedBytes(value));
    Form form = formOf(value);
    form.pieces().forEach(piece -> piece.writeTo(writer));
    return withFooter(writer, form.version());
  }

  /** A value's DUMP payload in parts of some kilobytes, each computed when it is needed. */
  public Iterator<byte[]> dumpInParts(RestoredValue value) {
    Form form = formOf(value);
    Iterator<Piece> pieces = form.pieces().iterator();
    RdbWriter writer = new RdbWriter(PART_BYTES);
    return new Iterator<>() {
      private long crc;

      @Override
      public boolean hasNext() {
        return pieces.hasNext();
      }

      @Override
      public byte[] next() {
        writer.clear();
        do {
          pieces.next().writeTo(writer);
        } while (pieces.hasNext() && writer.size() < PART_BYTES);
        if (!pieces.hasNext()) {
          return withFooter(writer, form.version(), crc);
        }
        crc = writer.crc(crc);
        return writer.toByteArray();
      }
    };
  }

  /** What precedes the footer, and the version in the footer. */
  private record Form(Stream<Piece> pieces, int version) {}

  private Form formOf(RestoredValue value) {
    return switch (value) {
      case StringValue string ->
          form(
              SINCE_REDIS_2_6,
              Stream.of(
                  into -> into.writeByte(RdbType.STRING),
                  into -> into.writeString(string.bytes())));
      case ListValue list -> form(SINCE_REDIS_2_6, RdbCollections.pieces(list));
      case SetValue set -> form(SINCE_REDIS_2_6, RdbCollections.pieces(set));
      case SortedSetValue sortedSet -> form(SINCE_REDIS_4_0, RdbCollections.pieces(sortedSet));
      case HashValue hash when hash.hasExpiries() && version == VALKEY_9_VERSION ->
          form(version, RdbCollections.piecesOfValkey(hash));
      case HashValue hash when hash.hasExpiries() && writes(REDIS_7_4_VERSION) ->
          form(REDIS_7_4_VERSION, RdbCollections.piecesWithExpiries(hash));
      case HashValue hash -> form(SINCE_REDIS_2_6, RdbCollections.pieces(hash));
      case StreamValue stream ->
          form(REDIS_7_0_VERSION, RdbStreamWriter.pieces(stream, writes(REDIS_7_0_VERSION)));
    };
  }

  private Form form(int since, Stream<Piece> pieces) {
    return new Form(pieces, version == LOWEST ? since : version);
  }

  private boolean writes(int formOfVersion) {
    return version == LOWEST || version >= formOfVersion;
  }

  /** The written bytes, followed by the payload footer. */
  static byte[] withFooter(RdbWriter writer, int version) {
    return withFooter(writer, version, 0);
  }

  private static byte[] withFooter(RdbWriter writer, int version, long earlierCrc) {
    writer.writeLittleEndian(version, VERSION_BYTES);
    writer.writeLittleEndian(writer.crc(earlierCrc), CRC_BYTES);
    return writer.toByteArray();
  }

  private static int expectedBytes(RestoredValue value) {
    return value instanceof StringValue string
        ? Math.addExact(string.bytes().length, HEADER_BYTES + FOOTER_BYTES)
        : COLLECTION_BYTES;
  }

  /**
   * Reads a payload of any known RDB version; support depends only on the value's type. As in
   * Redis, bytes between the value and the footer are ignored. Unlike in RDB files, a checksum of 0
   * does not disable the check.
   *
   * <p>Some corruption that Redis accepts with a valid checksum is rejected: a value that extends
   * into the footer, and a compressed string of length 0. Small collections with duplicates or
   * inconsistent parts are rejected too; Redis accepts them unless payload sanitizing is on.
   *
   * @throws BadPayloadException "ERR DUMP payload version or checksum are wrong" when there is no
   *     footer, or its checksum is not that of the payload; "ERR Bad data format" when the body is
   *     not a valid value
   * @throws UnsupportedRdbTypeException for a value of another type; its content has not been
   *     looked at
   */
  public RestoredValue restore(byte[] payload) {
    RdbReader reader = checked(payload);
    if (!RdbType.isValue(payload[0])) {
      throw BadPayloadException.dataFormat();
    }
    int type = RdbType.of(reader.readByte(), versionOf(payload));
    return switch (type) {
      case RdbType.STRING -> new StringValue(reader.readString());
      case RdbType.STREAM_1,
          RdbType.STREAM_2,
          RdbType.STREAM_3,
          RdbType.STREAM_4,
          RdbType.STREAM_5 ->
          new RdbStreamReader(type, reader).read();
      default -> RdbCollections.read(type, reader);
    };
  }

  /** The RDB version in the footer of a payload; 0 if it has none. */
  public static int versionOf(byte[] payload) {
    int footer = payload.length - FOOTER_BYTES;
    return footer < 0 ? 0 : (int) LittleEndian.unsigned(payload, footer, VERSION_BYTES);
  }

  /** Whether a payload may be that of a collection. */
  public static boolean isCollection(byte[] payload) {
    return payload.length > 0 && payload[0] != RdbType.STRING && RdbType.isValue(payload[0]);
  }

  /**
   * As {@link #restore}, for a {@linkplain #isCollection collection} of any size: yields it in
   * small parts, in order. The caller must check that there is at least one part, and that no
   * element occurs in two parts.
   */
  public void restoreInParts(byte[] payload, Consumer<RestoredValue> parts) {
    RdbReader reader = checked(payload);
    int type = RdbType.of(reader.readByte(), versionOf(payload));
    switch (type) {
      case RdbType.STREAM_1,
          RdbType.STREAM_2,
          RdbType.STREAM_3,
          RdbType.STREAM_4,
          RdbType.STREAM_5 ->
          new RdbStreamReader(type, reader).readInParts(parts);
      default -> RdbCollections.readInParts(type, reader, parts);
    }
  }

  /**
   * The body of a payload, without the footer.
   *
   * @throws BadPayloadException when the footer is not right
   */
  static RdbReader checked(byte[] payload) {
    int footer = payload.length - FOOTER_BYTES;
    if (footer < 0) {
      throw BadPayloadException.versionOrChecksum();
    }
    int crcStart = footer + VERSION_BYTES;
    if (LittleEndian.unsigned(payload, footer, VERSION_BYTES) > VALKEY_9_VERSION
        || LittleEndian.unsigned(payload, crcStart, CRC_BYTES) != Crc64.of(payload, 0, crcStart)) {
      throw BadPayloadException.versionOrChecksum();
    }
    return new RdbReader(payload, 0, footer);
  }
}
