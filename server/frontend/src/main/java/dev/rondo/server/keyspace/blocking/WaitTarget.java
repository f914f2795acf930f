package dev.rondo.server.keyspace.blocking;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.key.Key;

/** A condition to wait for: a key holds a value of a given type. */
public record WaitTarget(Key key, DataType type) {}
