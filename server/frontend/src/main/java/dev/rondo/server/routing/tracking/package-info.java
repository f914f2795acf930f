/** Client tracking across nodes: sends invalidations to the node whose client has read a key. */
@NullMarked
package dev.rondo.server.routing.tracking;

import org.jspecify.annotations.NullMarked;
