package dev.rondo.server.support.metadata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.support.json.Json;
import dev.rondo.server.support.json.JsonReader;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The three formats in which the previous release stores and sends metadata, each named as its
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

  /** Returns the namespaces that this format has. */
  public Items partOf(Items items) {
    return switch (this) {
      case USERS -> items.only(Namespace.USERS::equals);
      case FUNCTIONS -> items.only(Namespace.FUNCTIONS::equals);
      case LOGBOOK -> items.only(SECTIONS::contains);
    };
  }

  public byte[] encode(Items items) {
    return switch (this) {
      case USERS -> Fields.encode(out -> writeUsers(items, out));
      case FUNCTIONS -> Fields.encode(out -> writeFunctions(items, out));
      case LOGBOOK -> encodeLogbook(items);
    };
  }

  /** Throws an {@link IllegalArgumentException} if the bytes are malformed. */
  public Items decode(byte[] bytes) {
    return switch (this) {
      case USERS -> Fields.decode(bytes, LegacyFormat::readUsers);
      case FUNCTIONS -> Fields.decode(bytes, LegacyFormat::readFunctions);
      case LOGBOOK -> decodeLogbook(bytes);
    };
  }

  /** The hash by which the previous release compares encoded metadata. */
  public String digest(byte[] encoded) {
    if (this == LOGBOOK) {
      return UUID.nameUUIDFromBytes(encoded).toString();
    }
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance(this == USERS ? "SHA-256" : "SHA-1").digest(encoded));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-1 and SHA-256", e);
    }
  }

  private static void writeUsers(Items items, DataOutputStream out) throws IOException {
    Map<String, Item> users = new TreeMap<>(items.in(Namespace.USERS));
    // with initial values, the previous release would ignore its files permanently
    users.values().removeIf(user -> user.time() < 0);
    out.writeByte(VERSION);
    out.writeInt(users.size());
    for (Map.Entry<String, Item> each : users.entrySet()) {
      Fields.writeText(out, each.getKey(), ISO_8859_1);
      Fields.writeStamp(out, each.getValue().stamp());
      Fields.writeText(out, each.getValue().text(), ISO_8859_1);
    }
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

  private static void writeFunctions(Items items, DataOutputStream out) throws IOException {
    Map<String, Item> libraries = new TreeMap<>(items.in(Namespace.FUNCTIONS));
    Item flush = libraries.remove(Namespace.FLUSH_KEY);
    out.writeByte(VERSION);
    Fields.writeStamp(out, flush == null ? Stamp.NEVER : flush.stamp());
    out.writeInt(libraries.size());
    for (Map.Entry<String, Item> each : libraries.entrySet()) {
      Fields.writeText(out, each.getKey(), ISO_8859_1);
      Fields.writeStamp(out, each.getValue().stamp());
      String library = each.getValue().text();
      out.writeBoolean(library != null);
      if (library != null) {
        out.write(library.getBytes(ISO_8859_1));
      }
    }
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

  private static byte[] encodeLogbook(Items items) {
    Map<String, Map<String, Item>> sections = new TreeMap<>();
    SECTIONS.forEach(section -> sections.put(Json.name(section), items.in(section)));
    sections.values().removeIf(Map::isEmpty);
    return Json.of(new Sections(VERSION, sections)).getBytes(UTF_8);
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
