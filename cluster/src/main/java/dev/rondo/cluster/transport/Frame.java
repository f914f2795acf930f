package dev.rondo.cluster.transport;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A message ready to be sent: a small head, and a tail of the message's own byte arrays. The head
 * is a version byte, a type byte, some numbers as {@link Varint}s, and for some types a key. {@link
 * MessageCodec} creates it.
 */
public final class Frame {
  private final int type;
  private final long[] numbers;
  private final @Nullable Key key;
  private final List<byte[]> tail;
  private final int headBytes;
  private final long tailBytes;

  Frame(int type, long[] numbers, @Nullable Key key, List<byte[]> tail) {
    this.type = type;
    this.numbers = numbers;
    this.key = key;
    this.tail = tail;
    this.tailBytes = lengthOf(tail);
    this.headBytes = 2 + sizeOf(numbers) + (key == null ? 0 : 1 + key.bytes().length);
  }

  private static int sizeOf(long[] numbers) {
    int bytes = 0;
    for (long number : numbers) {
      bytes += Varint.sizeOf(number);
    }
    return bytes;
  }

  /** A frame of another type that carries this one behind its own numbers. */
  Frame within(MessageType<?> outer, long... outerNumbers) {
    long[] all = Arrays.copyOf(outerNumbers, outerNumbers.length + 1 + numbers.length);
    all[outerNumbers.length] = type; // below 128, so its varint is the same byte
    System.arraycopy(numbers, 0, all, outerNumbers.length + 1, numbers.length);
    return new Frame(outer.number(), all, key, tail);
  }

  /** The id of this request, which its reply repeats; empty for other messages. */
  public OptionalLong requestId() {
    return MessageCodec.isRequest(type) ? OptionalLong.of(numbers[0]) : OptionalLong.empty();
  }

  /** How many bytes the {@link #head} has. */
  public int headBytes() {
    return headBytes;
  }

  /** The head: version(1) type(1) varint... [database(1) key]. */
  public byte[] head() {
    ByteCursor into = ByteCursor.allocate(headBytes());
    into.put((byte) MessageCodec.VERSION).put((byte) type);
    for (long number : numbers) {
      Varint.write(number, into);
    }
    if (key != null) {
      into.put((byte) key.database()).put(key.bytes());
    }
    return into.array();
  }

  /** The arrays of the tail, which are sent one after another; must not be changed. */
  public List<byte[]> tail() {
    return tail;
  }

  /** How many bytes the {@link #tail} has. */
  public long tailBytes() {
    return tailBytes;
  }

  private static long lengthOf(List<byte[]> tail) {
    long bytes = 0;
    for (int i = 0; i < tail.size(); i++) {
      bytes += tail.get(i).length;
    }
    return bytes;
  }
}
