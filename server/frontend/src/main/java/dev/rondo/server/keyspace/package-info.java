/**
 * What happens to the keyspace between commands: {@code blocking} clients that wait for keys,
 * keyspace {@code events}, {@code eviction} and {@code expiry}. Commands reach them only through
 * interfaces, such as {@code Blocking} and {@code DataLimit}.
 */
@NullMarked
package dev.rondo.server.keyspace;

import org.jspecify.annotations.NullMarked;
