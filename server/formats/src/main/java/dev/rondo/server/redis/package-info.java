/**
 * Redis's formats and languages, as libraries: the {@code syntax} of arguments, {@code rdb} dumps,
 * {@code lua}, a server's {@code reply}, and {@code bulk} loading. They use no other part of the
 * server.
 */
@NullMarked
package dev.rondo.server.redis;

import org.jspecify.annotations.NullMarked;
