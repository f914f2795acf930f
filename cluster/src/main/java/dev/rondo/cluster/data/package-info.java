/**
 * The copies of the keys. Command handlers see them through {@code keyspace}. The package {@code
 * replica} has this node's copies, {@code vectorclock} gives them versions, and {@code replication}
 * exchanges them with other nodes. The package {@code flush} empties a database on all nodes, and
 * {@code undo} restores it.
 */
@NullMarked
package dev.rondo.cluster.data;

import org.jspecify.annotations.NullMarked;
