package dev.rondo.server.routing.pubsub;

import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.keyspace.events.RemoteSubscribers;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest.Events;
import dev.rondo.server.routing.peer.ForwardRequest.LeaseFilter;
import dev.rondo.server.routing.peer.ForwardRequest.Publish;
import dev.rondo.server.routing.peer.ForwardRequest.RevokeFilter;
import dev.rondo.server.routing.peer.ForwardRequest.Subscribers;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;

/**
 * Pub/sub between nodes: delivers the messages of other nodes, and creates the senders of this
 * node's.
 */
public final class SubscriberService {
  private final Peers peers;
  private final Subscriptions subscriptions;
  private final HeldFilters held;
  private final GrantedFilters granted;

  public SubscriberService(Peers peers, Subscriptions subscriptions) {
    this.peers = peers;
    this.subscriptions = subscriptions;
    this.held = new HeldFilters(peers);
    this.granted = new GrantedFilters(peers, subscriptions);
  }

  /** Creates a sender of published messages. */
  public Broadcast newBroadcast() {
    return new ClusterBroadcast(peers, held, granted);
  }

  /** Creates a sender of keyspace events. */
  public RemoteSubscribers newEventBroadcast() {
    return new EventBroadcast(peers.state(), peers.forwarder(), held);
  }

  public void addHandlers(RequestHandlers table) {
    table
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
