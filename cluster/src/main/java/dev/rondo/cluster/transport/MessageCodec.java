package dev.rondo.cluster.transport;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Converts messages to bytes and back, each with its {@link MessageType}. A message is sent as a
 * head and a tail. The tail has the message's large arrays, which are not copied for that.
 */
public final class MessageCodec {
  /** The version of the encoding, the first byte of every head. */
  public static final int VERSION = 1;

  private static final Declarations<MessageType<Message>> TYPES =
      new Declarations<>(Message.class, MessageType.class, MessageType::number);

  private static final BitSet REQUESTS = TYPES.numbersOf(Message.Request.class);

  private MessageCodec() {}

  /** Encodes a message without copying arrays. */
  public static Frame frame(Message message) {
    MessageType<Message> type = TYPES.of(message);
    return type.writer().apply(message, type);
  }

  /** Whether messages of a type need a reply; their first number is their id. */
  static boolean isRequest(int type) {
    return REQUESTS.get(type);
  }

  /**
   * Decodes a message.
   *
   * @param tail if it is a whole array, that may become part of the message; otherwise it is copied
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  public static Message read(byte[] head, ByteBuffer tail) {
    Fields in = new Fields(head, tail);
    long version = in.number();
    if (version != VERSION) {
      throw new IllegalArgumentException("a message of unknown version " + version);
    }
    Message message = TYPES.get(in.integer()).reader().apply(in);
    if (in.hasMore()) {
      throw new IllegalArgumentException("a message is too long");
    }
    return message;
  }

  /** Decodes the message inside a relay, or inside the reply to one. */
  static Message readRelayed(Fields in, boolean isReply) {
    int type = in.integer();
    if (type == Message.Relay.TYPE.number() || type == Message.RelayReply.TYPE.number()) {
      throw new IllegalArgumentException("a message is relayed twice");
    }
    Message message = TYPES.get(type).reader().apply(in);
    if ((message instanceof Message.Reply) != isReply) {
      throw new IllegalArgumentException("a message is relayed in the wrong direction");
    }
    return message;
  }
}
