package dev.rondo.server.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes {@link Items} for the disk and for other nodes: {@code server/METADATA.md}. Pure. */
public final class MetadataCodec {
  private static final int VERSION = 1;
  private static final List<Namespace> NAMESPACES = List.of(Namespace.values());

  private MetadataCodec() {}

  public static byte[] encode(Items items) {
    List<Namespace> used = NAMESPACES.stream().filter(each -> !items.in(each).isEmpty()).toList();
    return Fields.encode(
        out -> {
          out.writeByte(VERSION);
          out.writeByte(used.size());
          for (Namespace namespace : used) {
            out.writeByte(NAMESPACES.indexOf(namespace));
            out.writeInt(items.in(namespace).size());
            for (Map.Entry<String, Item> each : items.in(namespace).entrySet()) {
              Fields.writeText(out, each.getKey(), UTF_8);
              Fields.writeStamp(out, each.getValue().stamp());
              Fields.writeText(out, each.getValue().text(), UTF_8);
              Fields.writeText(out, each.getValue().user(), UTF_8);
            }
          }
        });
  }

  /** Throws an {@link IllegalArgumentException} if the bytes are malformed. */
  public static Items decode(byte[] bytes) {
    return Fields.decode(bytes, MetadataCodec::read);
  }

  private static Items read(ByteBuffer in) {
    Fields.requireVersion(in.get(), VERSION);
    Items all = Items.EMPTY;
    for (int namespaces = Byte.toUnsignedInt(in.get()); namespaces > 0; namespaces--) {
      int code = Byte.toUnsignedInt(in.get());
      if (code >= NAMESPACES.size()) {
        throw new IllegalArgumentException("unknown namespace " + code);
      }
      Map<String, Item> items = new HashMap<>();
      for (int left = in.getInt(); left > 0; left--) {
        items.put(
            Fields.text(in, UTF_8),
            new Item(
                in.getLong(),
                in.getLong(),
                Fields.optionalText(in, UTF_8),
                Fields.optionalText(in, UTF_8)));
      }
      all = all.merge(NAMESPACES.get(code), items);
    }
    return all;
  }
}
