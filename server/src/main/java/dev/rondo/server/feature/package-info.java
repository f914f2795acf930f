/**
 * Features of Redis whose state outlives a command: {@code blocking} clients, keyspace {@code
 * events}, client {@code tracking}, the {@code script} threads, {@code functions}, {@code eviction}
 * and {@code expiry}. Their commands are in {@code command}.
 */
@NullMarked
package dev.rondo.server.feature;

import org.jspecify.annotations.NullMarked;
