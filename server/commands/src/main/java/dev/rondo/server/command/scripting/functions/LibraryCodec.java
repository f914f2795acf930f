package dev.rondo.server.command.scripting.functions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.metadata.TextField;
import dev.rondo.server.redis.lua.LuaState;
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
    FieldWriter out = new FieldWriter().i32(library.body().length).raw(library.body());
    out.i32(library.functions().size());
    for (Library.Function function : library.functions()) {
      TextField.write(out, function.name(), ISO_8859_1);
      TextField.write(out, function.description(), ISO_8859_1);
      out.u8(bits(function.flags()));
    }
    return new String(out.done(), ISO_8859_1);
  }

  private static int bits(Set<Script.Flag> flags) {
    return flags.stream().mapToInt(flag -> 1 << FLAGS.indexOf(flag)).sum();
  }

  /** Throws an {@link IllegalArgumentException} if the text is malformed. */
  static Library decode(String name, String text) {
    FieldReader in = new FieldReader(text.getBytes(ISO_8859_1));
    byte[] body = in.raw(in.i32());
    List<Library.Function> functions = new ArrayList<>();
    for (int left = in.i32(); left > 0; left--) {
      functions.add(
          new Library.Function(
              TextField.read(in, ISO_8859_1),
              TextField.readOptional(in, ISO_8859_1),
              flags(in.u8())));
    }
    in.end();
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
