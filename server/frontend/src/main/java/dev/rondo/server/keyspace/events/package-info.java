/**
 * Keyspace notifications: publishes changes of keys on channels.
 *
 * <p>{@link dev.rondo.server.keyspace.events.KeyspaceNotifications} receives the events of this
 * node's writes and expiries, and publishes those that {@code notify-keyspace-events} selects: to
 * this node's subscribers, and through {@link dev.rondo.server.keyspace.events.RemoteSubscribers}
 * to those of other nodes. All replicas notice an expiry; {@link
 * dev.rondo.server.keyspace.events.MemberExpiries} decides which of them publishes it, and when.
 *
 * <p>In this module it may use {@code config} and {@code session}.
 */
@NullMarked
package dev.rondo.server.keyspace.events;

import org.jspecify.annotations.NullMarked;
