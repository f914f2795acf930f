package dev.rondo.storage.store;

import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * A write that another node is missing.
 *
 * @param sequence its position in the log of hints for that node, higher than those of all earlier
 *     ones; never 0
 * @param key the key that was written
 * @param row the entry to send, as {@link dev.rondo.storage.entry.EntryCodec} encodes it; null when
 *     this node's present row is to be sent
 */
@SuppressWarnings("ArrayRecordComponent") // read once and sent, never compared
public record Hint(long sequence, Key key, byte @Nullable [] row) {}
