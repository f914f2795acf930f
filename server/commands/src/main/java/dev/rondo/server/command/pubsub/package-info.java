/**
 * SUBSCRIBE, PUBLISH, PUBSUB and similar commands.
 *
 * <p>Each node knows the subscriptions of its own clients ({@link
 * dev.rondo.server.session.Subscriptions}). A published message is sent to them at once, and to the
 * other nodes through {@link dev.rondo.server.command.pubsub.Broadcast}. Messages are not stored.
 */
@NullMarked
package dev.rondo.server.command.pubsub;

import org.jspecify.annotations.NullMarked;
