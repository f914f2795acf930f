package dev.rondo.server.edge.net;

import dev.rondo.resp.ReplyBuffer;
import dev.rondo.server.session.Session;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;

/**
 * Sends the committed replies of one connection in pieces, as fast as the socket accepts them. Used
 * only on the connection's event loop; the counters may be read on any thread.
 */
final class ReplySender {
  private final NetworkContext context;
  private final Channel channel;
  private final Session session;
  private final Runnable whenSocketIsFree;

  /** Committed replies that the channel has not accepted. */
  private final ReplyBuffer unsent;

  private int chunksAtGate;
  private long bytesAtGate;
  private long directBytesAtGate;

  /** Whether {@link #whenSocketIsFree} will be called when the channel has sent what it took. */
  private boolean awaitsSocket;

  /**
   * @param whenSocketIsFree is run when a client that reads slowly has taken more
   */
  ReplySender(NetworkContext context, Channel channel, Session session, Runnable whenSocketIsFree) {
    this.context = context;
    this.channel = channel;
    this.session = session;
    this.whenSocketIsFree = whenSocketIsFree;
    this.unsent = session.connection().newReplyBuffer();
  }

  /** Counts replies that wait for a commit. */
  ReplyQueue.Chunk waitAtGate(ReplyQueue.Chunk chunk) {
    chunksAtGate++;
    bytesAtGate += chunk.buffer().readableBytes();
    directBytesAtGate += chunk.buffer().directBytes();
    return chunk;
  }

  /** Takes replies whose commit is done, and stops counting them as waiting for it. */
  void passGate(ReplyQueue.Chunk chunk) {
    chunksAtGate--;
    bytesAtGate -= chunk.buffer().readableBytes();
    directBytesAtGate -= chunk.buffer().directBytes();
    try {
      if (channel.isActive()) {
        unsent.appendAll(chunk.buffer());
      }
    } finally {
      chunk.release();
    }
  }

  /** Takes replies that may leave at once. */
  void take(ReplyBuffer replies) {
    if (unsent.isEmpty()) {
      drain(replies);
    }
    if (!replies.isEmpty()) {
      unsent.appendAll(replies);
    }
  }

  /**
   * Writes as much as the socket accepts. If anything is left, here or in the channel, {@link
   * #whenSocketIsFree} will run: the socket may have taken all that it was offered. A closed
   * channel takes everything.
   */
  void flush() {
    if (!channel.isActive()) {
      for (ByteBuf piece = unsent.poll(); piece != null; piece = unsent.poll()) {
        piece.release();
      }
      return;
    }
    drain(unsent);
    channel.flush();
    if (hasUnsent() || bytesInChannel() > 0) {
      awaitSocket();
    }
  }

  /**
   * Writes pieces to the channel while it accepts them, so that large values are never copied there
   * as a whole.
   */
  private void drain(ReplyBuffer buffer) {
    long sent = 0;
    boolean scarce = context.memory().isScarce();
    while (channel.isWritable() && !(scarce && bytesInChannel() >= FlowControl.SMALL_BYTES)) {
      ByteBuf piece = buffer.poll();
      if (piece == null) {
        break;
      }
      sent += piece.readableBytes();
      ChannelFuture _ = channel.write(piece, channel.voidPromise());
    }
    session.activity().countOutput(sent);
    context.traffic().sent(session.connection().eventLoop(), sent);
  }

  /** Requests a call when the socket has accepted the channel's bytes. */
  private void awaitSocket() {
    if (awaitsSocket || !channel.isActive()) {
      return;
    }
    awaitsSocket = true;
    channel
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(
            // in a later task, because the channel still counts the bytes that it has just sent
            _ ->
                session
                    .connection()
                    .executeLater(() -> {
                      awaitsSocket = false;
                      whenSocketIsFree.run();
                    }));
  }

  boolean waitsAtGate() {
    return chunksAtGate > 0;
  }

  boolean isEmpty() {
    return chunksAtGate == 0 && unsent.isEmpty();
  }

  boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  long bytesInChannel() {
    ChannelOutboundBuffer inChannel = channel.unsafe().outboundBuffer();
    return inChannel == null ? 0 : inChannel.totalPendingWriteBytes();
  }

  /** The bytes that the channel has not taken. */
  long unsentBytes() {
    return unsent.readableBytes() + bytesAtGate;
  }

  /** The most heap memory that the unsent replies take. */
  long heapBytes() {
    return unsent.arrayBytes() + bytesAtGate;
  }

  /** The memory that the unsent replies take outside the heap, including those in the channel. */
  long directBytes() {
    return unsent.directBytes() + directBytesAtGate + bytesInChannel();
  }

  void release() {
    unsent.release();
  }
}
