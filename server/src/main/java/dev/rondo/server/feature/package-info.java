/**
 * Features of Redis that work between commands: {@code blocking} clients, keyspace {@code events},
 * {@code eviction} and {@code expiry}. Commands reach them only through interfaces, such as {@code
 * Blocking} and {@code DataLimit}.
 */
@NullMarked
package dev.rondo.server.feature;

import org.jspecify.annotations.NullMarked;
