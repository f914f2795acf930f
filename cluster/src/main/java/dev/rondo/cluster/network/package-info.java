/**
 * How nodes reach each other. The package {@code transport} has the messages, and {@code netty} the
 * sockets. Requests to other nodes and their limits are in {@code peer}.
 */
@NullMarked
package dev.rondo.cluster.network;

import org.jspecify.annotations.NullMarked;
