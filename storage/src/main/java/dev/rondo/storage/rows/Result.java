package dev.rondo.storage.rows;

import org.jspecify.annotations.Nullable;

/** Wraps the result of a transaction, so that a null result differs from no result. */
public record Result<T extends @Nullable Object>(T value) {}
