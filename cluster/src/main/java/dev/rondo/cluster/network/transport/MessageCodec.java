package dev.rondo.cluster.network.transport;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Converts messages to bytes and back, each with its {@link Kind}. A message is sent as a head and
 * a tail. The tail has the message's large arrays, which are not copied for that.
 */
public final class MessageCodec {
  /** The version of the encoding, the first byte of every head. */
  public static final int VERSION = 1;

  private static final Declarations<Message, MessageReader> KINDS =
      new Declarations<>(Message.class);

  private MessageCodec() {}

  /** Encodes a message without copying arrays. */
  public static Frame frame(Message message) {
    return new Frame(message, write(message, new FieldWriter().u8(VERSION)));
  }

  /** Writes the number and the fields of a message, which may be inside another one. */
  static FieldWriter write(Message message, FieldWriter out) {
    return message instanceof WriteMessages.Write write
        ? write.kind().write(write, out)
        : KINDS.of(message).write(message, out);
  }

  /**
   * Decodes a message.
   *
   * @param tail if it is a whole array, that may become part of the message; otherwise it is copied
   * @throws IllegalArgumentException if the bytes cannot be decoded
   */
  public static Message read(byte[] head, ByteBuffer tail) {
    try {
      return read(new MessageReader(head, tail));
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException("a message cannot be decoded: " + e.getMessage(), e);
    }
  }

  private static Message read(MessageReader in) {
    long version = in.varint();
    if (version != VERSION) {
      throw new IllegalArgumentException("a message of unknown version " + version);
    }
    Message message = KINDS.get(in.integer()).reader().apply(in);
    if (in.hasMore()) {
      throw new IllegalArgumentException("a message is too long");
    }
    return message;
  }

  /** Decodes the message inside a relay, or inside the reply to one. */
  static Message readRelayed(MessageReader in, boolean isReply) {
    int type = in.integer();
    if (type == RelayMessages.Relay.KIND.number()
        || type == RelayMessages.RelayReply.KIND.number()) {
      throw new IllegalArgumentException("a message is relayed twice");
    }
    Message message = KINDS.get(type).reader().apply(in);
    if ((message instanceof Message.Reply) != isReply) {
      throw new IllegalArgumentException("a message is relayed in the wrong direction");
    }
    return message;
  }

  static void writeEnveloped(RegionMessages.Envelope envelope, FieldWriter out) {
    write(envelope.request(), out.varint(envelope.id()));
  }

  /** Decodes an id, and the request with that id inside another request. */
  static Message.Request readEnveloped(
      MessageReader in, List<Kind<? extends Message.Request, MessageReader>> allowed) {
    long id = in.varint();
    int number = in.integer();
    Message.Request request =
        allowed.stream()
            .filter(kind -> kind.number() == number)
            .findAny()
            .orElseThrow(() ->
                new IllegalArgumentException("request " + number + " cannot be inside this one"))
            .reader()
            .apply(in);
    if (request.id() != id) {
      throw new IllegalArgumentException("a request with two ids");
    }
    return request;
  }
}
