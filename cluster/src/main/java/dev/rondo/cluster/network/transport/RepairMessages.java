package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.WriteMessages.Write;
import dev.rondo.cluster.network.transport.WriteMessages.WriteReply;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.SlotLeaves;

/**
 * The messages that anti-entropy sends. A request without a reply of its own gets a {@link
 * WriteReply}.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public interface RepairMessages {
  /**
   * Asks a replica for hashes of its rows.
   *
   * @param leaves false for one hash of each slot; true for all leaves of {@code firstSlot} alone
   * @param lastSlot included
   */
  record Hashes(long id, long epoch, boolean leaves, int firstSlot, int lastSlot)
      implements Request {
    static final Kind<Hashes, MessageReader> KIND =
        new Kind<>(
            20,
            (m, out) ->
                out.varint(m.id)
                    .varint(m.epoch)
                    .flag(m.leaves)
                    .varint(m.firstSlot)
                    .varint(m.lastSlot),
            in -> new Hashes(in.varint(), in.varint(), in.flag(), in.slot(), in.slot()));

    public Hashes {
      if (firstSlot > lastSlot || (leaves && firstSlot < lastSlot)) {
        throw new IllegalArgumentException("no slots " + firstSlot + " to " + lastSlot);
      }
    }
  }

  /**
   * The reply to {@link Hashes}.
   *
   * @param hashes 8 bytes each; empty unless OK
   */
  record HashesReply(long id, Status status, byte[] hashes) implements Reply {
    static final Kind<HashesReply, MessageReader> KIND =
        new Kind<>(
            21,
            (m, out) -> out.varint(m.id).constant(m.status).tail(m.hashes),
            in -> new HashesReply(in.varint(), in.status(), in.tail()));
  }

  /**
   * Asks a replica for the keys and versions in a leaf.
   *
   * @param cursor where to continue; 0 for the beginning
   */
  record Versions(long id, long epoch, int slot, int leaf, long cursor) implements Request {
    static final Kind<Versions, MessageReader> KIND =
        new Kind<>(
            22,
            (m, out) ->
                out.varint(m.id).varint(m.epoch).varint(m.slot).varint(m.leaf).varint(m.cursor),
            in ->
                new Versions(
                    in.varint(), in.varint(), in.slot(), in.below(SlotLeaves.COUNT), in.varint()));
  }

  /**
   * The reply to {@link Versions}.
   *
   * @param nextCursor where to continue; 0 at the end
   * @param settledUpTo see {@link dev.rondo.storage.store.MerkleStore#settledUpTo(int)}
   * @param rows as {@code dev.rondo.cluster.repair.antientropy.RowList} writes them; empty unless
   *     OK
   */
  record VersionsReply(long id, Status status, long nextCursor, long settledUpTo, byte[] rows)
      implements Reply {
    static final Kind<VersionsReply, MessageReader> KIND =
        new Kind<>(
            23,
            (m, out) ->
                out.varint(m.id)
                    .constant(m.status)
                    .varint(m.nextCursor)
                    .varint(m.settledUpTo)
                    .tail(m.rows),
            in -> new VersionsReply(in.varint(), in.status(), in.varint(), in.varint(), in.tail()));
  }

  /**
   * Asks a node to promise that it gives no new write a number up to {@code upTo}, and that no such
   * write of it is still in flight or kept as a hint.
   */
  record Promise(long id, long upTo) implements Request {
    static final Kind<Promise, MessageReader> KIND =
        new Kind<>(
            24,
            (m, out) -> out.varint(m.id).varint(m.upTo),
            in -> new Promise(in.varint(), in.varint()));
  }

  /**
   * Notifies a replica that slots are settled up to an event.
   *
   * @param slots 2 bytes each
   */
  record Settle(long id, long epoch, long upTo, byte[] slots) implements Request {
    static final Kind<Settle, MessageReader> KIND =
        new Kind<>(
            25,
            (m, out) -> out.varint(m.id).varint(m.epoch).varint(m.upTo).tail(m.slots),
            in -> new Settle(in.varint(), in.varint(), in.varint(), in.tail()));
  }

  /**
   * Merges a row into a replica after a comparison. Unlike a {@link Write}, it asserts that the row
   * is live, although the slot is settled up to a later event than the row has seen.
   *
   * @param settledUpTo up to which event the sender's slot was settled at the comparison: if the
   *     receiver's slot is settled further, the row may have been deleted since
   */
  record RepairRow(long id, long epoch, long settledUpTo, Key key, byte[] row) implements Request {
    static final Kind<RepairRow, MessageReader> KIND =
        new Kind<>(
            26,
            (m, out) ->
                out.varint(m.id).varint(m.epoch).varint(m.settledUpTo).lastKey(m.key).tail(m.row),
            in -> new RepairRow(in.varint(), in.varint(), in.varint(), in.key(), in.tail()));
  }

  /**
   * Notifies a replica that its row of a key should have been purged. The receiver drops the row
   * unless it has seen a later event, or its own slot is settled up to that event.
   */
  record PurgeRow(long id, long epoch, long upTo, Key key) implements Request {
    static final Kind<PurgeRow, MessageReader> KIND =
        new Kind<>(
            27,
            (m, out) -> out.varint(m.id).varint(m.epoch).varint(m.upTo).lastKey(m.key),
            in -> new PurgeRow(in.varint(), in.varint(), in.varint(), in.key()));
  }
}
