package dev.rondo.cluster.data.replication;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;

/**
 * A whole entry to send, with its bytes, which are encoded once for all replicas.
 *
 * @param bytes as {@link EntryCodec} writes them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EncodedEntry(Entry entry, byte[] bytes) {}
