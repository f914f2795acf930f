package dev.rondo.server.edge.net;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a client's requests may run, and whether more are received. Used only on the
 * connection's event loop.
 *
 * <p>At most {@link #MAX_PENDING} requests wait for their reply, and fewer if the node is busy
 * ({@link OpenRequests}). While more than {@link #MAX_UNSENT_BYTES} of replies are unsent, no
 * further request runs. Requests that wait for other requests stay in the socket. Requests that
 * wait for the client to read are received while {@link ClientMemory} has room, because many
 * clients send all their requests before they read the first reply.
 *
 * <p>Every wait has an event that ends it. A wait for the node ends with a reply, and a wait for
 * the client ends when the socket is free. Other clients free shared memory without notice, so a
 * connection that may be waiting for that is checked periodically.
 */
final class FlowControl {
  private static final Logger LOG = LoggerFactory.getLogger(FlowControl.class);

  /** The most requests in flight of one client. */
  static final int MAX_PENDING = 1024;

  /**
   * A script starts only with fewer requests in flight than this. Few threads run scripts, so more
   * would only wait on the heap.
   */
  static final int MAX_PENDING_BEFORE_SCRIPT = 32;

  /** A client's requests wait while it has this many bytes of unsent replies. */
  static final long MAX_UNSENT_BYTES = 8L << 20;

  /**
   * Replaces {@link #MAX_UNSENT_BYTES} while {@link NetworkMemory} is scarce, or {@link
   * ClientMemory} has no room.
   */
  static final long SMALL_BYTES = 16L << 10;

  /** How much of a client's requests is received early, only to measure how long they wait. */
  private static final long MAX_TIMED_BYTES = 1L << 20;

  /** Smaller changes are not reported to {@link NetworkMemory}; most clients need no more. */
  private static final long UNACCOUNTED_BYTES = 2L << 10;

  /** How often a client is checked that is not read from because memory is scarce. */
  static final long CHECK_MILLIS = 500;

  /** The number of checks without progress after which a client is considered stuck. */
  static final int MAX_CHECKS = 10;

  /**
   * How long a client may stop reading a reply in parts, which retains an old version of a value.
   */
  static final long MAX_STREAM_PAUSE_SECONDS = 120;

  private final NetworkContext context;
  private final Channel channel;
  private final Session session;
  private final ReceivedBytes received;
  private final RequestMemory requests;
  private final ReplyQueue replies;
  private final ReplySender sender;
  private final Runnable resume;
  private final OpenRequests.ClientWork work = new OpenRequests.ClientWork();

  /** The memory of this connection that {@link NetworkMemory} counts. */
  private long accountedBytes;

  /** What {@link OpenRequests} counts for this connection. */
  private long openBytes;

  /** Whether {@link #checkProgress} will be called. */
  private boolean isCheckScheduled;

  /** The consecutive checks at which the client was not read from, and had read nothing. */
  private int stalledChecks;

  /** Whether {@link #checkStream} will be called. */
  private boolean watchesStream;

  /** Whether a reply in parts will be continued after a wait for memory. */
  private boolean awaitsRoom;

  /** The number of these waits since the last part. */
  private int roomChecks;

  private boolean isClosed;

  /**
   * @param resume runs the requests that may run, and calls {@link #readOn}
   */
  FlowControl(
      NetworkContext context,
      Channel channel,
      Session session,
      ReceivedBytes received,
      RequestMemory requests,
      ReplyQueue replies,
      ReplySender sender,
      Runnable resume) {
    this.resume = resume;
    this.context = context;
    this.channel = channel;
    this.session = session;
    this.received = received;
    this.requests = requests;
    this.replies = replies;
    this.sender = sender;
  }

  /** Whether another request may run. */
  boolean mayRunMore() {
    int pending = replies.pending();
    return !session.closing()
        && (pending == 0 || (pending < MAX_PENDING && requests.hasRoom()))
        && hasRoomForReplies();
  }

  /** Whether a command may start while the client has other requests in flight. */
  boolean mayOverlap(CommandSpec spec) {
    return (spec.transactionRunner() == null || replies.pending() < MAX_PENDING_BEFORE_SCRIPT)
        && context.openRequests().hasRoom(work, replies.pending(), openBytes);
  }

  /**
   * Whether a queued request may run. The oldest may run even if later replies have filled the
   * buffers, because those can be sent only after its reply.
   */
  boolean mayRunQueued(boolean isOldest) {
    return hasRoomForReplies()
        || (isOldest && sender.unsentBytes() + replies.readableBytes() < SMALL_BYTES);
  }

  /** Counts a request that has started; returns the weight to pass to {@link #answered}. */
  long opened(Command command) {
    long weight = isClosed ? 0 : context.openRequests().weigh(work, command, replies.pending());
    countOpen(weight);
    return weight;
  }

  void answered(long weight) {
    countOpen(-weight);
  }

  private void countOpen(long bytes) {
    if (bytes != 0) {
      openBytes += bytes;
      context.openRequests().changed(bytes);
    }
  }

  private boolean hasRoomForReplies() {
    long bytes = unsentBytes();
    if (bytes < SMALL_BYTES) {
      return true;
    }
    account();
    return bytes < MAX_UNSENT_BYTES
        && !context.memory().isScarce()
        && context.clientMemory().hasRoom();
  }

  /** The bytes of replies that the channel has not taken. */
  long unsentBytes() {
    return sender.unsentBytes() + replies.heldBytes();
  }

  /**
   * Continues or stops reading.
   *
   * @param requestsWait whether there are received requests that may not run yet
   * @param isTimed whether their waiting time is limited, which cannot be measured in the socket
   */
  void readOn(boolean requestsWait, boolean isTimed) {
    // The input of a closing client is discarded: it may not read before it has sent everything.
    boolean reads =
        session.closing()
            || (!requestsWait && mayRunMore())
            || (((isTimed && received.readableBytes() < MAX_TIMED_BYTES) || waitsForClient())
                && context.clientMemory().hasRoom());
    channel.config().setAutoRead(reads);
    if (reads) {
      stalledChecks = 0;
    } else if (!isCheckScheduled && dependsOnSharedMemory()) {
      scheduleCheck();
    }
  }

  private boolean dependsOnSharedMemory() {
    return session.blocked() || isStreamDelayed() || unsentBytes() >= SMALL_BYTES;
  }

  /** Whether requests wait for the client, not for this node. */
  boolean waitsForClient() {
    return session.blocked() || isStreamDelayed() || !hasRoomForReplies();
  }

  private boolean isStreamDelayed() {
    return replies.isStreaming() && sender.unsentBytes() + replies.readableBytes() > 0;
  }

  /** Continues a reply in parts if the channel has taken the earlier ones, and there is room. */
  void continueStream() {
    if (!replies.isStreaming()) {
      return;
    }
    if (isStreamDelayed()) {
      watchStream();
    } else if (roomChecks < MAX_CHECKS && othersFillMemory()) {
      awaitRoomForStream();
    } else {
      roomChecks = 0;
      replies.requestPart();
    }
  }

  private void watchStream() {
    if (!watchesStream) {
      watchesStream = true;
      long taken = takenBytes();
      schedule(() -> checkStream(taken), TimeUnit.SECONDS.toMillis(MAX_STREAM_PAUSE_SECONDS));
    }
  }

  /**
   * A reply that has begun cannot become an error, so it waits until others free memory. It gets a
   * part after {@link #MAX_CHECKS} nevertheless, because they may never do so.
   */
  private void awaitRoomForStream() {
    if (!awaitsRoom && !isClosed) {
      awaitsRoom = true;
      context.disconnectLargest();
      schedule(
          () -> {
            awaitsRoom = false;
            roomChecks++;
            continueStream();
          },
          CHECK_MILLIS);
    }
  }

  private void checkStream(long takenBefore) {
    watchesStream = false;
    if (isStreamDelayed() && takenBytes() == takenBefore) {
      LOG.warn(
          "client {} is disconnected: it does not read a long reply",
          session.connection().remoteAddress());
      session.connection().closeNow();
    } else {
      continueStream();
    }
  }

  private void scheduleCheck() {
    isCheckScheduled = true;
    long taken = takenBytes();
    schedule(() -> checkProgress(taken), CHECK_MILLIS);
  }

  /** The connection may have moved to another event loop when the time is over. */
  private void schedule(Runnable check, long millis) {
    var _ =
        channel
            .eventLoop()
            .schedule(() -> session.connection().execute(check), millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Checks a client that is not read from because memory is scarce. If it does not read either,
   * both sides wait for each other. Then the largest clients are disconnected, and this client too
   * if that frees too little.
   */
  private void checkProgress(long takenBefore) {
    isCheckScheduled = false;
    if (!channel.isActive() || channel.config().isAutoRead()) {
      return;
    }
    boolean isStalled =
        takenBytes() == takenBefore && waitsForClient() && !context.clientMemory().hasRoom();
    stalledChecks = isStalled ? stalledChecks + 1 : 0;
    if (stalledChecks >= 2 * MAX_CHECKS && sender.bytesInChannel() > 0) {
      LOG.warn(
          "client {} is disconnected: it does not read its replies, and node-memory has no room"
              + " for its requests",
          session.connection().remoteAddress());
      session.connection().closeNow();
    } else if (isStalled && stalledChecks % MAX_CHECKS == 0) {
      context.disconnectLargest();
    }
    resume.run();
  }

  /** How many bytes of replies the socket has taken. */
  private long takenBytes() {
    return session.activity().outputBytes() - sender.bytesInChannel();
  }

  /** Reports larger buffers at once, because an event loop may fill thousands before it sends. */
  void replyWritten() {
    if (replies.directBytes() > accountedBytes + 2 * UNACCOUNTED_BYTES) {
      account();
    }
  }

  /** Reports the connection's memory outside the heap. */
  void account() {
    if (isClosed) {
      return;
    }
    long held = sender.directBytes() + replies.directBytes() + received.directBytes();
    long change = held - accountedBytes;
    if (change == 0 || (held != 0 && Math.abs(change) <= UNACCOUNTED_BYTES)) {
      return;
    }
    context.memory().changed(change);
    accountedBytes = held;
  }

  /**
   * To be called when a part of a request has arrived. Disconnects a client that sends a long
   * request while the memory is full.
   */
  void partReceived() {
    account();
    if (received.directBytes() > UNACCOUNTED_BYTES) {
      closeIfNoMemoryIsLeft();
    }
  }

  /** To be called when the socket did not accept everything. */
  void repliesWait() {
    closeIfNoMemoryIsLeft();
    if (othersFillMemory()) {
      context.disconnectLargest();
    }
  }

  private boolean othersFillMemory() {
    long ownBytes =
        sender.heapBytes()
            + replies.heldBytes()
            + received.readableBytes()
            + requests.charge().bytes();
    return context.clientMemory().isFullWithout(ownBytes);
  }

  private void closeIfNoMemoryIsLeft() {
    if (context.memory().isFullWithout(accountedBytes) && !session.closing()) {
      LOG.warn(
          "client {} is disconnected: node-memory leaves no more memory for network buffers",
          session.connection().remoteAddress());
      session.connection().closeNow();
    }
  }

  /** To be called when the connection has ended. */
  void close() {
    isClosed = true;
    context.memory().changed(-accountedBytes);
    accountedBytes = 0;
    countOpen(-openBytes);
  }
}
