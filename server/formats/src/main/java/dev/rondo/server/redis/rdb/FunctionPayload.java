package dev.rondo.server.redis.rdb;

import java.util.ArrayList;
import java.util.List;

/**
 * The payload of FUNCTION DUMP: for each library the byte 245 and its text as a string, then the
 * footer of all payloads. Stateless.
 */
public final class FunctionPayload {
  private static final int LIBRARY = 245;

  /** How libraries were written before Redis 7.0 came out. */
  private static final int OLD_LIBRARY = 246;

  private static final int EXPECTED_BYTES = 1024;

  private FunctionPayload() {}

  /** The payload of the texts of libraries, in the RDB version of Redis 7.0. */
  public static byte[] dump(List<byte[]> libraries) {
    RdbWriter writer = new RdbWriter(EXPECTED_BYTES);
    for (byte[] library : libraries) {
      writer.writeByte(LIBRARY);
      writer.writeString(library);
    }
    return RdbPayload.withFooter(writer, RdbPayload.REDIS_7_0_VERSION);
  }

  /**
   * The texts of the libraries in a payload.
   *
   * @throws BadPayloadException if it is invalid
   */
  public static List<byte[]> restore(byte[] payload) {
    RdbReader reader = RdbPayload.checked(payload);
    List<byte[]> libraries = new ArrayList<>();
    while (reader.remaining() > 0) {
      int type = reader.readByte();
      if (type == OLD_LIBRARY) {
        throw BadPayloadException.oldFunction();
      }
      if (type != LIBRARY) {
        throw BadPayloadException.notAFunction();
      }
      libraries.add(library(reader));
    }
    return libraries;
  }

  private static byte[] library(RdbReader reader) {
    try {
      return reader.readString();
    } catch (BadPayloadException _) {
      throw BadPayloadException.brokenLibrary();
    }
  }
}
