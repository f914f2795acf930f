package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.ClockMessages.ClockReply;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.HybridInstant;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the fields of a {@link Message}: adds the tail of a {@link Frame}, and the fields that
 * several messages have.
 */
final class MessageReader extends FieldReader {
  private static final Status[] STATUSES = Status.values();
  private static final ReadKind[] READ_KINDS = ReadKind.values();
  private static final ConnectionClass[] CONNECTION_CLASSES = ConnectionClass.values();

  private final ByteBuffer tail;

  MessageReader(byte[] head, ByteBuffer tail) {
    super(head);
    this.tail = tail;
  }

  int below(long bound) {
    return (int) checked(varint(), bound);
  }

  private static long checked(long number, long bound) {
    if (number < 0 || number >= bound) {
      throw new IllegalArgumentException("a number out of range: " + number);
    }
    return number;
  }

  int integer() {
    return below(1L << 31);
  }

  int slot() {
    return below(Slots.COUNT);
  }

  Status status() {
    return STATUSES[below(STATUSES.length)];
  }

  ReadKind readKind() {
    return READ_KINDS[below(READ_KINDS.length)];
  }

  ConnectionClass connectionClass() {
    return CONNECTION_CLASSES[below(CONNECTION_CLASSES.length)];
  }

  NodeId node() {
    return new NodeId(varint());
  }

  /** Reads a number that is small enough to be incremented without an overflow. */
  long counter() {
    return checked(varint(), 1L << 62);
  }

  long millis() {
    return checked(varint(), ClockReply.MAX_MILLIS + 1);
  }

  long hybridTime() {
    long time = varint();
    checked(HybridInstant.of(time).millisWithLead(), ClockReply.MAX_MILLIS + 1);
    return time;
  }

  /** Reads a key, which takes the rest of the head. */
  Key key() {
    return new Key(u8(), rest());
  }

  /** Reads a count of at least one, and then that number of items. */
  <T> List<T> list(Supplier<T> item) {
    int count = below(remaining());
    if (count == 0) {
      throw new IllegalArgumentException("an empty batch");
    }
    return items(count, item);
  }

  /** Takes the rest of the tail. */
  byte[] tail() {
    return take(tail.remaining());
  }

  /** Reads a length, and takes that number of bytes from the tail. */
  byte[] part() {
    return take(below(tail.remaining() + 1L));
  }

  private byte[] take(int length) {
    if (tail.hasArray() && tail.arrayOffset() == 0 && length == tail.array().length) {
      tail.position(length);
      return tail.array();
    }
    byte[] bytes = new byte[length];
    tail.get(bytes);
    return bytes;
  }

  /** Whether the head has a further field, which is optional. */
  boolean hasNumber() {
    return remaining() > 0;
  }

  /** Whether a part of the head or the tail has not been read. */
  boolean hasMore() {
    return remaining() > 0 || tail.hasRemaining();
  }
}
