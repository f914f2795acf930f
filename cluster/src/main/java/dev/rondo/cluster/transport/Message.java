package dev.rondo.cluster.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Key;
import org.jspecify.annotations.Nullable;

/**
 * A message between nodes. A request has an id that its reply repeats. The arrays are not copied,
 * so the sender must not use them any more.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public sealed interface Message {

  /** A message that needs a {@link Reply} with the same id. */
  sealed interface Request extends Message {
    long id();
  }

  /** A request that is refused if it arrives after its sender has stopped waiting. */
  sealed interface Timed extends Request {
    /**
     * When it was sent, on a monotonic clock of the sender with any origin; the receiver translates
     * it to its own clock.
     */
    long sentMillis();

    /** How long the sender waits for the reply. */
    int timeoutMillis();

    /** The same message with another {@code sentMillis}. */
    Timed sentAt(long millis);
  }

  /** The reply to a {@link Request}. */
  sealed interface Reply extends Message {
    long id();
  }

  /** A packet of the membership, which alone interprets it. */
  record Gossip(byte[] packet) implements Message {}

  /**
   * Reads a replica's copy of a key.
   *
   * @param epoch the sender's ring
   * @param kind which part of the entry is needed
   */
  record Read(long id, long epoch, Key key, ReadKind kind) implements Request {}

  /** Which part of an entry a {@link Read} needs. */
  enum ReadKind {
    /** The entry with its contents. */
    FULL,
    /** Its version alone: type, clock, expiry. */
    VERSION,
    /** As FULL, but an offer if the entry is large. */
    FULL_OR_OFFER
  }

  /**
   * Reads ranges of a large collection from a snapshot of the receiver's copy.
   *
   * @param snapshot its number; {@link #OPEN} to take one
   * @param ranges as {@link dev.rondo.storage.entry.ElementRange} encodes them; nothing to take or
   *     release the snapshot
   */
  record ReadRanges(long id, long snapshot, Key key, byte[] ranges) implements Request {

    /** The number of no snapshot. */
    public static final long OPEN = 0;
  }

  /**
   * The reply to {@link ReadRanges}.
   *
   * @param snapshot the number of the snapshot; 0 if the entry is small and needs none
   * @param contents the ranges; for a new snapshot its offer, or the whole entry
   */
  record RangesReply(long id, Status status, long snapshot, byte[] contents) implements Reply {}

  /**
   * The reply to a {@link Read} or a {@link ReadChanges}.
   *
   * @param status the outcome; unless it is OK there is no entry
   * @param row the row as {@link dev.rondo.storage.entry.EntryCodec} writes it, or its version if
   *     only that was requested; null when the replica has none. For ReadChanges the changes, as
   *     {@link dev.rondo.storage.entry.EntryDeltaCodec} writes them, or the entry; null when
   *     nothing is missing
   */
  record ReadReply(long id, Status status, byte @Nullable [] row) implements Reply {}

  /**
   * Asks a replica for what the sender's copy misses.
   *
   * @param epoch the sender's ring
   * @param version of the sender's copy, as {@link
   *     dev.rondo.storage.entry.EntryCodec#encodeVersion} writes it; nothing when it has none
   */
  record ReadChanges(long id, long epoch, Key key, byte[] version) implements Request {}

  /**
   * Merges an entry into a replica's copy.
   *
   * @param epoch the sender's ring
   * @param row the entry, as {@link dev.rondo.storage.entry.EntryCodec} writes it; or only its
   *     changed part, as {@link dev.rondo.storage.entry.EntryDeltaCodec} writes it, if the receiver
   *     is a replica itself
   * @param hintFor the unreachable node for which the receiver keeps this write; null when the
   *     receiver is a replica itself
   * @param lease the number of the lease under which a client's write was made, or one of the
   *     constants
   */
  record Write(long id, long epoch, Key key, byte[] row, @Nullable NodeId hintFor, long lease)
      implements Request {
    /** The {@code lease} of a hint or a repair, which no lease concerns. */
    public static final long NO_CLIENT = -1;

    /** The {@code lease} of a client's write that was made without one. */
    public static final long WITHOUT_LEASE = 0;

    /** A hint or a repair. */
    public Write(long id, long epoch, Key key, byte[] row, @Nullable NodeId hintFor) {
      this(id, epoch, key, row, hintFor, NO_CLIENT);
    }
  }

  /**
   * The reply to a {@link Write}. If it is OK, the write is committed as the replica's {@code
   * appendfsync} demands.
   */
  record WriteReply(long id, Status status) implements Reply {}

  /**
   * Merges what a transaction has written into a replica's copies, all of it or nothing; answered
   * by a {@link WriteReply}.
   *
   * @param epoch the sender's ring
   * @param lease as in {@link Write}
   * @param changes as {@code dev.rondo.cluster.coordinator.TransactionRows} encodes them
   */
  record WriteAll(long id, long epoch, long lease, byte[] changes) implements Request {}

  /**
   * Runs a client's command on another node.
   *
   * @param epoch the sender's ring
   * @param command the command, as the server module encodes it
   */
  record Forward(long id, long epoch, long sentMillis, int timeoutMillis, byte[] command)
      implements Timed {
    @Override
    public Forward sentAt(long millis) {
      return new Forward(id, epoch, millis, timeoutMillis, command);
    }
  }

  /**
   * The reply to a {@link Forward}.
   *
   * @param status OK, or why the command was not run
   * @param reply the reply, as the server module encodes it; unless it is OK, the reason in UTF-8,
   *     or nothing
   */
  record ForwardReply(long id, Status status, byte[] reply) implements Reply {
    /** Longer reasons are cut; they are only for logs and error texts. */
    private static final int MAX_REASON_CHARACTERS = 1_000;

    /** The reply to a command that was not run, or failed. */
    public static ForwardReply refusal(long id, Status status, String reason) {
      String shown = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARACTERS));
      return new ForwardReply(id, status, shown.getBytes(UTF_8));
    }

    /** Why the command was not run; empty without a reason. */
    public String reason() {
      return new String(reply, UTF_8);
    }
  }

  /**
   * Carries a message through a third node, because the link between its ends has failed.
   *
   * @param id on the first hop that of the message, or {@link #NO_REQUEST}
   * @param from the node that made the message
   * @param to the node that it is for
   * @param connectionClass of both hops
   * @param message neither a reply nor a relay
   */
  record Relay(
      long id,
      NodeId from,
      NodeId to,
      ConnectionClass connectionClass,
      long sentMillis,
      int timeoutMillis,
      Message message)
      implements Timed {

    /** The id for a message that needs no reply. */
    public static final long NO_REQUEST = 0;

    @Override
    public Relay sentAt(long millis) {
      return new Relay(id, from, to, connectionClass, millis, timeoutMillis, message);
    }

    /** The same message for the second hop. */
    public Relay withId(long newId) {
      return new Relay(newId, from, to, connectionClass, sentMillis, timeoutMillis, message);
    }
  }

  /**
   * The reply to a {@link Relay}.
   *
   * @param from the node that the message was for
   * @param status OK if that node received it, NOT_READY if it did not, FAILED if that is unknown
   * @param reply of that node; null if there is none
   */
  record RelayReply(long id, NodeId from, Status status, @Nullable Reply reply) implements Reply {}

  /**
   * Notifies a node that has returned that the sender has delivered all hints for it.
   *
   * @param incarnation the incarnation of the receiver to which this applies
   */
  record HintsDelivered(long incarnation) implements Message {}

  /**
   * Requests and renews leases of slots. It names all slots that the sender has or wants: a lease
   * that it does not name is returned.
   *
   * @param incarnation of the sender
   * @param number of the leases; a hybrid time, higher than in all earlier requests
   * @param heard the number of the latest request whose reply the sender received; 0 for none
   * @param slots as {@code dev.rondo.cluster.lease.SlotRuns} writes them
   */
  record LeaseRequest(long id, long incarnation, long number, long heard, byte[] slots)
      implements Request {}

  /**
   * The reply to a {@link LeaseRequest}.
   *
   * @param after 0, or a hybrid time: some slots were refused because the number of the request was
   *     not higher than this
   * @param changed differs from that of the previous reply if another node may have written to a
   *     slot of the receiver since
   * @param slots those whose leases the sender grants
   */
  record LeaseReply(long id, long after, long changed, byte[] slots) implements Reply {}

  /** Asks a node for its time. */
  record Clock(long id) implements Request {}

  /**
   * The reply to a {@link Clock}; times are milliseconds since 1970.
   *
   * @param machineMillis the time of the machine's wall clock
   * @param clockMillis the time that the node uses
   * @param agreed whether the nodes agreed on that
   * @param hybridTime later than every write that the node knows of; 0 unless agreed
   */
  record ClockReply(long id, long machineMillis, long clockMillis, boolean agreed, long hybridTime)
      implements Reply {
    /** In the year 2248. */
    static final long MAX_MILLIS = (1L << 43) - 1;

    /** The nearest time that a reply can contain. */
    public static long bounded(long millis) {
      return Math.max(0, Math.min(millis, MAX_MILLIS));
    }
  }

  /**
   * Sends the present topology, and asks whether the receiver is ready for the next phase of the
   * plan.
   *
   * @param topology as {@link dev.rondo.cluster.ring.TopologyCodec} writes it
   */
  record TopologyUpdate(long id, byte[] topology) implements Request {}

  /**
   * The reply to a {@link TopologyUpdate}.
   *
   * @param epoch of the topology that the node uses now
   * @param ready whether it has done everything that the topology's phase demands
   */
  record TopologyReply(long id, long epoch, boolean ready) implements Reply {}

  /**
   * Fetches rows of slots that move to the sender.
   *
   * @param epoch the sender's ring
   * @param kind which part of the entries is needed
   * @param cursor where to continue, from the previous reply; 0 for the beginning
   * @param maxBytes the approximate size of the reply
   */
  record FetchRows(
      long id, long epoch, ReadKind kind, int firstSlot, int lastSlot, long cursor, int maxBytes)
      implements Request {}

  /**
   * The reply to {@link FetchRows}.
   *
   * @param status the outcome; unless it is OK there are no rows
   * @param nextCursor where to continue; 0 at the end
   * @param rows a sequence of rows, see {@code cluster/PROTOCOL.md}
   */
  record FetchRowsReply(long id, Status status, long nextCursor, byte[] rows) implements Reply {}

  // Anti-entropy: see dev.rondo.cluster.repair. Requests without a reply of their own get a
  // WriteReply.

  /**
   * Asks a replica for hashes of its rows.
   *
   * @param leaves false for one hash of each slot; true for all leaves of {@code firstSlot} alone
   * @param lastSlot included
   */
  record Hashes(long id, long epoch, boolean leaves, int firstSlot, int lastSlot)
      implements Request {}

  /**
   * The reply to {@link Hashes}.
   *
   * @param hashes 8 bytes each; empty unless OK
   */
  record HashesReply(long id, Status status, byte[] hashes) implements Reply {}

  /**
   * Asks a replica for the keys and versions in a leaf.
   *
   * @param cursor where to continue; 0 for the beginning
   */
  record Versions(long id, long epoch, int slot, int leaf, long cursor) implements Request {}

  /**
   * The reply to {@link Versions}.
   *
   * @param nextCursor where to continue; 0 at the end
   * @param settledUpTo see {@link dev.rondo.storage.store.MerkleStore#settledUpTo(int)}
   * @param rows as {@code dev.rondo.cluster.repair.RowList} writes them; empty unless OK
   */
  record VersionsReply(long id, Status status, long nextCursor, long settledUpTo, byte[] rows)
      implements Reply {}

  /**
   * Asks a node to promise that it gives no new write a number up to {@code upTo}, and that no such
   * write of it is still under way or kept as a hint.
   */
  record Promise(long id, long upTo) implements Request {}

  /**
   * Notifies a replica that slots are settled up to an event.
   *
   * @param slots 2 bytes each
   */
  record Settle(long id, long epoch, long upTo, byte[] slots) implements Request {}

  /**
   * As {@link Write}, for a key that was compared: the row is live, although the slot is settled up
   * to a later event than the row has seen.
   *
   * @param settledUpTo up to which event the sender's slot was settled at the comparison: if the
   *     receiver's slot is settled further, the row may have been deleted since
   */
  record RepairRow(long id, long epoch, long settledUpTo, Key key, byte[] row) implements Request {}

  /**
   * Notifies a replica that its row of a key should have been purged. The receiver drops the row
   * unless it has seen a later event, or its own slot is settled up to that event.
   */
  record PurgeRow(long id, long epoch, long upTo, Key key) implements Request {}

  /** The outcome of a request. */
  enum Status {
    /** The request was carried out. */
    OK,
    /** The receiver does not have the slot: the sender's ring is old, or the receiver's is. */
    NOT_MINE,
    /** The receiver has too much to do; nothing was done. */
    OVERLOADED,
    /** The receiver may not coordinate writes yet: it is catching up; nothing was done. */
    NOT_READY,
    /** The receiver failed; a write may have been applied. */
    FAILED,
    /** The receiver cannot use the delta because it misses earlier writes; nothing was done. */
    NEEDS_ENTRY,
    /** The receiver cannot read its row of the key. */
    UNREADABLE,
    /** The receiver has granted the slot's lease to another node since; nothing was done. */
    SUPERSEDED,
    /** The write was carried out; it had no lease, and another node has it. */
    OK_LEASED,
    /** The write was carried out; it had no lease, and the receiver has it. */
    OK_HOLDER
  }
}
