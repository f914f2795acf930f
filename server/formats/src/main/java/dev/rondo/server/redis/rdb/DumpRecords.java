package dev.rondo.server.redis.rdb;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.stream.StreamId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Cuts a dump file into its records. A value is not decoded: it has the bytes of a DUMP payload, so
 * only its end must be found. That also works for types that Rondo does not store.
 */
final class DumpRecords {
  // A record begins with one of these bytes, or with the type of a value.
  private static final int KEY_METADATA = 243;
  private static final int SLOT_SIZES = 244;
  static final int LIBRARY = 245;
  private static final int MODULE_DATA = 247;
  private static final int IDLE_TIME = 248;
  private static final int FREQUENCY = 249;
  static final int PROPERTY = 250;
  private static final int DATABASE_SIZES = 251;
  static final int EXPIRY_MILLIS = 252;
  private static final int EXPIRY_SECONDS = 253;
  static final int DATABASE = 254;
  static final int END = 255;

  // Each field of a module's value begins with its kind.
  private static final int MODULE_END = 0;
  private static final int MODULE_SIGNED = 1;
  private static final int MODULE_UNSIGNED = 2;
  private static final int MODULE_FLOAT = 3;
  private static final int MODULE_DOUBLE = 4;
  private static final int MODULE_STRING = 5;

  // The kinds of an array's elements that are not strings.
  private static final int ARRAY_INTEGER = 1;
  private static final int ARRAY_DOUBLE = 2;

  /** Higher lengths of a score's text stand for NaN and the infinities. */
  private static final int LONGEST_SCORE = 252;

  private static final int MAX_DATABASE = 255;

  private final DumpInput in;
  private final int version;

  DumpRecords(DumpInput in, int version) {
    this.in = in;
    this.version = version;
  }

  private interface LibraryHandler {
    void accept(byte[] library) throws IOException;
  }

  /** Must read or skip the value. */
  private interface ValueHandler {
    void accept(Key key, int type, long expireAtMillis) throws IOException;
  }

  void read(DumpFile.Receiver receiver) throws IOException {
    read(
        library -> receiver.functions(FunctionPayload.dump(List.of(library))),
        (key, type, expireAtMillis) -> receiver.key(key, readPayload(type), expireAtMillis));
  }

  private void read(LibraryHandler libraries, ValueHandler values) throws IOException {
    int database = 0;
    long expireAtMillis = Entry.NO_EXPIRY;
    for (int kind = in.readByte(); kind != END; kind = in.readByte()) {
      switch (kind) {
        case DATABASE -> database = readDatabase();
        case EXPIRY_MILLIS -> expireAtMillis = in.readLittleEndian(Long.BYTES);
        case EXPIRY_SECONDS -> expireAtMillis = in.readLittleEndian(Integer.BYTES) * 1000;
        case LIBRARY -> libraries.accept(in.readString());
        case PROPERTY -> in.skipStrings(2);
        case DATABASE_SIZES -> in.skipLengths(2);
        case SLOT_SIZES -> in.skipLengths(3);
        case IDLE_TIME -> in.skipLengths(1);
        case FREQUENCY -> in.skip(1);
        case MODULE_DATA -> skipModuleValue();
        case KEY_METADATA -> skipKeyMetadata();
        default -> {
          if (!RdbType.isValue(kind)) { // an unknown record need not begin with a key
            throw new UnsupportedRdbTypeException(kind);
          }
          values.accept(new Key(database, in.readString()), kind, expireAtMillis);
          expireAtMillis = Entry.NO_EXPIRY;
        }
      }
      in.reportProgress();
    }
  }

  /**
   * Checks the structure of the file without building payloads, and counts each database's keys.
   */
  Map<Integer, Long> count() throws IOException {
    Map<Integer, Long> sizes = new TreeMap<>();
    read(
        _ -> {},
        (key, type, _) -> {
          skipValue(type);
          sizes.merge(key.database(), 1L, Long::sum);
        });
    return sizes;
  }

  private int readDatabase() throws IOException {
    long number = in.readLength();
    if (number < 0 || number > MAX_DATABASE) {
      throw new IOException(
          "the dump file has keys in database "
              + number
              + "; the last one of Rondo is "
              + MAX_DATABASE);
    }
    return (int) number;
  }

  /** Valkey uses the same byte for the slots that a node is importing. */
  private void skipKeyMetadata() throws IOException {
    if (version == RdbPayload.VALKEY_9_VERSION) {
      in.skipStrings(1);
      in.repeat(() -> in.skipLengths(2));
    } else {
      in.repeat(() -> {
        in.skip(Integer.BYTES);
        skipModuleFields();
      });
    }
  }

  private byte[] readPayload(int type) throws IOException {
    byte[] value = in.keep(() -> skipValue(type));
    RdbWriter payload = new RdbWriter(1 + value.length + RdbPayload.FOOTER_BYTES);
    payload.writeByte(type);
    payload.writeBytes(value);
    return RdbPayload.withFooter(payload, version);
  }

  private void skipValue(int type) throws IOException {
    switch (RdbType.of(type, version)) {
      case RdbType.STRING,
          RdbType.HASH_ZIPMAP,
          RdbType.LIST_ZIPLIST,
          RdbType.SET_INTSET,
          RdbType.SORTED_SET_ZIPLIST,
          RdbType.HASH_ZIPLIST,
          RdbType.HASH_LISTPACK,
          RdbType.HASH_EXPIRING_LISTPACK_RC,
          RdbType.SORTED_SET_LISTPACK,
          RdbType.SET_LISTPACK ->
          in.skipStrings(1);
      case RdbType.LIST, RdbType.SET, RdbType.LIST_ZIPLISTS -> in.repeat(() -> in.skipStrings(1));
      case RdbType.LIST_LISTPACKS -> skipItems(1, 1, 0);
      case RdbType.HASH -> skipItems(0, 2, 0);
      case RdbType.HASH_OF_VALKEY -> skipItems(0, 2, Long.BYTES);
      case RdbType.HASH_EXPIRING_RC -> skipItems(1, 2, 0);
      case RdbType.HASH_EXPIRING -> {
        in.skip(Long.BYTES);
        skipItems(1, 2, 0);
      }
      case RdbType.HASH_EXPIRING_LISTPACK -> {
        in.skip(Long.BYTES);
        in.skipStrings(1);
      }
      case RdbType.SORTED_SET -> skipItems(0, 1, Double.BYTES);
      case RdbType.SORTED_SET_WITH_TEXTS -> in.repeat(this::skipMemberWithText);
      case RdbType.STREAM_1,
          RdbType.STREAM_2,
          RdbType.STREAM_3,
          RdbType.STREAM_4,
          RdbType.STREAM_5 ->
          skipStream(type);
      case RdbType.MODULE -> skipModuleValue();
      case RdbType.ARRAY -> skipArray();
      default -> throw new UnsupportedRdbTypeException(type);
    }
  }

  /** Skips a count and its items, each of lengths, strings and fixed bytes. */
  private void skipItems(int lengths, int strings, int bytes) throws IOException {
    in.repeat(() -> {
      in.skipLengths(lengths);
      in.skipStrings(strings);
      in.skip(bytes);
    });
  }

  private void skipMemberWithText() throws IOException {
    in.skipStrings(1);
    int length = in.readByte();
    in.skip(length > LONGEST_SCORE ? 0 : length);
  }

  /** See {@link RdbStreamReader}. */
  private void skipStream(int type) throws IOException {
    skipItems(0, 2, 0);
    in.skipLengths(type == RdbType.STREAM_1 ? 3 : 8);
    in.repeat(() -> skipGroup(type));
    if (type >= RdbType.STREAM_4) {
      in.skipLengths(2);
      in.repeat(() -> {
        in.skipStrings(1);
        in.repeat(() -> {
          in.skipStrings(1);
          in.skipLengths(2);
        });
      });
      in.skipLengths(2);
    }
  }

  private void skipGroup(int type) throws IOException {
    in.skipStrings(1);
    in.skipLengths(type == RdbType.STREAM_1 ? 2 : 3);
    in.repeat(() -> {
      in.skip(StreamId.BYTES + Long.BYTES);
      in.skipLengths(1);
    });
    in.repeat(() -> {
      in.skipStrings(1);
      in.skip(type >= RdbType.STREAM_3 ? 2 * Long.BYTES : Long.BYTES);
      skipItems(0, 0, StreamId.BYTES);
    });
    if (type >= RdbType.STREAM_5) {
      skipItems(0, 0, StreamId.BYTES);
    }
  }

  /**
   * The count, an optional position for insertions, and for each element its index, kind and value.
   */
  private void skipArray() throws IOException {
    long count = in.readLength();
    in.skipLengths(in.readLength() == 0 ? 0 : 1);
    for (long i = 0; i < count; i++) {
      in.skipLengths(1);
      long kind = in.readLength();
      if (kind == ARRAY_INTEGER || kind == ARRAY_DOUBLE) {
        in.skip(Long.BYTES);
      } else {
        in.skipStrings(1);
      }
    }
  }

  private void skipModuleValue() throws IOException {
    in.skipLengths(1);
    skipModuleFields();
  }

  private void skipModuleFields() throws IOException {
    for (int kind = in.readByte(); kind != MODULE_END; kind = in.readByte()) {
      switch (kind) {
        case MODULE_SIGNED, MODULE_UNSIGNED -> in.skipLengths(1);
        case MODULE_FLOAT -> in.skip(Float.BYTES);
        case MODULE_DOUBLE -> in.skip(Double.BYTES);
        case MODULE_STRING -> in.skipStrings(1);
        default -> throw BadPayloadException.dataFormat();
      }
    }
  }
}
