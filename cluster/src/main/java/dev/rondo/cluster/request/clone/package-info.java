/**
 * Copies of large collections. The elements are not sent with the write: the replicas of the new
 * key fetch a <i>clone</i> of the collection in steps ({@link
 * dev.rondo.cluster.request.clone.CloneDelivery}).
 *
 * <p>In this module it may use {@code keyspace}, {@code peer}, {@code quorum}, {@code replica},
 * {@code replication}, {@code transport} and {@code vectorclock}.
 */
@NullMarked
package dev.rondo.cluster.request.clone;

import org.jspecify.annotations.NullMarked;
