package dev.rondo.cluster.membership.relay;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.RelayMessages;
import dev.rondo.cluster.network.transport.RelayMessages.Relay;
import dev.rondo.cluster.network.transport.RelayMessages.RelayReply;

/** Passes relayed messages and their replies on, or unpacks them at their end. Thread-safe. */
public final class RelayService {

  private final ClusterState state;
  private final Requests requests;
  private final Timers timers;
  private final RelayingTransport paths;
  private final Inbox inbox;

  public RelayService(
      ClusterState state, Requests requests, Timers timers, RelayingTransport paths, Inbox inbox) {
    this.state = state;
    this.requests = requests;
    this.timers = timers;
    this.paths = paths;
    this.inbox = inbox;
  }

  public void receive(Relay relay, ReplyTo replyTo) {
    if (relay.to().equals(state.self())) {
      unpack(relay, replyTo);
    } else if (state.isLive(relay.to()) && !paths.isRelayed(relay.to())) {
      passOn(relay, replyTo);
    } else {
      replyTo.send(new RelayReply(relay.id(), relay.to(), Status.NOT_READY, null));
    }
  }

  private void unpack(Relay relay, ReplyTo replyTo) {
    // both hops have added their delays to the time of the outer message
    Message message =
        relay.message() instanceof Message.Timed timed
            ? timed.sentAt(relay.sentMillis())
            : relay.message();
    inbox.receive(relay.from(), message, new ThroughRelay(relay, replyTo));
    if (!(message instanceof Message.Request)) {
      replyTo.send(new RelayReply(relay.id(), relay.to(), Status.OK, null));
    }
  }

  private record ThroughRelay(Relay relay, ReplyTo hop) implements ReplyTo {
    @Override
    public void send(Message.Reply reply) {
      hop.send(new RelayReply(relay.id(), relay.to(), Status.OK, reply));
    }

    @Override
    public boolean isRelayed() {
      return true;
    }
  }

  private void passOn(Relay relay, ReplyTo replyTo) {
    requests.send(
        relay.to(),
        state.addressOf(relay.to()),
        relay.connectionClass(),
        timers.deadlineIn(relay.timeoutMillis()),
        relay::withId,
        new Requests.Outcome() {
          // The reply to a part may meet a failure, which has answered all parts.
          @GuardedBy("this")
          private boolean hasFailed;

          @Override
          public synchronized void replied(Message.Reply reply) {
            if (hasFailed) {
              return;
            }
            if (reply instanceof RelayReply relayed) {
              replyTo.send(
                  new RelayReply(relay.id(), relay.to(), relayed.status(), relayed.reply()));
            } else {
              failed(Requests.Failure.LATE); // the connection has refused it as too old
            }
          }

          @Override
          public synchronized void failed(Requests.Failure failure) {
            hasFailed = true;
            Status status =
                switch (failure) {
                  case UNSENT, OVERLOADED -> Status.NOT_READY;
                  case BROKEN, LATE -> Status.FAILED;
                };
            replyTo.send(new RelayReply(relay.id(), relay.to(), status, null));
          }
        });
  }

  /**
   * Handles a reply.
   *
   * @param hop the node that sent it to this one
   */
  public void replied(NodeId hop, RelayReply relayed) {
    if (hop.equals(relayed.from())) {
      requests.replied(hop, relayed); // to a second hop, or to a probe of the direct link
    } else if (relayed.reply() != null) {
      paths.answered(relayed.from(), hop);
      requests.replied(relayed.from(), relayed.reply());
    } else if (relayed.status() == Status.NOT_READY) {
      requests.unsent(relayed.id());
    } else {
      requests.lost(relayed.id());
    }
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table
        .on(RelayMessages.Relay.class, (_, relay, replyTo) -> receive(relay, replyTo))
        .on(RelayMessages.RelayReply.class, (from, reply, _) -> replied(from, reply));
  }
}
