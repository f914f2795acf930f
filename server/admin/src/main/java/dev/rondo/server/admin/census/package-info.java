/**
 * Finds out what fills the store. On demand, each node's {@link
 * dev.rondo.server.admin.census.Census} counts the keys of its share of the slots by prefix, and
 * looks for large values. {@link dev.rondo.server.admin.census.ClusterKeys} adds up the results.
 *
 * <p>In this module it may use {@code capacity} and {@code doctor}.
 */
@NullMarked
package dev.rondo.server.admin.census;

import org.jspecify.annotations.NullMarked;
