package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;

/** The type of a key. The name is the reply of {@code TYPE}, the code is stored in rows. */
public enum DataType {
  STRING(1, "string"),
  LIST(2, "list"),
  SET(3, "set"),
  SORTED_SET(4, "zset"),
  HASH(5, "hash"),
  STREAM(6, "stream");

  private static final DataType[] BY_CODE = values();

  private final int code;
  private final String redisName;

  DataType(int code, String redisName) {
    this.code = code;
    this.redisName = redisName;
  }

  /** The byte for this type in a row; must never change. */
  public int code() {
    return code;
  }

  /** The name the TYPE command answers. */
  public String redisName() {
    return redisName;
  }

  /**
   * The type of a code.
   *
   * @throws StoreException when no type has this code
   */
  public static DataType ofCode(int code) {
    if (code < 1 || code > BY_CODE.length) {
      throw StoreException.corrupt("unknown type code " + code);
    }
    return BY_CODE[code - 1];
  }
}
