package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.CommitGate;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the replies and pushed messages of one client leave: it takes them from the {@link
 * ReplyQueue}, through the {@link CommitGate}, to the {@link ReplySender}.
 *
 * <p>The replies to a pipeline come from several nodes, one after the other, and sending costs as
 * much as a SET. So the first ones wait for the rest: they are <i>gathered</i>.
 *
 * <p>After the gate, the reply to a write also waits for the {@link UnsentInvalidations} of its
 * time: it is <i>delayed</i>, and so are the replies behind it.
 *
 * <p>Used only on the connection's event loop, except for pushes and {@link #unsentBytes}.
 *
 * <p>Gathering ends after 10 ms or 48 KB, and with a blocking command, a pushed message or further
 * requests. The cost: callers that share a connection wait for each other if their requests arrive
 * together, as they do with Redis. Replies that wait for a commit on another thread, as with {@code
 * appendfsync always}, leave as soon as it is done.
 */
final class ConnectionOutput {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionOutput.class);

  /** Gathering ends above this size, because longer replies gain little by waiting for more. */
  static final long MAX_GATHERED_BYTES = 48 << 10;

  static final long MAX_GATHERING_MILLIS = 10;

  private final Connection connection;
  private final NetworkContext context;
  private final Channel channel;
  private final Session session;
  private final ReplyQueue replies;
  private final ReplySender sender;
  private final FlowControl flow;
  private final Answers answers = new Answers();

  /** Messages that other threads have pushed; each has a task on the event loop. */
  private final Queue<Push> pushes = new ConcurrentLinkedQueue<>();

  /**
   * @param sent completed when an invalidation has been sent; null for other messages
   */
  private record Push(Runnable write, @Nullable CompletableFuture<Void> sent) {}

  /** Committed replies, and the invalidations that they follow. */
  private record Delayed(ReplyQueue.Chunk chunk, CompletableFuture<Void> invalidations) {}

  private final Queue<Delayed> delayed = new ArrayDeque<>(0);

  /** The invalidations that the replies written so far have to follow. */
  private CompletableFuture<Void> awaited = CompletableFuture.completedFuture(null);

  /** The invalidations for this client that were written since replies last left. */
  private List<CompletableFuture<Void>> written = List.of();

  /** Whether a reply that has not passed the gate, and is not held there, needs a commit. */
  private boolean showsUncommitted;

  private record Timed(Command command, Timeline timeline) {}

  /** The first request whose reply waits for the next commit, and that was not slow so far. */
  private @Nullable Timed timed;

  private boolean atGate;

  private boolean gathers;

  /** Scheduled while replies are gathered. */
  private @Nullable ScheduledFuture<?> gatheringEnd;

  /** Scheduled when pushed messages exceed the soft limit. */
  private @Nullable ScheduledFuture<?> softLimitEnd;

  private boolean closeWhenSent;
  private ChannelFutureListener closing = ChannelFutureListener.CLOSE;

  /** Whether closing does not wait for open requests. */
  private boolean unanswered;

  ConnectionOutput(
      Connection connection,
      NetworkContext context,
      Channel channel,
      ReplyQueue replies,
      ReplySender sender,
      FlowControl flow) {
    this.connection = connection;
    this.context = context;
    this.channel = channel;
    this.session = connection.session();
    this.replies = replies;
    this.sender = sender;
    this.flow = flow;
  }

  private CommitGate gate() {
    return connection.loop().gate();
  }

  /** Whether no reply is on its way, and no timer runs. */
  boolean isIdle() {
    return !atGate && sender.isEmpty() && gatheringEnd == null && softLimitEnd == null;
  }

  /** Sends the replies written so far when their changes are committed. */
  void enterGate() {
    enterGate(true);
  }

  /**
   * @param needsCommit whether the latest reply may show an uncommitted change
   */
  void enterGate(boolean needsCommit) {
    showsUncommitted |= needsCommit;
    flow.replyWritten();
    if (!atGate) {
      atGate = true;
      gate().enter(answers);
    }
  }

  /** Lets the wait for the next commit count for a request, unless it counts for an earlier one. */
  void timeCommit(Command command, Timeline timeline) {
    if (timed == null) {
      timed = new Timed(command, timeline);
    }
  }

  private @Nullable Timed takeTimed() {
    Timed taken = timed;
    timed = null;
    return taken;
  }

  private void committed(@Nullable Timed request) {
    if (request != null) {
      request.timeline().enter(Stage.QUEUE);
      var _ =
          context
              .dispatcher()
              .reports()
              .observer()
              .answered(request.command(), session, request.timeline());
    }
  }

  /** To be called after a reply is written. Makes a write's reply wait for unsent invalidations. */
  void followInvalidations(Command command) {
    CompletableFuture<Void> allSent = context.invalidations().allSent();
    if (!allSent.isDone() && (command.mayWrite() || command.is(CommandFlag.ENDS_TRANSACTION))) {
      awaited = allSent;
    }
  }

  /**
   * Reports the bytes read from the socket, and those of the waiting replies, to the commit gate.
   */
  void handled(long requestBytes) {
    gate().handled(requestBytes + replies.readableBytes());
  }

  /** See {@link CommitGate#failures}. */
  long failedCommits() {
    return gate().failures();
  }

  /** The replies written since the last flush, while they wait for the commit gate. */
  private final class Answers implements CommitGate.Sender {
    @Override
    public void seal() {
      if (timed != null) {
        timed.timeline().enter(Stage.DISK);
      }
      atGate = false;
    }

    @Override
    public boolean needsCommit() {
      return showsUncommitted || sender.waitsAtGate();
    }

    @Override
    public void leave() {
      if (atGate) {
        return; // another sender has started a command of this client, which needs the next commit
      }
      showsUncommitted = false;
      committed(takeTimed());
      if (mayGather()) {
        gather();
      } else if (!written.isEmpty() || !awaited.isDone() || !delayed.isEmpty()) {
        connection.runOrClose(() -> hold().leave());
      } else if (connection.isServed()) {
        cancelGatheringEnd();
        send(() -> sender.take(replies.buffer()));
      }
    }

    @Override
    public CommitGate.Held hold() {
      showsUncommitted = false;
      cancelGatheringEnd();
      ReplyQueue.Chunk chunk = sender.waitAtGate(replies.take());
      flow.account();
      Delayed next = new Delayed(chunk, awaited);
      List<CompletableFuture<Void>> own = written;
      written = List.of();
      Timed request = takeTimed();
      return new CommitGate.Held() {
        @Override
        public void leave() {
          committed(request);
          delayed.add(next);
          sendDelayed();
          if (!delayed.isEmpty()) {
            Runnable resume = ConnectionOutput.this::sendDelayed;
            var _ = next.invalidations().thenRun(() -> connection.executeLater(resume));
          }
          // Delayed invalidations count too, or clients that write each other's keys deadlock.
          countAsSent(own);
        }

        @Override
        public void drop() {
          chunk.release();
          connection.closeNow();
          countAsSent(own);
        }
      };
    }
  }

  private void sendDelayed() {
    while (!delayed.isEmpty() && delayed.element().invalidations().isDone()) {
      ReplyQueue.Chunk chunk = delayed.remove().chunk();
      send(() -> sender.passGate(chunk));
    }
  }

  private static void countAsSent(List<CompletableFuture<Void>> invalidations) {
    invalidations.forEach(sent -> sent.complete(null));
  }

  /**
   * Called when more requests have arrived, and decides whether to gather their replies. A client
   * that sends while it is still waiting for replies shares its connection between callers, and
   * each of them wants its reply at once.
   */
  void requestsArrive() {
    if (replies.pending() == 0) {
      gathers = true;
    } else {
      endGathering();
    }
  }

  private boolean mayGather() {
    return gathers
        && written.isEmpty()
        && replies.pending() > 0
        && replies.readableBytes() <= MAX_GATHERED_BYTES
        && !replies.isStreaming()
        && flow.mayRunMore();
  }

  private void gather() {
    flow.account();
    if (gatheringEnd == null && replies.readableBytes() > 0) {
      gatheringEnd =
          channel
              .eventLoop()
              .schedule(this::endGathering, MAX_GATHERING_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Stops gathering, so that replies to the requests in flight are sent as they come. */
  void endGathering() {
    gathers = false;
    if (gatheringEnd != null) {
      cancelGatheringEnd();
      enterGate();
    }
  }

  private void cancelGatheringEnd() {
    if (gatheringEnd != null) {
      gatheringEnd.cancel(false);
      gatheringEnd = null;
    }
  }

  private void send() {
    send(() -> {});
  }

  /**
   * @param handOver gives more replies to the sender, which may fail for lack of memory
   */
  private void send(Runnable handOver) {
    try {
      handOver.run();
      if (connection.isServed()) {
        flush();
      }
    } catch (RuntimeException | Error e) {
      // fails only this connection, not the others of this iteration
      connection.fail(e);
    }
  }

  private void flush() {
    sender.flush();
    flow.account();
    connection.mover().repliesSent();
    if (sender.bytesInChannel() > 0) {
      flow.repliesWait();
    }
    if (replies.isStreaming()) {
      connection.executeLater(flow::continueStream);
      connection.input().readOn();
    }
    if (closeWhenSent) {
      connection.input().startQueued();
      connection.input().readOn();
      closeIfSent();
    } else {
      connection.input().resumeIfStopped();
    }
  }

  /** Continues sending after a slow client has read more. */
  void socketIsFree() {
    if (channel.isActive()) {
      session.activity().active(context.clock().millis());
      send();
    }
  }

  /** Called when the channel has closed while the client still has requests to run. */
  void channelClosed() {
    closeWhenSent |= session.closing();
    send();
  }

  void writabilityChanged() {
    if (channel.isWritable() && sender.hasUnsent()) {
      send();
    }
  }

  private void closeIfSent() {
    if ((unanswered || replies.pending() == 0)
        && replies.readableBytes() == 0
        && sender.isEmpty()) {
      if (channel.isActive()) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(closing);
      } else {
        connection.closeNow();
      }
    }
  }

  /** Closes the connection when the replies to all requests in flight are sent. */
  void closeAfterReplies() {
    session.closing(true);
    closeWhenSent = true;
    enterGate();
  }

  /**
   * Closes the connection after the pending replies, with a {@link LingeringClose}, because the
   * client does not expect the close and may still be sending.
   */
  void finish() {
    closing = _ -> LingeringClose.begin(channel);
    closeAfterReplies();
  }

  /** Closes the connection when the replies written so far are sent. */
  void closeUnanswered() {
    unanswered = true;
    closeAfterReplies();
  }

  void push(Consumer<ReplyWriter> message) {
    enqueue(() -> replies.push(message::accept), null);
  }

  void pushBehindReplies(Consumer<ReplyWriter> message) {
    enqueue(() -> replies.pushBehindReplies(message::accept), null);
  }

  void invalidate(Consumer<ReplyWriter> message) {
    enqueue(() -> replies.pushBehindReplies(message::accept), context.invalidations().add());
  }

  private void enqueue(Runnable write, @Nullable CompletableFuture<Void> sent) {
    pushes.add(new Push(write, sent));
    connection.executeLater(this::writeOldestPush);
  }

  /** Writes the messages that were pushed until now, ahead of their tasks. */
  void writePushes() {
    for (int i = pushes.size(); i > 0; i--) {
      connection.runOrClose(this::writeOldestPush);
    }
  }

  private void writeOldestPush() {
    Push push = pushes.poll();
    if (push == null) {
      return;
    }
    CompletableFuture<Void> sent = push.sent();
    if (!connection.isServed()) {
      if (sent != null) {
        sent.complete(null);
      }
      return;
    }
    if (sent != null) {
      written = written.isEmpty() ? new ArrayList<>() : written;
      written.add(sent);
    }
    PushLimit limit = context.pushLimit(session);
    if (softLimitEnd != null && !limit.isSoftlyExceededBy(unsentBytes())) {
      cancelSoftLimitEnd(); // the client has caught up since the last message
    }
    push.write().run();
    connection.mover().pushed();
    endGathering();
    enterGate();
    long unsent = unsentBytes();
    if (limit.isExceededBy(unsent)) {
      disconnectSlowReader();
    } else if (softLimitEnd == null && limit.isSoftlyExceededBy(unsent)) {
      // as in Redis, which compares whole seconds, the limit must be exceeded for a second at least
      long seconds = Math.max(1, limit.softSeconds());
      softLimitEnd = channel.eventLoop().schedule(this::softLimitEnded, seconds, TimeUnit.SECONDS);
    }
  }

  private void softLimitEnded() {
    softLimitEnd = null;
    if (context.pushLimit(session).isSoftlyExceededBy(unsentBytes())) {
      disconnectSlowReader();
    }
  }

  private void cancelSoftLimitEnd() {
    if (softLimitEnd != null) {
      softLimitEnd.cancel(false);
      softLimitEnd = null;
    }
  }

  private void disconnectSlowReader() {
    context.traffic().outputLimitExceeded();
    LOG.warn(
        "client {} reads too slowly for client-output-buffer-limit and is disconnected",
        connection.remoteAddress());
    connection.closeNow();
  }

  /** The bytes of replies that the socket has not taken. */
  long unsentBytes() {
    return flow.unsentBytes() + sender.bytesInChannel();
  }

  void release() {
    countAsSent(written);
    written = List.of();
    cancelSoftLimitEnd();
    cancelGatheringEnd();
    replies.release();
    sender.release();
  }
}
