package dev.rondo.server.routing;

import dev.rondo.server.routing.ForwardRequest.Events;
import dev.rondo.server.routing.ForwardRequest.Publish;
import dev.rondo.server.routing.ForwardRequest.Subscribers;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;

/** Delivers the messages of other nodes to this node's subscribers, and counts the subscribers. */
public record SubscriberService(Subscriptions subscriptions) implements RequestHandlers.Feature {
  @Override
  public void addHandlers(RequestHandlers table) {
    table
        .notice(Publish.class, m -> subscriptions.publish(m.kind(), m.channel(), m.message()))
        .notice(Events.class, m -> m.notifications().forEach(e -> e.publish(subscriptions)))
        .on(Subscribers.class, (at, asked, done) -> subscribers(asked, done));
  }

  private void subscribers(Subscribers asked, Completion<byte[]> done) {
    done.success(ForwardReplyCodec.counts(subscriptions.subscribers(asked.kind(), asked.names())));
  }
}
