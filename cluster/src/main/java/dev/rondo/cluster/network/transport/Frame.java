package dev.rondo.cluster.network.transport;

import dev.rondo.storage.bytes.Varint;
import java.util.List;
import java.util.OptionalLong;

/**
 * A message ready to be sent: a small head, and a tail of the message's own byte arrays. The head
 * is a version byte, a type byte, some numbers as {@link Varint}s, and for some types a key. {@link
 * MessageCodec} creates it.
 */
public final class Frame {
  private final byte[] head;
  private final List<byte[]> tail;
  private final long tailBytes;
  private final boolean isRequest;
  private final long id;

  Frame(Message message, FieldWriter fields) {
    this.head = fields.done();
    this.tail = fields.tail();
    this.tailBytes = lengthOf(tail);
    this.isRequest = message instanceof Message.Request;
    this.id = isRequest ? ((Message.Request) message).id() : 0;
  }

  /** The id of this request, which its reply repeats; empty for other messages. */
  public OptionalLong requestId() {
    return isRequest ? OptionalLong.of(id) : OptionalLong.empty();
  }

  /** How many bytes the {@link #head} has. */
  public int headBytes() {
    return head.length;
  }

  /** The head: version(1) type(1) varint... [database(1) key]. Must not be changed. */
  public byte[] head() {
    return head;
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
