/**
 * Sends published messages and keyspace events to the nodes that have subscribers. {@code
 * SubscriberService} is the entry point. A {@code MessageStream} carries them to the {@code
 * MessageReceiver} of one node. {@code HeldFilters} and {@code GrantedFilters} track which channels
 * a node may have subscribers for.
 */
@NullMarked
package dev.rondo.server.routing.pubsub;

import org.jspecify.annotations.NullMarked;
