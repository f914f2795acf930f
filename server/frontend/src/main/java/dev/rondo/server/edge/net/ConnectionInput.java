package dev.rondo.server.edge.net;

import dev.rondo.resp.ProtocolException;
import dev.rondo.resp.RequestDecoder;
import dev.rondo.resp.RequestSink;
import dev.rondo.server.command.dispatch.Audit;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.dispatch.RequestOutcome;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Session.ReplyMode;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import dev.rondo.storage.key.Key;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of one client: decodes and dispatches them, and puts each reply into the {@link
 * ReplyQueue}. A request waits while {@link FlowControl} or {@link PipelineOrder} demands it, or
 * clients are paused.
 *
 * <p>Used only on the connection's event loop, except {@link #hasEnded}.
 */
final class ConnectionInput implements RequestSink {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionInput.class);

  private final Connection connection;
  private final NetworkContext context;
  private final Channel channel;
  private final Session session;
  private final ReceivedBytes received;
  private final RequestMemory memory;
  private final ReplyQueue replies;
  private final FlowControl flow;
  private final ConnectionOutput output;
  private final Arrivals arrivals;
  private final RequestDecoder decoder;
  private final PipelineOrder order;
  private final Lanes.Gate gate = this::admits;

  /** The requests that were decoded and have not started. */
  private final Deque<PendingReply> decoded = new ArrayDeque<>(2);

  /**
   * Whether the decoded requests wait for the client: for its blocking command, or for it to read.
   */
  private boolean waitsForClient;

  /** The protocol error in the input after the decoded requests; null if there is none. */
  private @Nullable ProtocolException violation;

  private boolean awaitsLookahead;

  /** Whether decoding stopped before the end of the received bytes. */
  private boolean stopped;

  private boolean decoding;

  /** Whether the first decoded request waits for the end of CLIENT PAUSE. */
  private boolean heldBack;

  /** Whether the client has closed its sending side. */
  private volatile boolean ended;

  ConnectionInput(
      Connection connection,
      NetworkContext context,
      Channel channel,
      ReceivedBytes received,
      ReplyQueue replies,
      FlowControl flow,
      ConnectionOutput output) {
    this.arrivals = new Arrivals(() -> connection.loop().waits());
    this.connection = connection;
    this.context = context;
    this.channel = channel;
    this.session = connection.session();
    this.received = received;
    this.memory = connection.requests();
    this.replies = replies;
    this.flow = flow;
    this.output = output;
    this.decoder = new RequestDecoder(context.requestLimits(), memory.charge());
    this.order =
        new PipelineOrder(
            session, context.dispatcher(), context.pipelineMode(), this::resumeIfStopped);
  }

  /** Takes bytes from the socket, and runs the requests that they complete. */
  void receive(ByteBuf bytes) {
    output.requestsArrive();
    arrivals.add(bytes.readableBytes());
    if (session.closing()) {
      bytes.release();
    } else if (decoding || stopped || !mayDecode()) {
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
    session.activity().active(context.clock().millis());
    decoding = true;
    stopped = false;
    decoder.authenticated(!session.access().mustAuthenticate());
    try {
      if (!awaitsLookahead) {
        startDecoded();
      }
      for (ByteBuf next = received.next();
          next != null && !stopped && violation == null;
          next = stopped ? null : received.more()) {
        decoder.decode(next, this);
      }
    } catch (ProtocolException e) {
      violation = e;
      startDecoded();
    } finally {
      decoding = false;
    }
    if (session.closing()) {
      received.release();
    } else {
      received.releaseDecoded();
    }
    if (!received.isEmpty()) {
      flow.partReceived();
    }
    readOn();
    closeIfEnded();
  }

  /** Continues or stops reading from the socket. */
  void readOn() {
    if (!ended) {
      waitsForClient = stopped && flow.waitsForClient();
      flow.readOn(stopped, connection.loop().waits().areLimited());
    }
  }

  /** Takes one decoded request. */
  @Override
  public boolean onRequest(byte[][] arguments) {
    if (session.closing()) {
      return false;
    }
    Command command = context.dispatcher().table().command(arguments);
    long undecodedBytes = received.readableBytes();
    PendingReply reply =
        new PendingReply(
            command,
            arrivals.ofRequest(undecodedBytes),
            arrivals.positionOfRequest(undecodedBytes));
    reply.chargedBytes = memory.costOf(reply.running);
    if (!memory.admit(reply.running, reply.chargedBytes)) {
      return onRefused(memory.refused(reply.chargedBytes), reply.arrivedNanos);
    }
    decoded.add(reply);
    Key key = mayBeDeferred(command) ? command.firstKey(session.database()) : null;
    Lookahead lookahead = connection.loop().lookahead();
    if (key == null || !lookahead.add(this, key, command)) {
      lookahead.run();
      startDecoded();
    }
    return !stopped;
  }

  @Override
  public boolean onRefused(long bytes) {
    return !session.closing()
        && onRefused(memory.skipped(bytes), arrivals.ofRequest(received.readableBytes()));
  }

  private boolean onRefused(Command refused, long arrivedNanos) {
    decoded.add(
        new PendingReply(
            refused, arrivedNanos, arrivals.positionOfRequest(received.readableBytes())));
    connection.loop().lookahead().run();
    startDecoded();
    return !stopped;
  }

  /**
   * Whether more requests may be decoded before a command runs. A command without keys may change
   * how they are decoded.
   */
  private boolean mayBeDeferred(Command command) {
    return !PipelineOrder.isBarrier(command.spec()) && command.hasArity() && memory.hasRoom();
  }

  /** Marks this input as waiting for its {@link Lookahead}; false if it was waiting already. */
  boolean awaitLookahead() {
    boolean isNew = !awaitsLookahead;
    awaitsLookahead = true;
    return isNew;
  }

  void lookaheadEnded() {
    // a failure closes this connection, not the one that is decoding
    connection.runOrClose(this::resumeIfDecoded);
  }

  /** Runs the decoded requests without waiting for others. */
  void resumeIfDecoded() {
    awaitsLookahead = false;
    if (!decoded.isEmpty()) {
      resume();
    }
  }

  /** Starts the decoded requests, until one must wait. */
  private void startDecoded() {
    session.stopwatch().series(true);
    for (Command next = nextCommand(); next != null && mayStart(next); next = nextCommand()) {
      start(decoded.remove());
    }
    session.stopwatch().series(false);
    if (violation != null && decoded.isEmpty() && !session.closing()) {
      refuse(violation);
    }
    stopped = !decoded.isEmpty() || !flow.mayRunMore();
  }

  /** Continues if requests wait, or the socket is not read. */
  void resumeIfStopped() {
    if (waitsForClient) {
      arrivals.excuse();
    }
    startQueued();
    if (stopped || !channel.config().isAutoRead()) {
      resume();
    }
  }

  /** Starts the commands that have waited for earlier ones. */
  void startQueued() {
    order.startQueued(gate);
  }

  private boolean admits(CheckedCommand command, boolean isOldest) {
    boolean isPaused =
        switch (context.pause().mode()) {
          case NONE -> false;
          case WRITE -> command.mayWrite();
          case ALL -> true;
        };
    if (isPaused && !heldBack) {
      holdBack();
    }
    return !isPaused && connection.isServed() && flow.mayRunQueued(isOldest);
  }

  private void holdBack() {
    heldBack = true;
    context.pause().whenOver(() -> connection.executeLater(this::resumeAfterPause));
  }

  /** Continues after a wait. */
  private void resume() {
    if (decoding) {
      return;
    }
    Command next = nextCommand();
    if (mayDecode() && (next == null || mayStart(next))) {
      decode();
    } else {
      stopped = true;
      readOn(); // the requests may wait for the client by now, and the client for this node to read
    }
  }

  private boolean mayDecode() {
    return flow.mayRunMore() && !connection.mover().holdsRequests();
  }

  /** Whether a request may run although earlier ones of this client may still be open. */
  private boolean mayStart(Command command) {
    return !heldBack
        && mayDecode()
        && (replies.pending() == 0
            || (flow.mayOverlap(command.spec()) && order.mayOverlap(command)));
  }

  private @Nullable Command nextCommand() {
    PendingReply next = decoded.peek();
    return next == null ? null : next.command;
  }

  private void start(PendingReply reply) {
    Timeline timeline = new Timeline(context.dispatcher().reports().nanoClock());
    timeline.enter(Stage.QUEUE, arrivals.waitsSince(reply.arrivedNanos));
    Command command = reply.command.timedBy(timeline);
    ReplyMode replyMode = session.replyMode();
    session.nextReply();
    reply.chargedBytes += memory.takeQueued();
    if (order.dispatch(command, nextCommand(), ConsistencyChoice.NONE, reply, replies.pending() > 0)
        == RequestOutcome.HELD_BACK) {
      decoded.addFirst(reply);
      session.replyMode(replyMode);
      holdBack();
      return;
    }
    connection.loop().coalescing().count();
    if (!reply.delivered) {
      reserve(reply, command);
      session.stopwatch().series(true); // this command has left no end
    }
    decoder.authenticated(!session.access().mustAuthenticate());
  }

  private void resumeAfterPause() {
    heldBack = false;
    arrivals.excuse();
    startQueued();
    resume();
  }

  private void reserve(PendingReply reply, Command command) {
    ReplyQueue.Place place = new ReplyQueue.Place();
    reply.open = order.begin(command);
    reply.place = place;
    reply.failedCommits = output.failedCommits();
    reply.weight = flow.opened(command);
    replies.reserve(place, session.replyMode() != ReplyMode.ON);
    if (reply.running.is(CommandFlag.BLOCKING)) {
      output.endGathering();
    }
  }

  private void refuse(ProtocolException e) {
    session.closing(true);
    switch (e.kind()) {
      case MALFORMED ->
          LOG.debug(
              "client {} violated the protocol: {}", connection.remoteAddress(), e.getMessage());

      case REQUEST_TOO_LARGE -> {
        context.traffic().queryLimitExceeded();
        LOG.warn(
            "client {} is disconnected: its request exceeds client-query-buffer-limit",
            connection.remoteAddress());
      }
    }
    replies.give(out -> out.error(e), session.replyMode() != ReplyMode.ON);
    connection.closeAfterReplies();
  }

  /** Whether no request is in flight or paused. */
  boolean isIdle() {
    return replies.pending() == 0 && !heldBack && !awaitsLookahead;
  }

  /**
   * Whether a request may still have to start. That includes requests in flight, which may be
   * queued or belong to a batch that runs again. A request that is sending its reply in parts does
   * not count.
   */
  boolean hasWork() {
    return !decoded.isEmpty()
        || (stopped && !received.isEmpty())
        || replies.pending() > (replies.isStreaming() ? 1 : 0);
  }

  boolean hasEnded() {
    return ended;
  }

  /**
   * Handles the end of the input. A client that closes its sending side still gets its replies. A
   * blocking command is abandoned, because the client has most likely gone.
   */
  void end() {
    resumeIfDecoded();
    ended = true;
    if (session.blocked()) {
      connection.closeUnanswered();
    } else {
      closeIfEnded();
    }
  }

  private void closeIfEnded() {
    if (ended && !decoding && !stopped && decoded.isEmpty() && !session.closing()) {
      connection.closeAfterReplies();
    }
  }

  long waitingBytes() {
    return received.readableBytes();
  }

  void release() {
    decoded.clear();
    decoder.close();
    received.release();
  }

  /** The reply of one request, given now or later, on any thread. */
  private final class PendingReply implements StreamTarget {
    private final Command command;

    /** The command without a prefix such as AT. */
    private final Command running;

    private final long arrivedNanos;
    private final long position;
    private boolean delivered;
    private boolean always;
    private ReplyQueue.@Nullable Place place;
    private Lanes.@Nullable InFlightCommand open;
    private long weight;
    private long chargedBytes;

    /** See {@link CommitGate#failures}. */
    private long failedCommits = Long.MAX_VALUE;

    PendingReply(Command command, long arrivedNanos, long position) {
      this.position = position;
      this.arrivedNanos = arrivedNanos;
      this.command = command;
      // AT and THISNODE may both stand before a command
      CommandTable table = context.dispatcher().table();
      this.running = table.unwrapped(table.unwrapped(command));
    }

    @Override
    public void deliver(Reply reply) {
      if (!connection.inEventLoop()) {
        connection.executeLater(memory.holding(reply.heldBytes(), () -> deliver(reply)));
        return;
      }
      if (delivered) {
        throw new IllegalStateException(
            "a request is answered twice: " + session.activity().lastCommand());
      }
      delivered = true;
      memory.answered(chargedBytes, place == null);
      if (output.failedCommits() > failedCommits) {
        connection.closeNow();
      } else if (connection.isServed()) {
        write(reply);
        return;
      }
      if (Audit.mayRecord(running)) {
        replies.give(reply, true); // closing the connection must not hide an action
      }
    }

    @Override
    public boolean writesAtOnce() {
      return connection.inEventLoop();
    }

    @Override
    public boolean isOverdue() {
      return arrivals.isOverdue(arrivedNanos);
    }

    @Override
    public boolean isCancelled() {
      return arrivals.isCancelled(position);
    }

    @Override
    public void deliverFailure(Throwable cause, Reply reply) {
      if (!connection.inEventLoop()) {
        connection.executeLater(() -> deliverFailure(cause, reply));
        return;
      }
      if (PipelineOrder.cancelsLater(cause)) {
        arrivals.cancel();
      }
      deliver(reply);
    }

    @Override
    public void attemptBegins() {
      failedCommits = output.failedCommits();
    }

    @Override
    public void deliverAlways(Reply reply) {
      always = true;
      deliver(reply);
    }

    @Override
    public void deliverPart(Reply part, Consumer<Boolean> next) {
      // never at once: the request gets its place when its handler has returned
      connection.executeLater(() -> {
        if (!connection.isServed()) {
          next.accept(false);
          return;
        }
        endTimeline(false); // the client decides how long the rest takes
        replies.givePart(Objects.requireNonNull(place), part, next);
        output.enterGate();
      });
    }

    @Override
    public void abort(Throwable cause) {
      LOG.warn("client {} is disconnected: its reply failed", connection.remoteAddress(), cause);
      connection.closeNow();
    }

    private void endTimeline(boolean awaitsCommit) {
      Timeline timeline = command.timeline();
      var _ = command.timedBy(null); // MULTI may have queued it
      if (timeline != null && timeline.hasRun()) {
        timeline.enter(Stage.QUEUE);
        if (!context.dispatcher().reports().observer().answered(running, session, timeline)
            && awaitsCommit) {
          output.timeCommit(running, timeline);
        }
      }
    }

    private void write(Reply reply) {
      try {
        if (place == null) {
          replies.give(reply, !always && session.replyMode() != ReplyMode.ON);
        } else {
          session.activity().active(context.clock().millis());
          flow.answered(weight);
          if (running.is(CommandFlag.BLOCKING)) {
            arrivals.excuse();
          }
          if (always) {
            place.unmute();
          }
          order.end(Objects.requireNonNull(open));
          replies.give(place, reply);
        }
      } catch (RuntimeException e) {
        LOG.error("a reply could not be written, closing {}", connection.remoteAddress(), e);
        connection.closeNow();
        return;
      }
      boolean needsCommit = command.replyNeedsCommit(session.database(), context.store());
      endTimeline(needsCommit);
      output.followInvalidations(running);
      output.enterGate(needsCommit);
      if (place != null) {
        resumeIfStopped();
      }
    }
  }
}
