package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.LoopAffinity;
import dev.rondo.cluster.network.netty.LoopBalancer;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.session.Charge;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.Session;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's channel, as Netty and the session see it. {@link ConnectionInput} runs the requests,
 * {@link ConnectionOutput} sends the replies, and {@link FlowControl} limits both.
 *
 * <p>A connection that its client closes or resets outlives its channel: the received requests run,
 * and their replies are discarded.
 *
 * <p>Runs on the channel's event loop, except the methods of {@link ClientConnection}. {@link
 * ConnectionMover} may change that loop.
 */
final class Connection extends ChannelInboundHandlerAdapter implements ClientConnection {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private final NetworkContext context;
  private final Channel channel;
  private final LoopAffinity affinity;
  private final Function<EventLoop, ClientLoop> loops;
  private final boolean isDirect;

  /** Cached, because each forwarded command carries it. */
  private final String remoteAddress;

  private final Session session;
  private final RequestMemory requests;

  /** The charge of the state that the client keeps; its monitor guards it. */
  private final Charge state;

  private final FlowControl flow;
  private final ConnectionInput input;
  private final ConnectionOutput output;
  private final ConnectionMover mover;

  /** Changes when the connection moves. */
  private volatile ClientLoop loop;

  /** Whether the node has dropped this client, so that none of its requests starts any more. */
  private volatile boolean isDropped;

  private boolean isReleased;

  Connection(
      NetworkContext context,
      Channel channel,
      LoopBalancer balancer,
      Function<EventLoop, ClientLoop> loops,
      boolean isDirect) {
    this.context = context;
    this.channel = channel;
    this.affinity =
        new LoopAffinity(channel, channel.eventLoop(), balancer, LoopBalancer.Kind.CLIENT);
    this.loops = loops;
    this.loop = loops.apply(channel.eventLoop());
    this.isDirect = isDirect;
    this.remoteAddress = Addresses.remote(channel);
    this.session = context.newSession(this);
    this.requests = new RequestMemory(memory(), context.dispatcher().routes(), session);
    this.state = memory().forState();
    ReceivedBytes received = new ReceivedBytes(channel.alloc(), context.clientMemory());
    ReplyQueue replies = new ReplyQueue(this::newReplyBuffer, session);
    ReplySender sender = new ReplySender(context, channel, session, this::socketIsFree);
    this.flow =
        new FlowControl(
            context, channel, session, received, requests, replies, sender, this::resumeInput);
    this.mover = new ConnectionMover(this, affinity, replies, sender);
    this.output = new ConnectionOutput(this, context, channel, replies, sender, flow);
    this.input = new ConnectionInput(this, context, channel, received, replies, flow, output);
    context.sessions().add(session); // last, because other threads then use this connection
  }

  Session session() {
    return session;
  }

  RequestMemory requests() {
    return requests;
  }

  ConnectionInput input() {
    return input;
  }

  ClientLoop loop() {
    return loop;
  }

  ConnectionMover mover() {
    return mover;
  }

  /** Whether the calling thread is the connection's event loop. */
  boolean inEventLoop() {
    return affinity.inEventLoop();
  }

  /** Whether the event loop has no work left for this connection, which may therefore move. */
  boolean isSettled() {
    return !session.closing() && input.isIdle() && output.isIdle();
  }

  /** A move has ended, possibly on the same event loop. */
  void moved() {
    loop = loops.apply(channel.eventLoop());
    if (!channel.isOpen()) {
      channelClosed();
    }
    if (isServed()) {
      resumeInput();
    }
  }

  /** Ends the connection for a graceful shutdown, after the replies to its running requests. */
  void finish() {
    output.finish();
  }

  // The channel's events.

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    int length = bytes.readableBytes();
    session.activity().countInput(length);
    context.traffic().received(loop.number(), length);
    output.writePushes(); // the client may have learned of their cause before it sent these bytes
    input.receive(bytes);
    output.handled(length);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    output.writabilityChanged();
  }

  private void resumeInput() {
    runOrClose(input::resumeIfStopped);
  }

  private void socketIsFree() {
    output.socketIsFree();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      input.end();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    channelClosed();
  }

  private void channelClosed() {
    if (isDropped || !input.hasWork()) {
      release();
      return;
    }
    runOrClose(() -> {
      input.end();
      output.channelClosed();
    });
  }

  /**
   * Whether the client's requests are still executed and answered, if only into a closed channel.
   */
  boolean isServed() {
    return !isDropped;
  }

  /** Releases the connection's resources, after its channel has closed. */
  private void release() {
    if (isReleased) {
      return;
    }
    isReleased = true;
    isDropped = true;
    session.closing(true);
    session.multi().transaction(null);
    input.release();
    output.release();
    flow.close();
    context.closed(session);
    requests.charge().close();
    synchronized (state) {
      state.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(cause);
  }

  /** Logs the cause and closes the connection. */
  void fail(Throwable cause) {
    // with TLS the reason is that of the decoder's failure
    Throwable reason = cause instanceof DecoderException ? cause.getCause() : cause;
    if (reason instanceof IOException) {
      LOG.debug("connection to {} broke: {}", remoteAddress(), reason.getMessage());
      closeChannel();
    } else {
      LOG.error("connection to {} failed", remoteAddress(), cause);
      closeNow();
    }
  }

  private void closeChannel() {
    ChannelFuture _ = channel.close();
  }

  // The session's view.

  @Override
  public void execute(Runnable task) {
    if (inEventLoop()) {
      task.run();
    } else {
      executeLater(task);
    }
  }

  @Override
  public void executeLater(Runnable task) {
    affinity.execute(() -> runOrClose(task));
  }

  /**
   * Runs a task, and closes the connection if it fails: the task may owe the client a reply, or
   * have written half of one.
   */
  void runOrClose(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  @Override
  public boolean hasHungUp() {
    return input.hasEnded();
  }

  @Override
  public void push(Consumer<ReplyWriter> message) {
    output.push(message);
  }

  @Override
  public void pushBehindReplies(Consumer<ReplyWriter> message) {
    output.pushBehindReplies(message);
  }

  @Override
  public void invalidate(Consumer<ReplyWriter> message) {
    output.invalidate(message);
  }

  @Override
  public void closeAfterReplies() {
    execute(output::closeAfterReplies);
  }

  @Override
  public void closeUnanswered() {
    execute(output::closeUnanswered);
  }

  @Override
  public void closeIdle(long sinceMillis) {
    execute(() -> {
      // a long command may have ended since the caller looked, and its reply is not sent yet
      if (input.isIdle() && session.activity().lastInteractionMillis() < sinceMillis) {
        LOG.debug("closing idle client {}", remoteAddress());
        closeNow();
      }
    });
  }

  @Override
  public void closeNow() {
    boolean wasServed = isServed();
    isDropped = true;
    session.closing(true);
    if (channel.isActive()) {
      execute(this::closeChannel);
    } else if (wasServed) {
      executeLater(this::release);
    }
  }

  @Override
  public String remoteAddress() {
    return remoteAddress;
  }

  @Override
  public boolean isUnixSocket() {
    return Addresses.unixSocket(channel) != null;
  }

  @Override
  public boolean isEncrypted() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  @Override
  public boolean isDirect() {
    return isDirect;
  }

  @Override
  public String localAddress() {
    return Addresses.local(channel);
  }

  @Override
  public int eventLoop() {
    return loop.number();
  }

  @Override
  public int fileDescriptor() {
    return channel instanceof UnixChannel socket ? socket.fd().intValue() : -1;
  }

  @Override
  public ReplyBuffer newReplyBuffer() {
    return new ReplyBuffer(channel.alloc(), memory(), context.memory()::isScarce);
  }

  @Override
  public ClientMemory memory() {
    return context.clientMemory();
  }

  @Override
  public boolean keep(long bytes) {
    synchronized (state) {
      if (bytes > 0) {
        return state.tryReserve(bytes);
      }
      state.release(-bytes);
      return true;
    }
  }

  @Override
  public long requestBytes() {
    return requests.openBytes();
  }

  @Override
  public long transactionBytes() {
    return requests.queuedBytes();
  }

  @Override
  public long queryBufferBytes() {
    return input.waitingBytes();
  }

  @Override
  public long outputBufferBytes() {
    return output.unsentBytes();
  }
}
