package dev.rondo.server.net;

import dev.rondo.cluster.netty.CommitGate;
import dev.rondo.resp.ProtocolException;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RequestDecoder;
import dev.rondo.resp.RequestSink;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Session.ReplyMode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client: decodes its requests, dispatches them, and sends the replies in order.
 *
 * <p>{@link FlowControl} limits the waiting requests and replies.
 *
 * <p>Runs on the channel's event loop, except the methods of {@link ClientConnection}.
 */
final class Connection extends ChannelInboundHandlerAdapter
    implements ClientConnection, RequestSink {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** Replies of up to this length wait for that of an EXEC, and for how long. */
  private static final long FEW_BYTES = 1 << 10;

  private static final long MAX_EXEC_WAIT_MILLIS = 2;

  private final NetworkContext context;
  private final Channel channel;
  private final int eventLoop;
  private final CommitGate gate;

  /** Each forwarded command carries it. */
  private final String remoteAddress;

  private final Answers answers = new Answers();
  private final RequestDecoder decoder;
  private final Session session;
  private final ReceivedBytes received;
  private final PipelineOrder order;
  private final ReplyQueue replies;
  private final ReplySender sender;
  private final FlowControl flow;

  /** Messages that other threads have pushed; each has a task on the event loop. */
  private final Queue<Runnable> pushes = new ConcurrentLinkedQueue<>();

  /** A decoded request that must wait before it runs. */
  private @Nullable Command waiting;

  /** Whether decoding stopped before the end of the received bytes. */
  private boolean stopped;

  private boolean atGate;

  /** Whether earlier replies wait for that of an EXEC under way. */
  private boolean awaitsExec;

  /** Whether the end of that wait is scheduled. */
  private boolean isWaitBounded;

  private boolean decoding;
  private boolean heldBack;

  private volatile boolean inputEnded;
  private volatile boolean closeWhenSent;

  /** Whether closing does not wait for open requests. */
  private boolean unanswered;

  Connection(NetworkContext context, Channel channel, int eventLoop, CommitGate gate) {
    this.context = context;
    this.channel = channel;
    this.eventLoop = eventLoop;
    this.gate = gate;
    this.remoteAddress = Addresses.remote(channel);
    this.session = context.newSession(this);
    this.decoder = new RequestDecoder(context.requestLimits(), context.payloadBudget());
    this.received = new ReceivedBytes(channel.alloc(), context.waitingMemory());
    this.order = new PipelineOrder(session, context.dispatcher().routes());
    this.replies = new ReplyQueue(channel.alloc(), context.waitingMemory(), session);
    this.sender = new ReplySender(context, channel, session, this::socketIsFree);
    this.flow = new FlowControl(context, channel, session, received, replies, sender);
  }

  Session session() {
    return session;
  }

  // Input: bytes to requests.

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    session.activity().countInput(bytes.readableBytes());
    context.traffic().received(eventLoop, bytes.readableBytes());
    writePushes(); // the client may have learned of their cause before it sent these bytes
    if (session.closing()) {
      bytes.release();
    } else if (decoding || stopped || !flow.mayRunMore()) {
      stopped = true;
      session.activity().active(context.clock().millis());
      received.addLater(bytes);
      resume();
      readOn();
    } else {
      received.add(bytes);
      decode();
    }
  }

  /** Decodes and runs received requests, until none is left or one must wait. */
  private void decode() {
    decoding = true;
    stopped = false;
    decoder.authenticated(!session.access().mustAuthenticate());
    try {
      for (ByteBuf next = received.next();
          next != null && !stopped;
          next = stopped ? null : received.more()) {
        decoder.decode(next, this);
      }
    } catch (ProtocolException e) {
      refuse(e);
    } finally {
      decoding = false;
    }
    if (session.closing()) {
      received.release();
    } else {
      received.releaseDecoded();
    }
    if (!received.isEmpty()) {
      session.activity().active(context.clock().millis());
      flow.partReceived();
    }
    readOn();
    if (waiting != null && !heldBack && replies.pending() == 0) {
      channel.eventLoop().execute(this::resume);
    }
    closeIfInputEnded();
  }

  private void readOn() {
    if (!inputEnded) {
      flow.readOn(stopped);
    }
  }

  /** Takes one decoded request. */
  @Override
  public boolean onRequest(byte[][] arguments) {
    if (session.closing()) {
      return false;
    }
    Command command = context.dispatcher().table().command(arguments);
    if (mayStart(command)) {
      start(command);
    } else {
      waiting = command;
    }
    stopped = waiting != null || !flow.mayRunMore();
    return !stopped;
  }

  /** Continues after a wait. */
  private void resume() {
    if (decoding || heldBack) {
      return;
    }
    if (!flow.mayRunMore()) {
      readOn(); // the requests may wait for the client by now, and the client for this node to read
      return;
    }
    Command request = waiting;
    if (request != null) {
      if (!mayStart(request)) {
        return;
      }
      waiting = null;
      start(request);
    }
    if (waiting == null && flow.mayRunMore()) {
      decode();
    } else {
      readOn();
    }
  }

  /** Whether a request may run although earlier ones of this client are still open. */
  private boolean mayStart(Command command) {
    return replies.pending() == 0 || (flow.mayOverlap(command.spec()) && order.mayOverlap(command));
  }

  private void start(Command command) {
    ReplyMode replyMode = session.replyMode();
    session.nextReply();
    PendingReply reply = new PendingReply();
    if (context.dispatcher().dispatch(session, command, reply) == Dispatcher.Verdict.HELD_BACK) {
      session.replyMode(replyMode);
      waiting = command;
      heldBack = true;
      context.pause().whenOver(() -> execute(this::resumeAfterPause));
    } else if (!reply.delivered) {
      reserve(reply, command);
    }
    decoder.authenticated(!session.access().mustAuthenticate());
  }

  private void resumeAfterPause() {
    heldBack = false;
    resume();
  }

  private void reserve(PendingReply reply, Command command) {
    ReplyQueue.Place place = new ReplyQueue.Place();
    reply.open = order.begin(command);
    reply.place = place;
    awaitsExec = command.is(CommandFlag.ENDS_TRANSACTION);
    replies.reserve(place, session.replyMode() != ReplyMode.ON);
  }

  private void refuse(ProtocolException e) {
    session.closing(true);
    switch (e.kind()) {
      case MALFORMED ->
          LOG.debug("client {} violated the protocol: {}", remoteAddress(), e.getMessage());
      case OUT_OF_MEMORY ->
          LOG.warn(
              "client {} is disconnected: node-memory has no room for its request",
              remoteAddress());
      case REQUEST_TOO_LARGE -> {
        context.traffic().queryLimitExceeded();
        LOG.warn(
            "client {} is disconnected: its request exceeds client-query-buffer-limit",
            remoteAddress());
      }
    }
    replies.give(out -> out.error(e), session.replyMode() != ReplyMode.ON);
    closeAfterReplies();
  }

  /** The reply of one request, given now or later, on any thread. */
  private final class PendingReply implements StreamTarget {
    private boolean delivered;
    private boolean always;
    private ReplyQueue.@Nullable Place place;
    private PipelineOrder.@Nullable Open open;

    @Override
    public void deliver(Reply reply) {
      if (!channel.eventLoop().inEventLoop()) {
        channel.eventLoop().execute(() -> deliverLate(reply));
        return;
      }
      if (delivered) {
        throw new IllegalStateException(
            "a request is answered twice: " + session.activity().lastCommand());
      }
      delivered = true;
      if (channel.isActive()) {
        write(reply);
      }
    }

    @Override
    public void deliverAlways(Reply reply) {
      always = true;
      deliver(reply);
    }

    @Override
    public void deliverPart(Reply part, Consumer<Boolean> next) {
      // never at once: the request gets its place when its handler has returned
      executeLater(
          () -> {
            if (!channel.isActive()) {
              next.accept(false);
              return;
            }
            try {
              replies.givePart(Objects.requireNonNull(place), part, next);
              enterGate();
            } catch (RuntimeException | Error e) {
              fail(e);
            }
          });
    }

    @Override
    public void abort(Throwable cause) {
      LOG.warn("client {} is disconnected: its reply failed", remoteAddress(), cause);
      closeNow();
    }

    private void deliverLate(Reply reply) {
      try {
        deliver(reply);
      } catch (RuntimeException | Error e) {
        fail(e);
      }
    }

    private void write(Reply reply) {
      try {
        if (place == null) {
          replies.give(reply, !always && session.replyMode() != ReplyMode.ON);
        } else {
          session.activity().active(context.clock().millis());
          awaitsExec = false;
          order.end(Objects.requireNonNull(open));
          replies.give(place, reply);
        }
      } catch (RuntimeException e) {
        LOG.error("a reply could not be written, closing {}", remoteAddress(), e);
        closeNow();
        return;
      }
      enterGate();
      if (place != null) {
        resume();
      }
    }
  }

  // Output: replies to bytes.

  private void enterGate() {
    if (!atGate) {
      atGate = true;
      gate.enter(answers);
    }
  }

  /** The replies written since the last flush, while they wait for the commit gate. */
  private final class Answers implements CommitGate.Sender {
    @Override
    public void leave() {
      atGate = false;
      if (awaitsExec && !closeWhenSent && replies.readableBytes() <= FEW_BYTES) {
        waitForExec();
      } else if (channel.isActive()) {
        sender.take(replies.buffer());
        send();
      }
    }

    @Override
    public CommitGate.Held hold() {
      atGate = false;
      ReplyQueue.Chunk chunk = sender.waitAtGate(replies.take());
      return new CommitGate.Held() {
        @Override
        public void leave() {
          sender.passGate(chunk);
          if (channel.isActive()) {
            send();
          }
        }

        @Override
        public void drop() {
          chunk.release();
          closeNow();
        }
      };
    }
  }

  /**
   * Lets the replies to the commands of a transaction leave with that of EXEC, if it comes soon:
   * sending twice costs as much as a SET.
   */
  private void waitForExec() {
    if (!isWaitBounded) {
      isWaitBounded = true;
      ScheduledFuture<?> unused =
          channel
              .eventLoop()
              .schedule(this::endWaitForExec, MAX_EXEC_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void endWaitForExec() {
    isWaitBounded = false;
    if (awaitsExec) {
      awaitsExec = false;
      enterGate();
    }
  }

  private void send() {
    try {
      flush();
    } catch (RuntimeException | Error e) {
      fail(e); // and not the other connections of this iteration
    }
  }

  private void flush() {
    sender.flush();
    flow.account();
    if (sender.bytesInChannel() > 0) {
      flow.repliesWait();
      sender.awaitSocket();
    }
    if (replies.isStreaming()) {
      executeLater(flow::continueStream);
      readOn();
    }
    if (closeWhenSent) {
      closeIfSent();
    } else if (stopped || !channel.config().isAutoRead()) {
      resume();
    }
  }

  /** A slow client has read more: continue if possible. */
  private void socketIsFree() {
    if (channel.isActive()) {
      session.activity().active(context.clock().millis());
      send();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable() && sender.hasUnsent()) {
      send();
    }
  }

  private void closeIfSent() {
    if ((unanswered || replies.pending() == 0)
        && replies.readableBytes() == 0
        && sender.isEmpty()) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  // The session's view.

  @Override
  public void execute(Runnable task) {
    if (channel.eventLoop().inEventLoop()) {
      task.run();
    } else {
      channel.eventLoop().execute(task);
    }
  }

  @Override
  public void executeLater(Runnable task) {
    channel.eventLoop().execute(task);
  }

  @Override
  public boolean hasHungUp() {
    return inputEnded;
  }

  @Override
  public void push(Consumer<ReplyWriter> message) {
    enqueue(() -> replies.push(message::accept));
  }

  @Override
  public void pushBehindReplies(Consumer<ReplyWriter> message) {
    enqueue(() -> replies.pushBehindReplies(message::accept));
  }

  private void enqueue(Runnable push) {
    pushes.add(push);
    executeLater(this::writeOldestPush);
  }

  private void writePushes() {
    for (int i = pushes.size(); i > 0; i--) {
      writeOldestPush();
    }
  }

  private void writeOldestPush() {
    Runnable push = pushes.poll();
    if (push == null || !channel.isActive()) {
      return;
    }
    push.run();
    enterGate();
    if (context.pushLimit(session).isExceededBy(outputBufferBytes())) {
      context.traffic().outputLimitExceeded();
      LOG.warn(
          "client {} reads too slowly for client-output-buffer-limit and is disconnected",
          remoteAddress());
      closeNow();
    }
  }

  @Override
  public void closeAfterReplies() {
    execute(
        () -> {
          session.closing(true);
          closeWhenSent = true;
          enterGate();
        });
  }

  @Override
  public void closeUnanswered() {
    execute(
        () -> {
          unanswered = true;
          closeAfterReplies();
        });
  }

  @Override
  public void closeIdle() {
    execute(
        () -> {
          if (replies.pending() == 0 && !heldBack) {
            LOG.debug("closing idle client {}", remoteAddress());
            closeNow();
          }
        });
  }

  @Override
  public void closeNow() {
    session.closing(true);
    ChannelFuture unused = channel.close();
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
  public String localAddress() {
    return Addresses.local(channel);
  }

  @Override
  public int eventLoop() {
    return eventLoop;
  }

  @Override
  public int fileDescriptor() {
    return channel instanceof UnixChannel socket ? socket.fd().intValue() : -1;
  }

  @Override
  public ReplyBuffer newReplyBuffer() {
    return new ReplyBuffer(channel.alloc(), context.waitingMemory());
  }

  @Override
  public boolean holdQueued(long bytes) {
    return context.waitingMemory().hold(bytes);
  }

  @Override
  public long queryBufferBytes() {
    return received.readableBytes();
  }

  @Override
  public long outputBufferBytes() {
    return flow.unsentBytes() + sender.bytesInChannel();
  }

  // The end of the connection.

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    session.closing(true);
    session.multi().transaction(null);
    decoder.close();
    received.release();
    replies.release();
    sender.release();
    flow.close();
    context.closed(session);
  }

  /**
   * A client that closes its sending side still gets its replies, except that of a blocking
   * command, because it has most likely gone.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      inputEnded = true;
      if (session.blocked()) {
        closeUnanswered();
      } else {
        closeIfInputEnded();
      }
    }
  }

  private void closeIfInputEnded() {
    if (inputEnded && !decoding && !stopped && !session.closing()) {
      closeAfterReplies();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(cause);
  }

  private void fail(Throwable cause) {
    // with TLS the reason is that of the decoder's failure
    Throwable reason = cause instanceof DecoderException ? cause.getCause() : cause;
    if (reason instanceof IOException) {
      LOG.debug("connection to {} broke: {}", remoteAddress(), reason.getMessage());
    } else {
      LOG.error("connection to {} failed", remoteAddress(), cause);
    }
    closeNow();
  }
}
