package dev.rondo.cluster.simulation;

import dev.rondo.cluster.network.transport.Frame;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.MessageCodec;
import java.nio.ByteBuffer;

/** Frames as their receiver gets them. */
public final class Frames {
  private Frames() {}

  /** A copy of a frame's tail, in one piece. */
  public static byte[] tailOf(Frame frame) {
    ByteBuffer tail = ByteBuffer.allocate(Math.toIntExact(frame.tailBytes()));
    frame.tail().forEach(tail::put);
    return tail.array();
  }

  /** What arrives when a message is sent as bytes. */
  public static Message passed(Message message) {
    Frame frame = MessageCodec.frame(message);
    return MessageCodec.read(frame.head(), ByteBuffer.wrap(tailOf(frame)));
  }
}
