/**
 * FLUSHDB and FLUSHALL in a cluster; {@code cluster/FLUSH.md} has the protocol.
 *
 * <pre>
 *   FlushRun      the coordinator's four steps: drain, hold, apply, end
 *   FlushMember   a member's part: holds requests, applies flushes, finishes interrupted ones
 *     +- FlushDrain    waits for commits and writes in flight
 *     +- FlushInquiry  asks the other members for an outcome that this node has missed
 *     +- FlushSweep    deletes the rows one by one if later ones have to stay
 *     +- FlushFile     remembers an unfinished flush across a restart
 * </pre>
 *
 * <p>In this module it may use {@code keyspace}, {@code peer}, {@code replica} and {@code
 * transport}.
 */
@NullMarked
package dev.rondo.cluster.data.flush;

import org.jspecify.annotations.NullMarked;
