package dev.rondo.server.command.scripting.functions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.metadata.Fields;
import dev.rondo.server.redis.lua.LuaState;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Encodes a library as a text with one character per byte: {@code server/METADATA.md}. Pure. */
final class LibraryCodec {

  /** A flag's index is its bit number, so new flags must be appended. */
  private static final List<Script.Flag> FLAGS =
      List.of(
          Script.Flag.NO_WRITES,
          Script.Flag.ALLOW_OOM,
          Script.Flag.ALLOW_STALE,
          Script.Flag.NO_CLUSTER,
          Script.Flag.ALLOW_CROSS_SLOT_KEYS);

  private LibraryCodec() {}

  static String encode(Library library) {
    return new String(Fields.encode(out -> write(library, out)), ISO_8859_1);
  }

  private static void write(Library library, DataOutputStream out) throws IOException {
    out.writeInt(library.body().length);
    out.write(library.body());
    out.writeInt(library.functions().size());
    for (Library.Function function : library.functions()) {
      Fields.writeText(out, function.name(), ISO_8859_1);
      Fields.writeText(out, function.description(), ISO_8859_1);
      out.writeByte(bits(function.flags()));
    }
  }

  private static int bits(Set<Script.Flag> flags) {
    return flags.stream().mapToInt(flag -> 1 << FLAGS.indexOf(flag)).sum();
  }

  /** Throws an {@link IllegalArgumentException} if the text is malformed. */
  static Library decode(String name, String text) {
    return Fields.decode(text.getBytes(ISO_8859_1), in -> read(name, in));
  }

  private static Library read(String name, ByteBuffer in) {
    byte[] body = Fields.text(in, ISO_8859_1).getBytes(ISO_8859_1);
    List<Library.Function> functions = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      functions.add(
          new Library.Function(
              Fields.text(in, ISO_8859_1), Fields.optionalText(in, ISO_8859_1), flags(in.get())));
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
