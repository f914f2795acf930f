package dev.rondo.cluster.forward;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Sends clients' commands to other nodes, and runs those of other nodes. Thread-safe. */
public final class PeerForwarder implements Forwarder {
  /** An hour, because scripts have no time limit. */
  private static final int LONG_MILLIS = 60 * 60 * 1000;

  private final ClusterState state;
  private final Requests requests;
  private final ForwardHandler handler;
  private final int timeoutMillis;

  /** The requests of other nodes that are not answered yet. */
  private final AtomicInteger accepted = new AtomicInteger();

  private volatile boolean isRefusing;

  /**
   * @param handler runs commands of other nodes here
   * @param timeoutMillis how long another node may take
   */
  public PeerForwarder(
      ClusterState state, Requests requests, ForwardHandler handler, long timeoutMillis) {
    this.state = state;
    this.requests = requests;
    this.handler = handler;
    this.timeoutMillis = Math.toIntExact(timeoutMillis);
  }

  /** Runs a request of another node, and replies. */
  public void run(NodeId from, Message.Forward forward, ReplyTo replyTo) {
    accepted.incrementAndGet(); // before the flag is read, so that a stop waits or this refuses
    Completion<byte[]> done = new Answer(from, forward, replyTo);
    if (isRefusing) {
      done.failure(ClusterException.unavailable("a node is stopping"));
    } else {
      handler.run(forward.command(), forward.timeoutMillis(), lateMillis(forward), done);
    }
  }

  /** Prepares for the requests among some messages. */
  public void prefetch(List<Message> messages) {
    List<byte[]> commands = new ArrayList<>(messages.size());
    for (Message message : messages) {
      if (message instanceof Message.Forward forward) {
        commands.add(forward.command());
      }
    }
    if (commands.size() > 1) {
      handler.prefetch(commands);
    }
  }

  private long lateMillis(Message.Forward forward) {
    return requests.monotonicMillis() - forward.sentMillis();
  }

  /** Refuses all later requests of other nodes as not run, before a planned stop. */
  public void refuseNewRequests() {
    isRefusing = true;
  }

  /** Whether all requests of other nodes are answered. */
  public boolean isIdle() {
    return accepted.get() == 0;
  }

  /** Sends the reply to another node's request. */
  private final class Answer implements Completion<byte[]> {
    private final NodeId to;
    private final Message.Forward request;
    private final ReplyTo replyTo;

    Answer(NodeId to, Message.Forward request, ReplyTo replyTo) {
      this.to = to;
      this.request = request;
      this.replyTo = replyTo;
    }

    @Override
    public void success(byte[] reply) {
      send(new Message.ForwardReply(request.id(), Status.OK, reply));
    }

    @Override
    public void failure(Throwable cause) {
      // a member that is not known yet may be sending a claim, which must not be passed on
      int left =
          state.isUpgraded(to) || state.addressOf(to) == null
              ? 0
              : PreviousRelease.millisToPassOn(request, lateMillis(request), timeoutMillis);
      if (left > 0 && cause instanceof MovedException moved && state.isLive(moved.coordinator())) {
        forward(
            moved.coordinator(),
            request.command(),
            request.sentMillis(),
            left,
            null,
            Completions.of(this::success, this::refuse));
      } else {
        refuse(cause);
      }
    }

    private void refuse(Throwable cause) {
      send(
          Refusals.encode(
              request.id(), state.isUpgraded(to) ? cause : PreviousRelease.asSent(cause)));
    }

    private void send(Message.ForwardReply reply) {
      replyTo.send(reply);
      accepted.decrementAndGet();
    }
  }

  @Override
  public void forward(NodeId to, byte[] command, Completion<byte[]> done) {
    forward(to, command, timeoutMillis, null, done);
  }

  @Override
  public void forwardLong(NodeId to, byte[] command, Completion<byte[]> done) {
    if (state.isLive(to)) {
      forward(to, command, Math.max(timeoutMillis, LONG_MILLIS), null, done);
    } else {
      // no later suspicion would end it
      done.failure(ClusterException.unavailable("node " + to + " cannot be reached"));
    }
  }

  @Override
  public void forwardRead(NodeId to, byte[] command, Runnable slow, Completion<byte[]> done) {
    forward(to, command, timeoutMillis, slow, done);
  }

  private void forward(
      NodeId to,
      byte[] command,
      int timeoutMillis,
      @Nullable Runnable slow,
      Completion<byte[]> done) {
    forward(to, command, requests.monotonicMillis(), timeoutMillis, slow, done);
  }

  /**
   * @param sentMillis when the client's node sent it, on this node's monotonic clock
   * @param slow null for a command that may write
   */
  private void forward(
      NodeId to,
      byte[] command,
      long sentMillis,
      int timeoutMillis,
      @Nullable Runnable slow,
      Completion<byte[]> done) {
    if (!requests.hasRoomFor(to)) {
      done.failure(ClusterException.overloaded("too many requests wait for node " + to));
      return;
    }
    boolean wasLive = state.isLive(to);
    requests.send(
        to,
        state.addressOf(to),
        ConnectionClass.DATA,
        requests.deadlineIn(timeoutMillis),
        id -> new Message.Forward(id, state.epoch(), sentMillis, timeoutMillis, command),
        new Requests.Outcome() {
          @Override
          public void replied(Message.Reply reply) {
            if (!(reply instanceof Message.ForwardReply forwarded)) {
              done.failure(ClusterException.timeout("node " + to + " sent an unexpected reply"));
            } else if (forwarded.status() == Status.OK) {
              done.success(forwarded.reply());
            } else {
              done.failure(PreviousRelease.asReceived(Refusals.decode(to, forwarded)));
            }
          }

          @Override
          public void failed(Requests.Failure failure) {
            done.failure(
                switch (failure) {
                  case UNSENT -> ClusterException.unavailable("node " + to + " cannot be reached");
                  case OVERLOADED ->
                      ClusterException.overloaded("too many requests wait for node " + to);
                  case BROKEN, LATE -> ClusterException.timeout("node " + to + " did not answer");
                });
          }

          @Override
          public boolean isRead() {
            return slow != null;
          }

          @Override
          public void slow() {
            if (slow != null) {
              slow.run();
            }
          }
        });
    if (wasLive && !state.isLive(to)) {
      requests.disconnected(to); // the suspicion ended its requests just before this one began
    }
  }
}
