package dev.rondo.server.feature.functions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.feature.functions.Catalog.Held;
import dev.rondo.server.feature.script.Script;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.support.catalog.Stamp;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns a {@link Catalog} into bytes and back: {@code server/FUNCTIONS.md}. Pure. */
final class CatalogCodec {
  private static final int VERSION = 1;
  private static final int DELETED = 0;
  private static final int PRESENT = 1;
  private static final int NO_DESCRIPTION = -1;

  /** A flag's index is its bit number, so new flags must be appended. */
  private static final List<Script.Flag> FLAGS =
      List.of(
          Script.Flag.NO_WRITES,
          Script.Flag.ALLOW_OOM,
          Script.Flag.ALLOW_STALE,
          Script.Flag.NO_CLUSTER,
          Script.Flag.ALLOW_CROSS_SLOT_KEYS);

  private CatalogCodec() {}

  /** The bytes; equal catalogs have equal ones. */
  static byte[] encode(Catalog catalog) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    try {
      out.writeByte(VERSION);
      stamp(catalog.flushed(), out);
      out.writeInt(catalog.all().size());
      for (Map.Entry<String, Held> each : catalog.all().entrySet()) {
        text(each.getKey(), out);
        stamp(each.getValue().stamp(), out);
        library(each.getValue().library(), out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
    return bytes.toByteArray();
  }

  private static void stamp(Stamp stamp, DataOutputStream out) throws IOException {
    out.writeLong(stamp.time());
    out.writeLong(stamp.node());
  }

  private static void text(String text, DataOutputStream out) throws IOException {
    out.writeInt(text.length());
    out.write(text.getBytes(ISO_8859_1));
  }

  private static void library(@Nullable Library library, DataOutputStream out) throws IOException {
    if (library == null) {
      out.writeByte(DELETED);
      return;
    }
    out.writeByte(PRESENT);
    out.writeInt(library.body().length);
    out.write(library.body());
    out.writeInt(library.functions().size());
    for (Library.Function function : library.functions()) {
      text(function.name(), out);
      if (function.description() == null) {
        out.writeInt(NO_DESCRIPTION);
      } else {
        text(function.description(), out);
      }
      out.writeByte(bits(function.flags()));
    }
  }

  private static int bits(Set<Script.Flag> flags) {
    return flags.stream().mapToInt(flag -> 1 << FLAGS.indexOf(flag)).sum();
  }

  /**
   * Reads a catalog.
   *
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  static Catalog decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      int version = in.get();
      if (version != VERSION) {
        throw new IllegalArgumentException("a catalog of version " + version);
      }
      Stamp flushed = stamp(in);
      int size = in.getInt();
      Map<String, Held> all = new HashMap<>();
      for (int i = 0; i < size; i++) {
        String name = text(in, in.getInt());
        Stamp stamp = stamp(in);
        all.put(name, new Held(stamp, library(name, in)));
      }
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("trailing bytes after a catalog");
      }
      return Catalog.of(flushed, all);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a truncated catalog", e);
    }
  }

  private static Stamp stamp(ByteBuffer in) {
    return new Stamp(in.getLong(), in.getLong());
  }

  private static byte[] bytes(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("%d bytes are missing".formatted(length));
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static String text(ByteBuffer in, int length) {
    return new String(bytes(in, length), ISO_8859_1);
  }

  private static @Nullable Library library(String name, ByteBuffer in) {
    if (in.get() == DELETED) {
      return null;
    }
    byte[] body = bytes(in, in.getInt());
    int size = in.getInt();
    List<Library.Function> functions = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      String function = text(in, in.getInt());
      int length = in.getInt();
      String description = length == NO_DESCRIPTION ? null : text(in, length);
      functions.add(new Library.Function(function, description, flags(in.get())));
    }
    return new Library(name, LuaState.sha1(body), body, functions);
  }

  private static Set<Script.Flag> flags(int bits) {
    Set<Script.Flag> flags = EnumSet.noneOf(Script.Flag.class);
    for (int i = 0; i < FLAGS.size(); i++) {
      if ((bits & 1 << i) != 0) {
        flags.add(FLAGS.get(i));
      }
    }
    return flags;
  }
}
