package dev.rondo.server.routing.peer;

import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.BitSet;

/**
 * One node's part of a scan.
 *
 * @param chunk the node's live keys, and its rows with a write intent
 * @param refused the slots for which the node's rows do not count, for example after they have
 *     moved
 */
public record ReplicaChunk(ScanChunk chunk, BitSet refused) {
  /** The position after the last slot. Unlike {@link ScanChunk#END}, it compares as the highest. */
  public static final long END = ScanChunk.cursorAt(Slots.COUNT, 0);

  /** The position up to which the node has listed its rows, exclusive. */
  public long end() {
    return chunk.nextCursor() == ScanChunk.END ? END : chunk.nextCursor();
  }

  public byte[] encode() {
    return ForwardReplyCodec.chunk(ForwardReplyCodec.begin().bytes(refused.toByteArray()), chunk);
  }

  public static ReplicaChunk decode(int database, byte[] bytes) {
    return ForwardReplyCodec.decode(
        bytes,
        in -> {
          BitSet refused = RequestReader.slots(in);
          return new ReplicaChunk(ForwardReplyCodec.chunk(database, in), refused);
        });
  }
}
