package dev.rondo.cluster.replication;

import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;

/**
 * An entry to send, with its bytes, which are encoded once for all replicas.
 *
 * @param entry the loaded entry; if this is a delta, only its version
 * @param bytes as {@link EntryCodec} or {@link EntryDeltaCodec} writes them
 * @param isDelta whether it has only the changed elements, for replicas that have seen all previous
 *     writes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record EncodedEntry(Entry entry, byte[] bytes, boolean isDelta) {
  public static EncodedEntry whole(Entry entry, Replica local) {
    return new EncodedEntry(entry, local.encoding().encode(entry), false);
  }

  public static EncodedEntry of(Entry entry, EntryDelta delta) {
    return new EncodedEntry(entry, EntryDeltaCodec.encode(delta), true);
  }
}
