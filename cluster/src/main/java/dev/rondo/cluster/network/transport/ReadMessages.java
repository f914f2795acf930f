package dev.rondo.cluster.network.transport;

import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Reply;
import dev.rondo.cluster.network.transport.Message.Request;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/** The messages that read a replica's copy of a key. */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public interface ReadMessages {
  /**
   * Reads a replica's copy of a key.
   *
   * @param epoch the sender's ring
   * @param kind which part of the entry is needed
   */
  record Read(long id, long epoch, Key key, ReadKind kind) implements Request {
    static final Kind<Read, MessageReader> KIND =
        new Kind<>(
            2,
            (m, out) -> out.varint(m.id).varint(m.epoch).constant(m.kind).lastKey(m.key),
            in -> {
              long id = in.varint();
              long epoch = in.varint();
              ReadKind kind = in.readKind();
              return new Read(id, epoch, in.key(), kind);
            });
  }

  /**
   * Asks a slot's leaseholder for the entry that it would show to its own clients.
   *
   * @param epoch the sender's ring
   */
  record ReadConfirmed(long id, long epoch, Key key, ReadKind kind) implements Request {
    static final Kind<ReadConfirmed, MessageReader> KIND =
        new Kind<>(
            40,
            (m, out) -> out.varint(m.id).varint(m.epoch).constant(m.kind).lastKey(m.key),
            in -> {
              long id = in.varint();
              long epoch = in.varint();
              ReadKind kind = in.readKind();
              return new ReadConfirmed(id, epoch, in.key(), kind);
            });
  }

  /**
   * Asks a replica for what the sender's copy is missing.
   *
   * @param epoch the sender's ring
   * @param version of the sender's copy, as {@link
   *     dev.rondo.storage.entry.EntryCodec#encodeVersion} writes it; nothing when it has none
   */
  record ReadChanges(long id, long epoch, Key key, byte[] version) implements Request {
    static final Kind<ReadChanges, MessageReader> KIND =
        new Kind<>(
            15,
            (m, out) -> out.varint(m.id).varint(m.epoch).lastKey(m.key).tail(m.version),
            in -> new ReadChanges(in.varint(), in.varint(), in.key(), in.tail()));
  }

  /**
   * Requests a replica's row or offer, without the values that the sender has.
   *
   * @param digests of those values
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record ReadRest(long id, long epoch, Key key, byte[] digests) implements Request {
    static final Kind<ReadRest, MessageReader> KIND =
        new Kind<>(
            98,
            (m, out) -> out.varint(m.id).varint(m.epoch).lastKey(m.key).tail(m.digests),
            in -> new ReadRest(in.varint(), in.varint(), in.key(), in.tail()));
  }

  /**
   * The reply to a {@link Read}, a {@link ReadRest}, a {@link ReadConfirmed} or a {@link
   * ReadChanges}.
   *
   * @param status the outcome; unless it is OK there is no entry
   * @param row the row as {@link dev.rondo.storage.entry.EntryCodec} writes it, or its version if
   *     only that was requested; null when the replica has none. For ReadChanges the changes, as
   *     {@link dev.rondo.storage.entry.EntryDeltaCodec} writes them, or the entry; null when
   *     nothing is missing
   * @param term the last term that the replica had granted when it had read the row; 0 for unknown
   */
  record ReadReply(long id, Status status, byte @Nullable [] row, long term) implements Reply {
    private static final int HAS_ROW = 1;

    private static final int HAS_TERM = 4;

    static final Kind<ReadReply, MessageReader> KIND =
        new Kind<>(3, ReadReply::write, ReadReply::read);

    /** A reply that names no term. */
    public ReadReply(long id, Status status, byte @Nullable [] row) {
      this(id, status, row, 0);
    }

    private void write(FieldWriter out) {
      out.varint(id).constant(status);
      int parts = 0;
      if (row != null) {
        parts = HAS_ROW;
        out.tail(row);
      }
      if (term != 0) {
        out.varint(parts | HAS_TERM).varint(term);
      } else {
        out.varint(parts);
      }
    }

    private static ReadReply read(MessageReader in) {
      long id = in.varint();
      Status status = in.status();
      int parts = in.below(HAS_TERM + HAS_ROW + 1);
      if ((parts & ~(HAS_TERM | HAS_ROW)) != 0) {
        throw new IllegalArgumentException("unknown parts of a reply: " + parts);
      }
      long term = (parts & HAS_TERM) == 0 ? 0 : in.hybridTime();
      return new ReadReply(id, status, (parts & HAS_ROW) == 0 ? null : in.tail(), term);
    }
  }

  /**
   * Reads ranges of a large collection from a snapshot of the receiver's copy.
   *
   * @param snapshot its number; {@link #OPEN} to take one
   * @param ranges as {@link dev.rondo.storage.entry.ElementRange} encodes them; nothing to take or
   *     release the snapshot
   */
  record ReadRanges(long id, long snapshot, Key key, byte[] ranges) implements Request {
    static final Kind<ReadRanges, MessageReader> KIND =
        new Kind<>(
            28,
            (m, out) -> out.varint(m.id).varint(m.snapshot).lastKey(m.key).tail(m.ranges),
            in -> new ReadRanges(in.varint(), in.varint(), in.key(), in.tail()));

    /** The snapshot number that asks for a new snapshot; no snapshot has it. */
    public static final long OPEN = 0;
  }

  /**
   * The reply to {@link ReadRanges}.
   *
   * @param snapshot the number of the snapshot; 0 if the entry is small and needs none
   * @param contents the ranges; for a new snapshot its offer, or the whole entry
   */
  record RangesReply(long id, Status status, long snapshot, byte[] contents) implements Reply {
    static final Kind<RangesReply, MessageReader> KIND =
        new Kind<>(
            29,
            (m, out) -> out.varint(m.id).constant(m.status).varint(m.snapshot).tail(m.contents),
            in -> new RangesReply(in.varint(), in.status(), in.varint(), in.tail()));
  }
}
