/**
 * What command handlers see of the data: the {@link dev.rondo.cluster.data.keyspace.Keyspace}, the
 * pure updates and transactions that change it, and the locks and turns that these wait for.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.cluster.data.keyspace;

import org.jspecify.annotations.NullMarked;
