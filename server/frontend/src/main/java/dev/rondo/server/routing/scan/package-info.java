/**
 * Scans, counts and flushes the keys of all nodes. {@code FanOutKeyspace} sends the requests,
 * {@code QuorumScan} and {@code QuorumCount} combine the replies, and {@code OwnKeys} gives them.
 */
@NullMarked
package dev.rondo.server.routing.scan;

import org.jspecify.annotations.NullMarked;
