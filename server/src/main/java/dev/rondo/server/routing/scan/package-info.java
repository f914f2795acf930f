/**
 * Scans, counts and flushes the keys of all nodes. {@code FanOutKeyspace} sends the requests and
 * combines the replies, and {@code KeyspaceService} answers them.
 */
@NullMarked
package dev.rondo.server.routing.scan;

import org.jspecify.annotations.NullMarked;
