/**
 * Where clients meet a node: connections ({@code net}, {@code tls}), each client's {@code session},
 * rights ({@code acl}) and {@code consistency} levels, and the ways to another node ({@code
 * sentinel}, {@code drain}).
 */
@NullMarked
package dev.rondo.server.edge;

import org.jspecify.annotations.NullMarked;
