package dev.rondo.storage.store;

/**
 * The result of {@link Store#purgeTombstones}.
 *
 * @param scanned the rows as they were before
 * @param purged how many of them were removed
 */
public record PurgedChunk(ScanChunk scanned, int purged) {}
