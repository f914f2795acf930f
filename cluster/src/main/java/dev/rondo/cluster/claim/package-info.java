/**
 * Commands over keys with several coordinators. A {@link
 * dev.rondo.cluster.claim.ClaimedTransaction} claims its keys through the {@link
 * dev.rondo.cluster.claim.ClaimService} of each coordinator, runs on a view of their entries, and
 * lets the coordinators write the result. A large collection is not sent with the write: the
 * replicas of its new key fetch a <i>clone</i> of it ({@link
 * dev.rondo.cluster.claim.CloneDelivery}). Work that only reads needs no claims ({@link
 * dev.rondo.cluster.claim.MajorityRead}).
 *
 * <p>In this module it may use {@code coordinator}, {@code forward}, {@code keyspace}, {@code
 * peer}, {@code quorum}, {@code read}, {@code replica}, {@code replication} and {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.claim;

import org.jspecify.annotations.NullMarked;
