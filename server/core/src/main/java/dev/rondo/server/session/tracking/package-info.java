/**
 * Client-side caching (CLIENT TRACKING): notifies clients when a key that they have read has
 * changed.
 *
 * <p>{@link dev.rondo.server.session.tracking.TrackedKeys} records which client reads which key,
 * before the read. It receives every change of this node's copies as a {@link
 * dev.rondo.cluster.data.replica.PutListener}, and sends {@link
 * dev.rondo.server.session.tracking.Invalidations}. A node without a copy of a key is notified by
 * the node that coordinates the key's writes; see {@code RemoteTracking} in {@code
 * dev.rondo.server.routing}.
 *
 * <p>An invalidation is sent after all replies that the connection still owes. So no old value
 * arrives after its invalidation. When another node fails, everything is invalidated, because that
 * node may not have sent its last records.
 */
@NullMarked
package dev.rondo.server.session.tracking;

import org.jspecify.annotations.NullMarked;
