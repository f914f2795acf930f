/**
 * The cluster metadata: users, functions, settings and events in one map, of which every node has a
 * copy. The later change of a key wins. {@link dev.rondo.server.metadata.Metadata} is a node's
 * copy, and {@code server/METADATA.md} specifies it.
 *
 * <p>In this module it may use {@code json}.
 */
@NullMarked
package dev.rondo.server.metadata;

import org.jspecify.annotations.NullMarked;
