/**
 * Encrypted connections: reads certificates and keys, replaces them while the node runs, and gives
 * each new connection its TLS handler. Knows nothing of commands; {@code net} and the cluster's
 * connections use it.
 *
 * <p>In this module it may use {@code config} and {@code syntax}.
 */
@NullMarked
package dev.rondo.server.edge.tls;

import org.jspecify.annotations.NullMarked;
