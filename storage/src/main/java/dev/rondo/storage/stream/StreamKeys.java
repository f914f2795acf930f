package dev.rondo.storage.stream;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import java.util.Arrays;

/**
 * The element keys of a stream: see {@code storage/FORMAT.md}, "Streams". The first byte says what
 * the element is; related elements are adjacent, in the order in which it is listed.
 *
 * <pre>
 * c group consumer      a consumer, see {@link StreamConsumer}
 * e id(16)              an entry, see {@link StreamFields}
 * g name                a group, see {@link StreamGroup}
 * o group owner id(16)  that the pending entry is this consumer's; no value
 * p group id(16)        a pending entry, see {@link StreamDelivery}
 * s                     the stream's metadata, see {@link StreamMetadata}
 * </pre>
 *
 * <p>Groups in {@code c}, {@code o} and {@code p}, and the owner in {@code o}, have their length
 * before them, a varint. Pure.
 */
public final class StreamKeys {
  private static final byte CONSUMER = 'c';
  private static final byte ENTRY = 'e';
  private static final byte GROUP = 'g';
  private static final byte OWNED = 'o';
  private static final byte PENDING = 'p';
  private static final byte METADATA = 's';

  private StreamKeys() {}

  /** The element with the stream's metadata. */
  public static byte[] metadata() {
    return new byte[] {METADATA};
  }

  /** An entry. */
  public static byte[] entry(StreamId id) {
    return withId(new byte[] {ENTRY}, id);
  }

  /** The key prefix of all entries. */
  public static byte[] entries() {
    return new byte[] {ENTRY};
  }

  /** A group. */
  public static byte[] group(byte[] name) {
    return ByteCursor.allocate(1 + name.length).put(GROUP).put(name).array();
  }

  /** The key prefix of all groups. */
  public static byte[] groups() {
    return new byte[] {GROUP};
  }

  /** The name in a group's key. */
  public static byte[] groupName(byte[] key) {
    return Arrays.copyOfRange(key, 1, key.length);
  }

  /** A consumer of a group. */
  public static byte[] consumer(byte[] group, byte[] name) {
    return concatenated(consumers(group), name);
  }

  /** The key prefix of all consumers of a group. */
  public static byte[] consumers(byte[] group) {
    return prefix(CONSUMER, group);
  }

  /** The name in a consumer's key. */
  public static byte[] consumerName(byte[] key, byte[] group) {
    return Arrays.copyOfRange(key, 1 + Varint.sizeWithLength(group), key.length);
  }

  /** A pending entry of a group. */
  public static byte[] pending(byte[] group, StreamId id) {
    return withId(pending(group), id);
  }

  /** The key prefix of all pending entries of a group. */
  public static byte[] pending(byte[] group) {
    return prefix(PENDING, group);
  }

  /** The element that assigns a pending entry to a consumer. */
  public static byte[] owned(byte[] group, byte[] consumer, StreamId id) {
    return withId(owned(group, consumer), id);
  }

  /** The key prefix of all pending entries of a consumer. */
  public static byte[] owned(byte[] group, byte[] consumer) {
    byte[] ofGroup = owned(group);
    ByteCursor key =
        ByteCursor.allocate(ofGroup.length + Varint.sizeWithLength(consumer)).put(ofGroup);
    Varint.writeBytes(consumer, key);
    return key.array();
  }

  /** The key prefix of all pending entries of all consumers of a group. */
  public static byte[] owned(byte[] group) {
    return prefix(OWNED, group);
  }

  /** The id at the end of a key. */
  public static StreamId id(byte[] key) {
    if (key.length <= StreamId.BYTES) {
      throw StoreException.corrupt("a stream's element key of " + key.length + " bytes");
    }
    return StreamId.read(ByteCursor.wrap(key, key.length - StreamId.BYTES, StreamId.BYTES));
  }

  /** The lowest key above all that begin with a prefix, whose first byte is not the highest one. */
  public static byte[] endOf(byte[] prefix) {
    int last = prefix.length - 1;
    while (prefix[last] == (byte) 0xff) {
      last--;
    }
    byte[] end = Arrays.copyOf(prefix, last + 1);
    end[last]++;
    return end;
  }

  /** Whether the keys that begin with a byte are those of {@link #pending} entries. */
  public static boolean isPending(byte first) {
    return first == PENDING;
  }

  private static byte[] prefix(byte kind, byte[] group) {
    ByteCursor key = ByteCursor.allocate(1 + Varint.sizeWithLength(group)).put(kind);
    Varint.writeBytes(group, key);
    return key.array();
  }

  private static byte[] withId(byte[] prefix, StreamId id) {
    ByteCursor key = ByteCursor.allocate(prefix.length + StreamId.BYTES).put(prefix);
    id.write(key);
    return key.array();
  }

  private static byte[] concatenated(byte[] prefix, byte[] rest) {
    return ByteCursor.allocate(prefix.length + rest.length).put(prefix).put(rest).array();
  }
}
