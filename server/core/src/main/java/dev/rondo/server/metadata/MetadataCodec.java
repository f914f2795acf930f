package dev.rondo.server.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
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
    FieldWriter out = new FieldWriter().u8(VERSION).u8(used.size());
    for (Namespace namespace : used) {
      out.u8(NAMESPACES.indexOf(namespace));
      out.i32(items.in(namespace).size());
      for (Map.Entry<String, Item> each : items.in(namespace).entrySet()) {
        TextField.write(out, each.getKey(), UTF_8);
        out.i64(each.getValue().time()).i64(each.getValue().node());
        TextField.write(out, each.getValue().text(), UTF_8);
        TextField.write(out, each.getValue().user(), UTF_8);
      }
    }
    return out.done();
  }

  /** Throws an {@link IllegalArgumentException} if the bytes are malformed. */
  public static Items decode(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(VERSION);
    Items all = Items.EMPTY;
    for (int namespaces = in.u8(); namespaces > 0; namespaces--) {
      Namespace namespace = in.oneOf(NAMESPACES);
      Map<String, Item> items = new HashMap<>();
      for (int left = in.i32(); left > 0; left--) {
        items.put(
            TextField.read(in, UTF_8),
            new Item(
                in.i64(),
                in.i64(),
                TextField.readOptional(in, UTF_8),
                TextField.readOptional(in, UTF_8)));
      }
      all = all.merge(namespace, items);
    }
    in.end();
    return all;
  }
}
