/**
 * This node's copies of the keys. The {@link dev.rondo.cluster.data.replica.Replica} applies an
 * update under the key's lock, advances the entry's vector clock, stores the result and notifies
 * listeners. It also merges what other replicas have written.
 *
 * <p>It sends no messages.
 *
 * <p>In this module it may use {@code keyspace} and {@code vectorclock}.
 */
@NullMarked
package dev.rondo.cluster.data.replica;

import org.jspecify.annotations.NullMarked;
