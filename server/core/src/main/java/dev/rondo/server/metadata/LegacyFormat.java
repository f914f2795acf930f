package dev.rondo.server.metadata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The three formats in which release 0.1.0 and earlier ones stored metadata, each named as its
 * file. See {@code server/METADATA.md}. Pure.
 */
public enum LegacyFormat {
  USERS,
  FUNCTIONS,
  LOGBOOK;

  private static final int VERSION = 1;
  private static final Set<Namespace> SECTIONS = EnumSet.range(Namespace.NAMES, Namespace.COMMANDS);

  /** The JSON object of {@link #LOGBOOK}. */
  public record Sections(long version, Map<String, Map<String, Item>> sections) {}

  /** Throws an {@link IllegalArgumentException} if the bytes are malformed. */
  public Items decode(byte[] bytes) {
    return switch (this) {
      case USERS -> decodeUsers(bytes);
      case FUNCTIONS -> decodeFunctions(bytes);
      case LOGBOOK -> decodeLogbook(bytes);
    };
  }

  private static Items decodeUsers(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(VERSION);
    Map<String, Item> users = new HashMap<>();
    for (int left = in.i32(); left > 0; left--) {
      users.put(
          TextField.read(in, ISO_8859_1),
          Item.of(new Stamp(in.i64(), in.i64()), TextField.readOptional(in, ISO_8859_1)));
    }
    in.end();
    return Items.EMPTY.merge(Namespace.USERS, users);
  }

  private static Items decodeFunctions(byte[] bytes) {
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(VERSION);
    Map<String, Item> libraries = new HashMap<>();
    Stamp flushed = new Stamp(in.i64(), in.i64());
    if (flushed.isAfter(Stamp.NEVER)) {
      libraries.put(Namespace.FLUSH_KEY, Item.of(flushed, null));
    }
    for (int left = in.i32(); left > 0; left--) {
      libraries.put(
          TextField.read(in, ISO_8859_1),
          Item.of(new Stamp(in.i64(), in.i64()), in.u8() == 0 ? null : readLibrary(in, bytes)));
    }
    in.end();
    return Items.EMPTY.merge(Namespace.FUNCTIONS, libraries);
  }

  /** A library has no length, so its fields are skipped to find its end. */
  private static String readLibrary(FieldReader in, byte[] bytes) {
    int before = in.remaining();
    TextField.read(in, ISO_8859_1);
    for (int functions = in.i32(); functions > 0; functions--) {
      TextField.read(in, ISO_8859_1);
      TextField.readOptional(in, ISO_8859_1);
      in.u8();
    }
    return new String(bytes, bytes.length - before, before - in.remaining(), ISO_8859_1);
  }

  private static Items decodeLogbook(byte[] bytes) {
    Sections read = JsonReader.read(new String(bytes, UTF_8), Sections.class);
    if (read.version() != VERSION) {
      throw new IllegalArgumentException("unknown version " + read.version());
    }
    Items items = Items.EMPTY;
    for (Namespace section : SECTIONS) {
      items = items.merge(section, read.sections().getOrDefault(Json.name(section), Map.of()));
    }
    return items;
  }
}
