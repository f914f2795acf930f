package dev.rondo.server.redis.rdb;

/** The type bytes of RDB values. */
final class RdbType {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;

  /** A sorted set whose scores are texts. */
  static final int SORTED_SET_WITH_TEXTS = 3;

  static final int HASH = 4;

  /** A sorted set whose scores are eight bytes each. */
  static final int SORTED_SET = 5;

  /** A small hash as Redis 2.2 wrote it. */
  static final int HASH_ZIPMAP = 9;

  static final int LIST_ZIPLIST = 10;
  static final int SET_INTSET = 11;
  static final int SORTED_SET_ZIPLIST = 12;
  static final int HASH_ZIPLIST = 13;

  /** A list in several ziplists. */
  static final int LIST_ZIPLISTS = 14;

  static final int HASH_LISTPACK = 16;
  static final int SORTED_SET_LISTPACK = 17;

  /** A list in several listpacks and plain strings. */
  static final int LIST_LISTPACKS = 18;

  /** A stream in listpacks; as Redis 5 writes it. */
  static final int STREAM_1 = 15;

  /** As Redis 7.0 writes it: with additional stream metadata. */
  static final int STREAM_2 = 19;

  static final int SET_LISTPACK = 20;

  /** As Redis 7.2 writes it: consumers have two times. */
  static final int STREAM_3 = 21;

  /** A hash with fields that expire, as Valkey 9 writes it. */
  static final int HASH_OF_VALKEY = 22;

  /** Added to a byte that Redis and Valkey use for different types, for that of Redis. */
  private static final int OF_REDIS = 256;

  /**
   * A hash with fields that expire, as the release candidates of Redis 7.4 wrote it; a small one.
   */
  static final int HASH_EXPIRING_RC = OF_REDIS + 22;

  static final int HASH_EXPIRING_LISTPACK_RC = OF_REDIS + 23;

  /** A hash with fields that expire, as Redis 7.4 writes it; and a small one. */
  static final int HASH_EXPIRING = 24;

  static final int HASH_EXPIRING_LISTPACK = 25;

  /** As Redis 8.6 writes it: followed by producer metadata that only Redis uses. */
  static final int STREAM_4 = 26;

  /** As Redis 8.8 writes it: a group may have pending entries without a consumer. */
  static final int STREAM_5 = 27;

  // Types that Rondo does not store.
  static final int MODULE = 7;
  static final int ARRAY = 28;

  private static final int LAST_BEFORE_GAP = 7;
  private static final int FIRST_AFTER_GAP = 9;

  /** The last one in Redis 8.12. */
  private static final int LAST = 36;

  private RdbType() {}

  /** The type that a byte stands for in an RDB version. */
  static int of(int typeByte, int version) {
    int ofRedis = OF_REDIS + typeByte;
    boolean isShared = ofRedis == HASH_EXPIRING_RC || ofRedis == HASH_EXPIRING_LISTPACK_RC;
    return isShared && version != RdbPayload.VALKEY_9_VERSION ? ofRedis : typeByte;
  }

  /**
   * Whether {@code type} is the type of a value, rather than an opcode of the file or nothing at
   * all.
   */
  static boolean isValue(int type) {
    return (type >= STRING && type <= LAST_BEFORE_GAP) || (type >= FIRST_AFTER_GAP && type <= LAST);
  }
}
