/** Exchanges the cluster metadata with the other nodes; see {@code server/METADATA.md}. */
@NullMarked
package dev.rondo.server.routing.metadata;

import org.jspecify.annotations.NullMarked;
