package dev.rondo.server.metadata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import java.nio.ByteBuffer;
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
      case USERS -> Fields.decode(bytes, LegacyFormat::readUsers);
      case FUNCTIONS -> Fields.decode(bytes, LegacyFormat::readFunctions);
      case LOGBOOK -> decodeLogbook(bytes);
    };
  }

  private static Items readUsers(ByteBuffer in) {
    Fields.requireVersion(in.get(), VERSION);
    Map<String, Item> users = new HashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      users.put(
          Fields.text(in, ISO_8859_1),
          Item.of(Fields.stamp(in), Fields.optionalText(in, ISO_8859_1)));
    }
    return Items.EMPTY.merge(Namespace.USERS, users);
  }

  private static Items readFunctions(ByteBuffer in) {
    Fields.requireVersion(in.get(), VERSION);
    Map<String, Item> libraries = new HashMap<>();
    Stamp flushed = Fields.stamp(in);
    if (flushed.isAfter(Stamp.NEVER)) {
      libraries.put(Namespace.FLUSH_KEY, Item.of(flushed, null));
    }
    for (int left = in.getInt(); left > 0; left--) {
      libraries.put(
          Fields.text(in, ISO_8859_1),
          Item.of(Fields.stamp(in), in.get() == 0 ? null : readLibrary(in)));
    }
    return Items.EMPTY.merge(Namespace.FUNCTIONS, libraries);
  }

  /** A library has no length, so its fields are skipped to find its end. */
  private static String readLibrary(ByteBuffer in) {
    ByteBuffer end = in.duplicate();
    Fields.text(end, ISO_8859_1);
    for (int functions = end.getInt(); functions > 0; functions--) {
      Fields.text(end, ISO_8859_1);
      Fields.optionalText(end, ISO_8859_1);
      end.get();
    }
    return Fields.text(in, end.position() - in.position(), ISO_8859_1);
  }

  private static Items decodeLogbook(byte[] bytes) {
    Sections read = JsonReader.read(new String(bytes, UTF_8), Sections.class);
    Fields.requireVersion(read.version(), VERSION);
    Items items = Items.EMPTY;
    for (Namespace section : SECTIONS) {
      items = items.merge(section, read.sections().getOrDefault(Json.name(section), Map.of()));
    }
    return items;
  }
}
