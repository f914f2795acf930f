/**
 * Undoes FLUSHDB and FLUSHALL; {@code cluster/UNDO.md} has the protocol.
 *
 * <pre>
 *   FlushUndo       lists the flushes, and undoes one chunk of keys at a time
 *     +- SingleUndo    on a single node
 *     +- ClusterUndo   sends each chunk to the coordinator of its slots
 *   UndoStep        one chunk: compares the FlushedCopy of each replica, and reads the latest rows
 *     +- KeyUndo       one key, through all its flushes
 *          +- KeyRestore  the write, which yields to later writes and deletions
 * </pre>
 *
 * <p>In this module it may use {@code keyspace}, {@code peer}, {@code replica}, {@code ring} and
 * {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.data.undo;

import org.jspecify.annotations.NullMarked;
