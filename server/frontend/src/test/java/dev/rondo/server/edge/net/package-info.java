/** Tests of client connections without sockets: the test controls channels, gate and store. */
@NullMarked
package dev.rondo.server.edge.net;

import org.jspecify.annotations.NullMarked;
