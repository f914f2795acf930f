package dev.rondo.server.routing.pubsub;

import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.keyspace.events.RemoteSubscribers;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Events;
import dev.rondo.server.routing.peer.ForwardRequest.LeaseFilter;
import dev.rondo.server.routing.peer.ForwardRequest.Publish;
import dev.rondo.server.routing.peer.ForwardRequest.RevokeFilter;
import dev.rondo.server.routing.peer.ForwardRequest.Subscribers;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;
import java.time.InstantSource;
import java.util.function.LongUnaryOperator;

/** Pub/sub between nodes: delivers the messages of other nodes, and sends this node's. */
public final class SubscriberService {

  private final Subscriptions subscriptions;
  private final HeldFilters held;
  private final GrantedFilters granted;
  private final ClusterBroadcast broadcast;
  private final MessageReceiver receiver;

  public SubscriberService(
      Peers peers,
      Subscriptions subscriptions,
      InstantSource clock,
      LongUnaryOperator machineOffsetNanos) {
    this.subscriptions = subscriptions;
    this.held = new HeldFilters(peers, machineOffsetNanos);
    this.granted = new GrantedFilters(peers, subscriptions);
    this.broadcast = new ClusterBroadcast(peers, held, granted);
    this.receiver = new MessageReceiver(peers, subscriptions, clock);
  }

  /** The sender of published messages. */
  public Broadcast broadcast() {
    return broadcast;
  }

  /** The sender of keyspace events. */
  public RemoteSubscribers eventBroadcast() {
    return broadcast;
  }

  /**
   * Runs a task when the nodes of all regions know that they have all messages of this node, or
   * stay silent.
   */
  public void beforeStop(Runnable task) {
    broadcast.rest(task);
  }

  public void addHandlers(RequestHandlers table) {
    table
        .on(
            ForwardRequest.Messages.class,
            (_, batch, done) ->
                done.successWithoutCommit(ForwardReplyCodec.receivers(receiver.receive(batch))))
        .on(
            ForwardRequest.Receivers.class,
            (_, asked, done) ->
                done.successWithoutCommit(
                    ForwardReplyCodec.number(
                        subscriptions.receivers(asked.kind(), asked.channel()))))
        .notice(Publish.class, m -> subscriptions.publish(m.kind(), m.channel(), m.message()))
        .notice(Events.class, m -> m.notifications().forEach(e -> e.publish(subscriptions)))
        .on(
            LeaseFilter.class,
            (_, asked, done) ->
                done.success(ForwardReplyCodec.filter(granted.grant(asked.holder()))))
        .notice(RevokeFilter.class, m -> held.revoke(m.grantor()))
        .on(Subscribers.class, (_, asked, done) -> subscribers(asked, done));
  }

  private void subscribers(Subscribers asked, Completion<byte[]> done) {
    done.success(ForwardReplyCodec.counts(subscriptions.subscribers(asked.kind(), asked.names())));
  }
}
