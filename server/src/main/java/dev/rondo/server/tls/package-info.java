/**
 * Encrypted connections: reads certificates and keys, replaces them while the node runs, and gives
 * each new connection its TLS handler. Knows nothing of commands; {@code net} and the cluster's
 * connections use it.
 *
 * <p>In this module it may use {@code config} and {@code text}.
 */
@NullMarked
package dev.rondo.server.tls;

import org.jspecify.annotations.NullMarked;
