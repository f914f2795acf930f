package dev.rondo.server.redis.rdb;

import dev.rondo.server.redis.rdb.RdbWriter.Piece;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue.Field;
import dev.rondo.server.redis.rdb.RestoredValue.ListValue;
import dev.rondo.server.redis.rdb.RestoredValue.SetValue;
import dev.rondo.server.redis.rdb.RestoredValue.SortedSetValue;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collections in the RDB format. Reads all encodings of Redis 2.2 to 8.4 and of Valkey, and writes
 * the plain ones, which every Redis since 4.0 reads: a count and the strings. A hash has fields and
 * values in turn, a sorted set has a score after each member.
 *
 * <p>Hashes with fields that expire have types of their own. Times are in milliseconds:
 *
 * <pre>
 * Redis 7.4             first(8) fields, and for each: expiry name value     first: when the first one expires;
 *                                                                            expiry: 0 for never, or 1 + time - first
 * Redis 7.4, few fields first(8) listpack(name value time ...)               time: 0 for never
 * its release candidates: both without first, which counts as 1
 * Valkey 9              fields, and for each: name value time(8)             time: -1 for never
 * </pre>
 */
final class RdbCollections {
  /** Special lengths that encode NaN and the infinities when scores are stored as text. */
  private static final int NAN = 253;

  private static final int INFINITY = 254;
  private static final int NEGATIVE_INFINITY = 255;

  /** The container types of a list: a single element, or a listpack. */
  private static final int PLAIN = 1;

  private static final int PACKED = 2;

  /** The approximate memory overhead per element while it is read. */
  private static final int ELEMENT_BYTES = 256;

  /**
   * A few payload bytes can expand to a whole element, so the element count is limited by the heap
   * size. DUMP also had to build the payload in memory.
   */
  private static final long MAX_ELEMENTS =
      Math.max(2_000_000, Runtime.getRuntime().maxMemory() / ELEMENT_BYTES);

  /** Elements or containers per part; a container has up to a few thousand elements. */
  private static final int PART_ITEMS = 8;

  private RdbCollections() {}

  /**
   * Reads a collection.
   *
   * @throws BadPayloadException for invalid bytes, an empty collection, and an element that occurs
   *     twice where it must not
   * @throws UnsupportedRdbTypeException for a type that is not a collection, or unknown
   */
  static RestoredValue read(int type, RdbReader from) {
    LongFunction<RestoredValue> next = counted(type, from);
    return next == null ? packed(type, from) : next.apply(count(from));
  }

  /**
   * As {@link #read}, but yields small collections of the same type. Duplicates across parts are
   * not detected.
   */
  static void readInParts(int type, RdbReader from, Consumer<RestoredValue> parts) {
    LongFunction<RestoredValue> next = counted(type, from);
    if (next == null) {
      parts.accept(packed(type, from));
      return;
    }
    for (long left = count(from); left > 0; left -= PART_ITEMS) {
      parts.accept(next.apply(Math.min(left, PART_ITEMS)));
    }
  }

  /**
   * For a type with a count of elements or containers: reads any header before the count, and
   * returns a function that reads a given number of them. Null for other types.
   */
  private static @Nullable LongFunction<RestoredValue> counted(int type, RdbReader from) {
    return switch (type) {
      case RdbType.LIST -> count -> new ListValue(some(strings(from, count)));
      case RdbType.LIST_ZIPLISTS -> count -> new ListValue(some(listOfZiplists(from, count)));
      case RdbType.LIST_LISTPACKS -> count -> new ListValue(some(listOfContainers(from, count)));
      case RdbType.SET -> count -> new SetValue(different(strings(from, count)));
      case RdbType.HASH -> count -> hash(strings(from, 2 * count));
      case RdbType.HASH_EXPIRING -> {
        long first = from.readLittleEndian(Long.BYTES);
        yield count -> hashWithExpiries(from, count, first);
      }
      case RdbType.HASH_EXPIRING_RC -> count -> hashWithExpiries(from, count, 1);
      case RdbType.HASH_OF_VALKEY -> count -> hashOfValkey(from, count);
      case RdbType.SORTED_SET, RdbType.SORTED_SET_WITH_TEXTS ->
          count -> sortedSet(from, count, type == RdbType.SORTED_SET);
      default -> null;
    };
  }

  /** Reads a collection that is packed into one string. */
  private static RestoredValue packed(int type, RdbReader from) {
    return switch (type) {
      case RdbType.LIST_ZIPLIST -> new ListValue(some(PackedReader.ziplist(from.readString())));
      case RdbType.SET_INTSET -> new SetValue(different(PackedReader.intset(from.readString())));
      case RdbType.SET_LISTPACK ->
          new SetValue(different(PackedReader.listpack(from.readString())));
      case RdbType.HASH_ZIPMAP -> hash(PackedReader.zipmap(from.readString()));
      case RdbType.HASH_EXPIRING_LISTPACK -> {
        from.readLittleEndian(Long.BYTES);
        yield hashWithExpiriesInListpack(from);
      }
      case RdbType.HASH_EXPIRING_LISTPACK_RC -> hashWithExpiriesInListpack(from);
      case RdbType.HASH_ZIPLIST -> hash(PackedReader.ziplist(from.readString()));
      case RdbType.HASH_LISTPACK -> hash(PackedReader.listpack(from.readString()));
      case RdbType.SORTED_SET_ZIPLIST -> sortedSet(PackedReader.ziplist(from.readString()));
      case RdbType.SORTED_SET_LISTPACK -> sortedSet(PackedReader.listpack(from.readString()));
      default -> throw new UnsupportedRdbTypeException(type);
    };
  }

  /** The type byte and the list. */
  static Stream<Piece> pieces(ListValue list) {
    return pieces(into -> into.writeByte(RdbType.LIST), list.elements(), RdbWriter::writeString);
  }

  /** The type byte and the set. */
  static Stream<Piece> pieces(SetValue set) {
    return pieces(into -> into.writeByte(RdbType.SET), set.members(), RdbWriter::writeString);
  }

  /** The type byte and the hash, without the expiries of its fields. */
  static Stream<Piece> pieces(HashValue hash) {
    return pieces(into -> into.writeByte(RdbType.HASH), hash.fields(), RdbCollections::writeField);
  }

  /** The type byte and the sorted set. */
  static Stream<Piece> pieces(SortedSetValue sortedSet) {
    return pieces(
        into -> into.writeByte(RdbType.SORTED_SET),
        sortedSet.members(),
        (into, member) -> {
          into.writeString(member.getKey());
          into.writeLittleEndian(Double.doubleToLongBits(member.getValue()), Double.BYTES);
        });
  }

  private static <T> Stream<Piece> pieces(
      Piece header, List<T> elements, BiConsumer<RdbWriter, T> write) {
    return Stream.concat(
        Stream.<Piece>of(header, into -> into.writeLength(elements.size())),
        elements.stream().<Piece>map(element -> into -> write.accept(into, element)));
  }

  /** The type byte and the hash, some fields of which expire. */
  static Stream<Piece> piecesWithExpiries(HashValue hash) {
    long first = hash.fields().stream().mapToLong(Field::expireAtMillis).min().orElseThrow();
    return pieces(
        into -> {
          into.writeByte(RdbType.HASH_EXPIRING);
          into.writeLittleEndian(first, Long.BYTES);
        },
        hash.fields(),
        (into, field) -> {
          into.writeLength(field.hasExpiry() ? field.expireAtMillis() - first + 1 : 0);
          writeField(into, field);
        });
  }

  /** As {@link #piecesWithExpiries}, for Valkey 9. */
  static Stream<Piece> piecesOfValkey(HashValue hash) {
    return pieces(
        into -> into.writeByte(RdbType.HASH_OF_VALKEY),
        hash.fields(),
        (into, field) -> {
          writeField(into, field);
          into.writeLittleEndian(field.hasExpiry() ? field.expireAtMillis() : -1, Long.BYTES);
        });
  }

  private static void writeField(RdbWriter into, Field field) {
    into.writeString(field.name());
    into.writeString(field.value());
  }

  private static List<byte[]> strings(RdbReader from, long count) {
    requireFew(count);
    List<byte[]> strings = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      strings.add(from.readString());
    }
    return strings;
  }

  /** Reads a count of items, each of which takes at least one byte. */
  private static long count(RdbReader from) {
    long count = from.readLength();
    if (count < 0 || count > from.remaining()) {
      throw BadPayloadException.dataFormat();
    }
    return count;
  }

  static void requireFew(long elements) {
    if (elements > MAX_ELEMENTS) {
      throw BadPayloadException.dataFormat();
    }
  }

  private static List<byte[]> listOfZiplists(RdbReader from, long count) {
    List<byte[]> elements = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      elements.addAll(PackedReader.ziplist(from.readString()));
      requireFew(elements.size());
    }
    return elements;
  }

  private static List<byte[]> listOfContainers(RdbReader from, long count) {
    List<byte[]> elements = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      long container = from.readLength();
      byte[] bytes = from.readString();
      if (container == PLAIN) {
        elements.add(bytes);
      } else if (container == PACKED) {
        elements.addAll(PackedReader.listpack(bytes));
      } else {
        throw BadPayloadException.dataFormat();
      }
      requireFew(elements.size());
    }
    return elements;
  }

  private static HashValue hash(List<byte[]> fieldsAndValues) {
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i + 1 < fieldsAndValues.size(); i += 2) {
      fields.add(new Field(fieldsAndValues.get(i), fieldsAndValues.get(i + 1), Entry.NO_EXPIRY));
    }
    requirePairs(fieldsAndValues);
    return hashOf(fields);
  }

  private static HashValue hashOf(List<Field> fields) {
    different(fields.stream().map(Field::name).toList());
    return new HashValue(fields);
  }

  private static HashValue hashWithExpiries(RdbReader from, long count, long first) {
    requireFew(count);
    List<Field> fields = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      long expiry = from.readLength();
      long expireAtMillis = expiry == 0 ? Entry.NO_EXPIRY : time(first + expiry - 1);
      fields.add(new Field(from.readString(), from.readString(), expireAtMillis));
    }
    return hashOf(fields);
  }

  private static HashValue hashWithExpiriesInListpack(RdbReader from) {
    List<byte[]> parts = PackedReader.listpack(from.readString());
    if (parts.size() % 3 != 0) {
      throw BadPayloadException.dataFormat();
    }
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < parts.size(); i += 3) {
      long expireAtMillis = whole(parts.get(i + 2));
      fields.add(
          new Field(
              parts.get(i),
              parts.get(i + 1),
              expireAtMillis == 0 ? Entry.NO_EXPIRY : time(expireAtMillis)));
    }
    return hashOf(fields);
  }

  private static HashValue hashOfValkey(RdbReader from, long count) {
    requireFew(count);
    List<Field> fields = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      byte[] name = from.readString();
      byte[] value = from.readString();
      long expireAtMillis = from.readLittleEndian(Long.BYTES);
      fields.add(
          new Field(name, value, expireAtMillis == -1 ? Entry.NO_EXPIRY : time(expireAtMillis)));
    }
    return hashOf(fields);
  }

  private static long time(long millis) {
    if (millis < 0) {
      throw BadPayloadException.dataFormat();
    }
    return millis;
  }

  private static long whole(byte[] text) {
    try {
      return Numbers.parseLong(text);
    } catch (InvalidValueException _) {
      throw BadPayloadException.dataFormat();
    }
  }

  private static SortedSetValue sortedSet(RdbReader from, long count, boolean binaryScores) {
    requireFew(count);
    List<Map.Entry<byte[], Double>> members = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      byte[] member = from.readString();
      members.add(Map.entry(member, binaryScores ? from.readDouble() : textScore(from)));
    }
    return sortedSetOf(members);
  }

  private static SortedSetValue sortedSet(List<byte[]> membersAndScores) {
    List<Map.Entry<byte[], Double>> members = new ArrayList<>();
    for (int i = 0; i + 1 < membersAndScores.size(); i += 2) {
      members.add(Map.entry(membersAndScores.get(i), score(membersAndScores.get(i + 1))));
    }
    requirePairs(membersAndScores);
    return sortedSetOf(members);
  }

  private static SortedSetValue sortedSetOf(List<Map.Entry<byte[], Double>> members) {
    different(members.stream().map(Map.Entry::getKey).toList());
    if (members.stream().anyMatch(member -> member.getValue().isNaN())) {
      throw BadPayloadException.dataFormat();
    }
    return new SortedSetValue(members);
  }

  private static double textScore(RdbReader from) {
    int length = from.readByte();
    return switch (length) {
      case NAN -> Double.NaN;
      case INFINITY -> Double.POSITIVE_INFINITY;
      case NEGATIVE_INFINITY -> Double.NEGATIVE_INFINITY;
      default -> score(from.readBytes(length));
    };
  }

  private static double score(byte[] text) {
    try {
      return Numbers.parseDouble(text);
    } catch (InvalidValueException _) {
      throw BadPayloadException.dataFormat();
    }
  }

  private static void requirePairs(List<byte[]> strings) {
    if (strings.size() % 2 != 0) {
      throw BadPayloadException.dataFormat();
    }
  }

  private static List<byte[]> some(List<byte[]> elements) {
    if (elements.isEmpty()) {
      throw BadPayloadException.dataFormat();
    }
    return elements;
  }

  private static List<byte[]> different(List<byte[]> elements) {
    TreeSet<byte[]> seen = new TreeSet<>(Arrays::compareUnsigned);
    if (!seen.addAll(some(elements)) || seen.size() != elements.size()) {
      throw BadPayloadException.dataFormat();
    }
    return elements;
  }
}
