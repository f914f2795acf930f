package dev.rondo.storage.rows;

import org.jspecify.annotations.Nullable;

/** The result of a transaction, which may be null, so that it can be distinguished from none. */
public record Result<T extends @Nullable Object>(T value) {}
