/**
 * Where a request enters a cluster. {@code ReplicatedKeyspace} passes it to {@code read}, {@code
 * coordinator} or {@code transaction}.
 *
 * <p>In this module it may use {@code clone}, {@code coordinator}, {@code forward}, {@code
 * keyspace}, {@code peer}, {@code quorum}, {@code read}, {@code replica}, {@code replication},
 * {@code transaction} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.request.dispatch;

import org.jspecify.annotations.NullMarked;
