package dev.rondo.server.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HashMap;
import java.util.Map;

/** The auxiliary fields at the start of a dump, such as {@code redis-ver}. Pure. */
public final class DumpProperties {
  /** The length of a dump's start that holds all fields that Redis writes. */
  public static final int HEAD_BYTES = 1024;

  private DumpProperties() {}

  /** The fields that are complete in the first bytes of a dump; none for other bytes. */
  public static Map<String, String> of(byte[] head) {
    Map<String, String> properties = new HashMap<>();
    RdbReader reader =
        new RdbReader(head, Math.min(head.length, DumpFile.HEADER_BYTES), head.length);
    try {
      while (reader.readByte() == DumpRecords.PROPERTY) {
        properties.put(
            new String(reader.readString(), ISO_8859_1),
            new String(reader.readString(), ISO_8859_1));
      }
      return properties;
    } catch (BadPayloadException endOfHead) {
      return properties;
    }
  }
}
