/**
 * Where clients meet a node: connections ({@code net}, {@code tls}), and failover to another node
 * ({@code sentinel}, {@code drain}). The state of a client is in {@code session}.
 */
@NullMarked
package dev.rondo.server.edge;

import org.jspecify.annotations.NullMarked;
