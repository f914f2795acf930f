package dev.rondo.server.edge.acl;

import dev.rondo.server.edge.acl.UserCatalog.Change;
import dev.rondo.server.support.catalog.Stamp;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Turns a {@link UserCatalog} into bytes and back: {@code server/USERS.md}. Pure. */
final class UserCatalogCodec {
  private static final int VERSION = 1;
  private static final int DELETED = -1;

  private UserCatalogCodec() {}

  /** Encodes a catalog; equal catalogs give equal bytes. */
  static byte[] encode(UserCatalog catalog) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    try {
      out.writeByte(VERSION);
      out.writeInt(catalog.all().size());
      for (Map.Entry<String, Change> each : catalog.all().entrySet()) {
        text(each.getKey(), out);
        out.writeLong(each.getValue().stamp().time());
        out.writeLong(each.getValue().stamp().node());
        String rules = each.getValue().rules();
        if (rules == null) {
          out.writeInt(DELETED);
        } else {
          text(rules, out);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
    return bytes.toByteArray();
  }

  private static void text(String text, DataOutputStream out) throws IOException {
    out.writeInt(text.length());
    out.write(Text.bytes(text));
  }

  /**
   * Reads a catalog.
   *
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  static UserCatalog decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      int version = in.get();
      if (version != VERSION) {
        throw new IllegalArgumentException("a catalog of users of version " + version);
      }
      int size = in.getInt();
      Map<String, Change> all = new TreeMap<>();
      for (int i = 0; i < size; i++) {
        String name = text(in, in.getInt());
        Stamp stamp = new Stamp(in.getLong(), in.getLong());
        int length = in.getInt();
        all.put(name, new Change(stamp, length == DELETED ? null : text(in, length)));
      }
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("trailing bytes after a catalog of users");
      }
      return UserCatalog.of(all);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a truncated catalog of users", e);
    }
  }

  private static String text(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("%d bytes are missing".formatted(length));
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return Text.of(bytes);
  }
}
