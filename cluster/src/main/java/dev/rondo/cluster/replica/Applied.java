package dev.rondo.cluster.replica;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import org.jspecify.annotations.Nullable;

/**
 * What an {@link dev.rondo.cluster.keyspace.Update} did to this node's copy of a key.
 *
 * @param result the update's result
 * @param written the entry as it is stored now, a tombstone included; null when nothing changed or
 *     the row was purged
 * @param delta the changed part of a large entry; {@code written} then has no usable contents,
 *     which have to be read again. Null when the whole entry is to be sent
 * @param <T> the type of the result
 */
public record Applied<T extends @Nullable Object>(
    T result, @Nullable Entry written, @Nullable EntryDelta delta) {}
