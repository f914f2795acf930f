package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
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

  /**
   * Runs a command of another node, and replies. If a third node coordinates the slot, that node
   * runs it: the sender may not know the holder of the slot's lease, or may suspect it.
   */
  public void run(Message.Forward forward, ReplyTo replyTo) {
    accepted.incrementAndGet(); // before the flag is read, so that a stop waits or this refuses
    ReplyTo counted =
        reply -> {
          replyTo.send(reply);
          accepted.decrementAndGet();
        };
    if (isRefusing) {
      counted.send(
          Message.ForwardReply.refusal(forward.id(), Status.NOT_READY, "a node is stopping"));
    } else {
      runAccepted(forward, counted);
    }
  }

  /** Refuses all later requests of other nodes as not run, before a planned stop. */
  public void refuseNewRequests() {
    isRefusing = true;
  }

  /** Whether all requests of other nodes are answered. */
  public boolean isIdle() {
    return accepted.get() == 0;
  }

  private void runAccepted(Message.Forward forward, ReplyTo replyTo) {
    handler.run(
        forward.command(),
        forward.timeoutMillis(),
        requests.monotonicMillis() - forward.sentMillis(),
        new Completion<>() {
          @Override
          public void success(byte[] reply) {
            replyTo.send(new Message.ForwardReply(forward.id(), Status.OK, reply));
          }

          @Override
          public void failure(Throwable cause) {
            // Each hop takes an eighth of the time, which ends loops. The rest is enough to wait
            // for a lease.
            int left = forward.timeoutMillis() - forward.timeoutMillis() / 8;
            // The sender may have repeated a late command, and a third node cannot measure that
            // delay on a new connection. If the sender still waits, it sends the command again.
            boolean isLate =
                requests.monotonicMillis() - forward.sentMillis() >= OtherAttempt.LATE_MILLIS;
            if (cause instanceof MovedException moved
                && left >= timeoutMillis * 2L / 3
                && !isLate
                && state.isLive(moved.coordinator())) {
              forward(
                  moved.coordinator(),
                  forward.command(),
                  forward.sentMillis(),
                  left,
                  null,
                  relayed());
            } else {
              refuse(cause);
            }
          }

          private void refuse(Throwable cause) {
            Status status = Status.FAILED;
            String reason = "";
            if (cause instanceof ClusterException known) {
              reason = String.valueOf(known.getMessage());
              status =
                  switch (known.kind()) {
                    case UNAVAILABLE -> Status.NOT_READY;
                    case OVERLOADED -> Status.OVERLOADED;
                    case TIMEOUT, TOO_FEW_REPLICAS -> Status.FAILED;
                  };
            }
            replyTo.send(Message.ForwardReply.refusal(forward.id(), status, reason));
          }

          private Completion<byte[]> relayed() {
            return new Completion<>() {
              @Override
              public void success(byte[] reply) {
                replyTo.send(new Message.ForwardReply(forward.id(), Status.OK, reply));
              }

              @Override
              public void failure(Throwable cause) {
                refuse(cause);
              }
            };
          }
        });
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
      done.failure(notApplied("node " + to + " cannot be reached"));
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
      done.failure(overloaded("too many requests wait for node " + to));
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
              done.failure(mayBeApplied("node " + to + " sent an unexpected reply"));
            } else if (forwarded.status() == Status.OK) {
              done.success(forwarded.reply());
            } else {
              done.failure(refusedBy(to, forwarded));
            }
          }

          @Override
          public void failed(Requests.Failure failure) {
            done.failure(
                switch (failure) {
                  case UNSENT -> notApplied("node " + to + " cannot be reached");
                  case OVERLOADED -> overloaded("too many requests wait for node " + to);
                  case BROKEN, LATE -> mayBeApplied("node " + to + " did not answer");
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

  private static ClusterException refusedBy(NodeId node, Message.ForwardReply reply) {
    String reason = reply.reason();
    return switch (reply.status()) {
      case FAILED -> mayBeApplied(reason.isEmpty() ? "node " + node + " failed" : reason);
      case OVERLOADED -> overloaded(reason.isEmpty() ? "node " + node + " is overloaded" : reason);
      case OK, NOT_MINE, NOT_READY, NEEDS_ENTRY, UNREADABLE, SUPERSEDED, OK_LEASED, OK_HOLDER ->
          reason.equals(new TooLongException().getMessage())
              ? new TooLongException()
              : notApplied(
                  reason.isEmpty() ? "node " + node + " refused: " + reply.status() : reason);
    };
  }

  private static ClusterException notApplied(String message) {
    return new ClusterException(ClusterException.Kind.UNAVAILABLE, message);
  }

  private static ClusterException overloaded(String message) {
    return new ClusterException(ClusterException.Kind.OVERLOADED, message);
  }

  private static ClusterException mayBeApplied(String message) {
    return new ClusterException(ClusterException.Kind.TIMEOUT, message);
  }
}
