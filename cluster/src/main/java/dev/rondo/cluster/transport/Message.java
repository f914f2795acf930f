package dev.rondo.cluster.transport;

import static dev.rondo.cluster.transport.MessageType.NO_TAIL;
import static dev.rondo.cluster.transport.MessageType.numberOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.SlotLeaves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message between nodes. A request has an id that its reply repeats. The arrays are not copied,
 * so the sender must not use them any more.
 *
 * <p>Each record declares its number, and how it is written and read, in a {@link MessageType}.
 * {@code cluster/PROTOCOL.md} specifies the bytes.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; copying values is expensive
public sealed interface Message {

  /** A message that needs a {@link Reply} with the same id. */
  sealed interface Request extends Message {
    long id();

    /** How many commands or records it carries; at least one. */
    default int parts() {
      return 1;
    }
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
    /** The {@link #parts} of a reply that ends its request. */
    int ALL_PARTS = Integer.MAX_VALUE;

    long id();

    /** How many parts of the request it answers. Other replies answer the rest, in any order. */
    default int parts() {
      return ALL_PARTS;
    }
  }

  /** A packet of the membership, which alone interprets it. */
  record Gossip(byte[] packet) implements Message {
    static final MessageType<Gossip> TYPE =
        new MessageType<>(1, (m, type) -> type.frame(m.packet), in -> new Gossip(in.tail()));
  }

  /**
   * Reads a replica's copy of a key.
   *
   * @param epoch the sender's ring
   * @param kind which part of the entry is needed
   */
  record Read(long id, long epoch, Key key, ReadKind kind) implements Request {
    static final MessageType<Read> TYPE =
        new MessageType<>(
            2,
            (m, type) -> type.frame(m.key, NO_TAIL, m.id, m.epoch, numberOf(m.kind)),
            in -> {
              long id = in.number();
              long epoch = in.number();
              ReadKind kind = in.readKind();
              return new Read(id, epoch, in.key(), kind);
            });
  }

  /**
   * Asks the holder of a slot's lease for the entry that it would show to its own clients.
   *
   * @param epoch the sender's ring
   */
  record ReadConfirmed(long id, long epoch, Key key, ReadKind kind) implements Request {
    static final MessageType<ReadConfirmed> TYPE =
        new MessageType<>(
            40,
            (m, type) -> type.frame(m.key, NO_TAIL, m.id, m.epoch, numberOf(m.kind)),
            in -> {
              long id = in.number();
              long epoch = in.number();
              ReadKind kind = in.readKind();
              return new ReadConfirmed(id, epoch, in.key(), kind);
            });
  }

  /** Which part of an entry a {@link Read} needs. The order is part of the protocol. */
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
    static final MessageType<ReadRanges> TYPE =
        new MessageType<>(
            28,
            (m, type) -> type.frame(m.key, m.ranges, m.id, m.snapshot),
            in -> new ReadRanges(in.number(), in.number(), in.key(), in.tail()));

    /** The number of no snapshot. */
    public static final long OPEN = 0;
  }

  /**
   * The reply to {@link ReadRanges}.
   *
   * @param snapshot the number of the snapshot; 0 if the entry is small and needs none
   * @param contents the ranges; for a new snapshot its offer, or the whole entry
   */
  record RangesReply(long id, Status status, long snapshot, byte[] contents) implements Reply {
    static final MessageType<RangesReply> TYPE =
        new MessageType<>(
            29,
            (m, type) -> type.frame(m.contents, m.id, numberOf(m.status), m.snapshot),
            in -> new RangesReply(in.number(), in.status(), in.number(), in.tail()));
  }

  /**
   * The reply to a {@link Read}, a {@link ReadConfirmed} or a {@link ReadChanges}.
   *
   * @param status the outcome; unless it is OK there is no entry
   * @param row the row as {@link dev.rondo.storage.entry.EntryCodec} writes it, or its version if
   *     only that was requested; null when the replica has none. For ReadChanges the changes, as
   *     {@link dev.rondo.storage.entry.EntryDeltaCodec} writes them, or the entry; null when
   *     nothing is missing
   * @param holder for a reader of version 8: the node to which the replica has granted the slot's
   *     lease; null for none
   * @param term the last term that the replica had granted when it had read the row; 0 for unknown
   */
  record ReadReply(
      long id, Status status, byte @Nullable [] row, @Nullable NodeId holder, long term)
      implements Reply {
    private static final int HAS_ROW = 1;
    private static final int HAS_HOLDER = 2;
    private static final int HAS_TERM = 4;

    static final MessageType<ReadReply> TYPE =
        new MessageType<>(3, ReadReply::write, ReadReply::read);

    /** A reply that names no holder and no term. */
    public ReadReply(long id, Status status, byte @Nullable [] row) {
      this(id, status, row, null, 0);
    }

    private Frame write(MessageType<ReadReply> type) {
      byte[] tail = row == null ? NO_TAIL : row;
      int parts = row == null ? 0 : HAS_ROW;
      if (term != 0) {
        return type.frame(tail, id, numberOf(status), parts | HAS_TERM, term);
      }
      return holder == null
          ? type.frame(tail, id, numberOf(status), parts)
          : type.frame(tail, id, numberOf(status), parts | HAS_HOLDER, holder.actor());
    }

    private static ReadReply read(Fields in) {
      long id = in.number();
      Status status = in.status();
      int parts = in.below(HAS_TERM + HAS_HOLDER);
      NodeId holder = (parts & HAS_HOLDER) == 0 ? null : in.node();
      long term = (parts & HAS_TERM) == 0 ? 0 : in.hybridTime();
      return new ReadReply(id, status, (parts & HAS_ROW) == 0 ? null : in.tail(), holder, term);
    }
  }

  /**
   * Asks a replica for what the sender's copy misses.
   *
   * @param epoch the sender's ring
   * @param version of the sender's copy, as {@link
   *     dev.rondo.storage.entry.EntryCodec#encodeVersion} writes it; nothing when it has none
   */
  record ReadChanges(long id, long epoch, Key key, byte[] version) implements Request {
    static final MessageType<ReadChanges> TYPE =
        new MessageType<>(
            15,
            (m, type) -> type.frame(m.key, m.version, m.id, m.epoch),
            in -> new ReadChanges(in.number(), in.number(), in.key(), in.tail()));
  }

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
    static final MessageType<Write> TYPE =
        new MessageType<>(4, (m, type) -> m.write(), in -> read(in, false));
    static final MessageType<Write> OF_CLIENT =
        new MessageType<>(11, (m, type) -> m.write(), in -> read(in, true));

    /** The {@code lease} of a hint or a repair, which no lease concerns. */
    public static final long NO_CLIENT = -1;

    /** The {@code lease} of a client's write that was made without one. */
    public static final long WITHOUT_LEASE = 0;

    /** A hint or a repair. */
    public Write(long id, long epoch, Key key, byte[] row, @Nullable NodeId hintFor) {
      this(id, epoch, key, row, hintFor, NO_CLIENT);
    }

    private Frame write() {
      long target = hintFor == null ? 0 : hintFor.actor();
      return lease == NO_CLIENT
          ? TYPE.frame(key, row, id, epoch, target)
          : OF_CLIENT.frame(key, row, id, epoch, target, lease);
    }

    private static Write read(Fields in, boolean isOfClient) {
      long id = in.number();
      long epoch = in.number();
      long target = in.number();
      long lease = isOfClient ? in.number() : NO_CLIENT;
      return new Write(
          id, epoch, in.key(), in.tail(), target == 0 ? null : new NodeId(target), lease);
    }
  }

  /**
   * The reply to a {@link Write}. If it is OK, the write is committed as the replica's {@code
   * appendfsync} demands.
   */
  record WriteReply(long id, Status status) implements Reply {
    static final MessageType<WriteReply> TYPE =
        new MessageType<>(
            5,
            (m, type) -> type.frame(NO_TAIL, m.id, numberOf(m.status)),
            in -> new WriteReply(in.number(), in.status()));
  }

  /**
   * The records of writes that the sender has coordinated, to be merged in their order.
   *
   * @param epoch the sender's ring
   * @param count how many records there are
   * @param records as {@code dev.rondo.cluster.replication.BatchCodec} encodes them
   */
  record Batch(long id, long epoch, int count, byte[] records) implements Request {
    static final MessageType<Batch> TYPE =
        new MessageType<>(
            16,
            (m, type) -> type.frame(m.records, m.id, m.epoch, m.count),
            in -> new Batch(in.number(), in.number(), in.integer(), in.tail()));

    @Override
    public int parts() {
      return Math.max(1, count);
    }
  }

  /**
   * Confirms all records of a {@link Batch} as a {@link WriteReply} would, with some exceptions.
   *
   * @param exceptions the records whose status is not OK, as {@code
   *     dev.rondo.cluster.replication.BatchCodec} encodes them
   */
  record BatchReply(long id, byte[] exceptions) implements Reply {
    static final MessageType<BatchReply> TYPE =
        new MessageType<>(
            17,
            (m, type) -> type.frame(m.exceptions, m.id),
            in -> new BatchReply(in.number(), in.tail()));
  }

  /**
   * Runs clients' commands on another node; they start in their order.
   *
   * @param commands as the server module encodes them
   */
  record ForwardBatch(long id, long sentMillis, int timeoutMillis, List<byte[]> commands)
      implements Timed {
    static final MessageType<ForwardBatch> TYPE =
        new MessageType<>(
            18,
            ForwardBatch::write,
            in -> new ForwardBatch(in.number(), in.number(), in.integer(), in.list(in::part)));

    public ForwardBatch {
      if (timeoutMillis < 0) {
        throw new IllegalArgumentException("negative timeout: " + timeoutMillis);
      }
    }

    private Frame write(MessageType<ForwardBatch> type) {
      long[] fields = {id, sentMillis, timeoutMillis, commands.size()};
      long[] numbers = Arrays.copyOf(fields, fields.length + commands.size());
      for (int i = 0; i < commands.size(); i++) {
        numbers[fields.length + i] = commands.get(i).length;
      }
      return type.frame(commands, numbers);
    }

    @Override
    public int parts() {
      return commands.size();
    }

    @Override
    public ForwardBatch sentAt(long millis) {
      return new ForwardBatch(id, millis, timeoutMillis, commands);
    }
  }

  /**
   * Answers some commands of a {@link ForwardBatch}.
   *
   * @param replies the id of each is the index of its command
   */
  record ForwardBatchReply(long id, List<ForwardReply> replies) implements Reply {
    static final MessageType<ForwardBatchReply> TYPE =
        new MessageType<>(
            19,
            ForwardBatchReply::write,
            in ->
                new ForwardBatchReply(
                    in.number(),
                    in.list(() -> new ForwardReply(in.integer(), in.status(), in.part()))));

    private Frame write(MessageType<ForwardBatchReply> type) {
      List<byte[]> tail = new ArrayList<>(replies.size());
      long[] numbers = new long[2 + 3 * replies.size()];
      int at = 0;
      numbers[at++] = id;
      numbers[at++] = replies.size();
      for (ForwardReply each : replies) {
        numbers[at++] = each.id;
        numbers[at++] = numberOf(each.status);
        numbers[at++] = each.reply.length;
        tail.add(each.reply);
      }
      return type.frame(tail, numbers);
    }

    @Override
    public int parts() {
      return replies.size();
    }
  }

  /**
   * The reply to one forwarded command; as a message, to all commands of its request.
   *
   * @param status OK, or why the command was not run
   * @param reply the reply, as the server module encodes it; unless it is OK, the reason in UTF-8,
   *     or nothing
   */
  record ForwardReply(long id, Status status, byte[] reply) implements Reply {
    static final MessageType<ForwardReply> TYPE =
        new MessageType<>(
            7,
            (m, type) -> type.frame(m.reply, m.id, numberOf(m.status)),
            in -> new ForwardReply(in.number(), in.status(), in.tail()));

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
    static final MessageType<Relay> TYPE =
        new MessageType<>(
            80,
            (m, type) ->
                MessageCodec.frame(m.message)
                    .within(
                        type,
                        m.id,
                        m.from.actor(),
                        m.to.actor(),
                        numberOf(m.connectionClass),
                        m.sentMillis,
                        m.timeoutMillis),
            in ->
                new Relay(
                    in.number(),
                    in.node(),
                    in.node(),
                    in.connectionClass(),
                    in.number(),
                    in.integer(),
                    MessageCodec.readRelayed(in, false)));

    /** The id for a message that needs no reply. */
    public static final long NO_REQUEST = 0;

    @Override
    public Relay sentAt(long millis) {
      return new Relay(id, from, to, connectionClass, millis, timeoutMillis, message);
    }

    @Override
    public int parts() {
      return message instanceof Request request ? request.parts() : 1;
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
  record RelayReply(long id, NodeId from, Status status, @Nullable Reply reply) implements Reply {
    static final MessageType<RelayReply> TYPE =
        new MessageType<>(
            81,
            (m, type) -> {
              long[] numbers = {m.id, m.from.actor(), numberOf(m.status)};
              return m.reply == null
                  ? type.frame(NO_TAIL, numbers)
                  : MessageCodec.frame(m.reply).within(type, numbers);
            },
            in ->
                new RelayReply(
                    in.number(),
                    in.node(),
                    in.status(),
                    in.hasMore() ? (Reply) MessageCodec.readRelayed(in, true) : null));

    @Override
    public int parts() {
      return reply == null ? ALL_PARTS : reply.parts();
    }
  }

  /**
   * Notifies a node that has returned that the sender has delivered all hints for it.
   *
   * @param incarnation the incarnation of the receiver to which this applies
   */
  record HintsDelivered(long incarnation) implements Message {
    static final MessageType<HintsDelivered> TYPE =
        new MessageType<>(
            8,
            (m, type) -> type.frame(NO_TAIL, m.incarnation),
            in -> new HintsDelivered(in.number()));
  }

  /**
   * Requests and renews leases of slots. It names all slots that the sender has or wants: a lease
   * that it does not name is returned.
   *
   * @param incarnation of the sender
   * @param number of the leases; a hybrid time, higher than in all earlier requests
   * @param heard the number of the latest request whose reply the sender received; 0 for none
   * @param slots as {@code dev.rondo.cluster.lease.SlotRuns} writes them
   * @param terms those of the leases that it holds; nothing for a receiver of version 8
   */
  record LeaseRequest(
      long id, long incarnation, long number, long heard, byte[] slots, byte[] terms)
      implements Request {
    static final MessageType<LeaseRequest> TYPE =
        new MessageType<>(12, LeaseRequest::write, LeaseRequest::read);

    private Frame write(MessageType<LeaseRequest> type) {
      return terms.length == 0
          ? type.frame(slots, id, incarnation, number, heard)
          : type.frame(List.of(slots, terms), id, incarnation, number, heard, slots.length);
    }

    private static LeaseRequest read(Fields in) {
      return new LeaseRequest(
          in.number(),
          in.number(),
          in.number(),
          in.number(),
          in.hasNumber() ? in.part() : in.tail(),
          in.tail());
    }
  }

  /**
   * The reply to a {@link LeaseRequest}.
   *
   * @param after 0, or a hybrid time: some slots were refused because the number of the request was
   *     not higher than this
   * @param changed differs from that of the previous reply if another node may have written to a
   *     slot of the receiver since
   * @param slots those whose leases the sender grants
   */
  record LeaseReply(long id, long after, long changed, byte[] slots) implements Reply {
    static final MessageType<LeaseReply> TYPE =
        new MessageType<>(
            13,
            (m, type) -> type.frame(m.slots, m.id, m.after, m.changed),
            in -> new LeaseReply(in.number(), in.number(), in.number(), in.tail()));
  }

  /** Asks a node for its time. */
  record Clock(long id) implements Request {
    static final MessageType<Clock> TYPE =
        new MessageType<>(9, (m, type) -> type.frame(NO_TAIL, m.id), in -> new Clock(in.number()));
  }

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
    static final MessageType<ClockReply> TYPE =
        new MessageType<>(
            10,
            (m, type) ->
                type.frame(
                    NO_TAIL,
                    m.id,
                    m.machineMillis,
                    m.clockMillis,
                    numberOf(m.agreed),
                    m.hybridTime),
            in ->
                new ClockReply(in.number(), in.millis(), in.millis(), in.flag(), in.hybridTime()));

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
  record TopologyUpdate(long id, byte[] topology) implements Request {
    static final MessageType<TopologyUpdate> TYPE =
        new MessageType<>(
            30,
            (m, type) -> type.frame(m.topology, m.id),
            in -> new TopologyUpdate(in.number(), in.tail()));
  }

  /**
   * The reply to a {@link TopologyUpdate}.
   *
   * @param epoch of the topology that the node uses now
   * @param ready whether it has done everything that the topology's phase demands
   */
  record TopologyReply(long id, long epoch, boolean ready) implements Reply {
    static final MessageType<TopologyReply> TYPE =
        new MessageType<>(
            31,
            (m, type) -> type.frame(NO_TAIL, m.id, m.epoch, numberOf(m.ready)),
            in -> new TopologyReply(in.number(), in.number(), in.flag()));
  }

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
      implements Request {
    static final MessageType<FetchRows> TYPE =
        new MessageType<>(
            32,
            (m, type) ->
                type.frame(
                    NO_TAIL,
                    m.id,
                    m.epoch,
                    numberOf(m.kind),
                    m.firstSlot,
                    m.lastSlot,
                    m.cursor,
                    m.maxBytes),
            in ->
                new FetchRows(
                    in.number(),
                    in.number(),
                    in.readKind(),
                    in.slot(),
                    in.slot(),
                    in.number(),
                    in.integer()));

    public FetchRows {
      if (firstSlot > lastSlot) {
        throw new IllegalArgumentException("slots in the wrong order");
      }
    }
  }

  /**
   * The reply to {@link FetchRows}.
   *
   * @param status the outcome; unless it is OK there are no rows
   * @param nextCursor where to continue; 0 at the end
   * @param rows a sequence of rows, see {@code cluster/PROTOCOL.md}
   */
  record FetchRowsReply(long id, Status status, long nextCursor, byte[] rows) implements Reply {
    static final MessageType<FetchRowsReply> TYPE =
        new MessageType<>(
            33,
            (m, type) -> type.frame(m.rows, m.id, numberOf(m.status), m.nextCursor),
            in -> new FetchRowsReply(in.number(), in.status(), in.number(), in.tail()));
  }

  /**
   * Fetches rows of moving slots in the order in which their bodies lie on the receiver's disk.
   *
   * @param cursor where to continue, from the previous reply; 0 for the beginning
   * @param slots a bit for each, as {@link java.util.BitSet} has them
   */
  record FetchBodies(long id, long cursor, byte[] slots) implements Request {
    static final MessageType<FetchBodies> TYPE =
        new MessageType<>(
            34,
            (m, type) -> type.frame(m.slots, m.id, m.cursor),
            in -> new FetchBodies(in.number(), in.counter(), in.tail()));
  }

  /**
   * The reply to {@link FetchBodies}.
   *
   * @param status FAILED also if {@link FetchRows} is cheaper
   * @param nextCursor where to continue; 0 at the end
   * @param bytesRead of the body log, for this reply
   * @param bytesLeft of the body log
   */
  record FetchBodiesReply(
      long id, Status status, long nextCursor, long bytesRead, long bytesLeft, byte[] rows)
      implements Reply {
    static final MessageType<FetchBodiesReply> TYPE =
        new MessageType<>(
            35,
            (m, type) ->
                type.frame(
                    m.rows, m.id, numberOf(m.status), m.nextCursor, m.bytesRead, m.bytesLeft),
            in ->
                new FetchBodiesReply(
                    in.number(), in.status(), in.counter(), in.counter(), in.counter(), in.tail()));
  }

  // Anti-entropy: see dev.rondo.cluster.antientropy. Requests without a reply of their own get a
  // WriteReply.

  /**
   * Asks a replica for hashes of its rows.
   *
   * @param leaves false for one hash of each slot; true for all leaves of {@code firstSlot} alone
   * @param lastSlot included
   */
  record Hashes(long id, long epoch, boolean leaves, int firstSlot, int lastSlot)
      implements Request {
    static final MessageType<Hashes> TYPE =
        new MessageType<>(
            20,
            (m, type) ->
                type.frame(NO_TAIL, m.id, m.epoch, numberOf(m.leaves), m.firstSlot, m.lastSlot),
            in -> new Hashes(in.number(), in.number(), in.flag(), in.slot(), in.slot()));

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
    static final MessageType<HashesReply> TYPE =
        new MessageType<>(
            21,
            (m, type) -> type.frame(m.hashes, m.id, numberOf(m.status)),
            in -> new HashesReply(in.number(), in.status(), in.tail()));
  }

  /**
   * Asks a replica for the keys and versions in a leaf.
   *
   * @param cursor where to continue; 0 for the beginning
   */
  record Versions(long id, long epoch, int slot, int leaf, long cursor) implements Request {
    static final MessageType<Versions> TYPE =
        new MessageType<>(
            22,
            (m, type) -> type.frame(NO_TAIL, m.id, m.epoch, m.slot, m.leaf, m.cursor),
            in ->
                new Versions(
                    in.number(), in.number(), in.slot(), in.below(SlotLeaves.COUNT), in.number()));
  }

  /**
   * The reply to {@link Versions}.
   *
   * @param nextCursor where to continue; 0 at the end
   * @param settledUpTo see {@link dev.rondo.storage.store.MerkleStore#settledUpTo(int)}
   * @param rows as {@code dev.rondo.cluster.antientropy.RowList} writes them; empty unless OK
   */
  record VersionsReply(long id, Status status, long nextCursor, long settledUpTo, byte[] rows)
      implements Reply {
    static final MessageType<VersionsReply> TYPE =
        new MessageType<>(
            23,
            (m, type) -> type.frame(m.rows, m.id, numberOf(m.status), m.nextCursor, m.settledUpTo),
            in -> new VersionsReply(in.number(), in.status(), in.number(), in.number(), in.tail()));
  }

  /**
   * Asks a node to promise that it gives no new write a number up to {@code upTo}, and that no such
   * write of it is still under way or kept as a hint.
   */
  record Promise(long id, long upTo) implements Request {
    static final MessageType<Promise> TYPE =
        new MessageType<>(
            24,
            (m, type) -> type.frame(NO_TAIL, m.id, m.upTo),
            in -> new Promise(in.number(), in.number()));
  }

  /**
   * Notifies a replica that slots are settled up to an event.
   *
   * @param slots 2 bytes each
   */
  record Settle(long id, long epoch, long upTo, byte[] slots) implements Request {
    static final MessageType<Settle> TYPE =
        new MessageType<>(
            25,
            (m, type) -> type.frame(m.slots, m.id, m.epoch, m.upTo),
            in -> new Settle(in.number(), in.number(), in.number(), in.tail()));
  }

  /**
   * As {@link Write}, for a key that was compared: the row is live, although the slot is settled up
   * to a later event than the row has seen.
   *
   * @param settledUpTo up to which event the sender's slot was settled at the comparison: if the
   *     receiver's slot is settled further, the row may have been deleted since
   */
  record RepairRow(long id, long epoch, long settledUpTo, Key key, byte[] row) implements Request {
    static final MessageType<RepairRow> TYPE =
        new MessageType<>(
            26,
            (m, type) -> type.frame(m.key, m.row, m.id, m.epoch, m.settledUpTo),
            in -> new RepairRow(in.number(), in.number(), in.number(), in.key(), in.tail()));
  }

  /**
   * Notifies a replica that its row of a key should have been purged. The receiver drops the row
   * unless it has seen a later event, or its own slot is settled up to that event.
   */
  record PurgeRow(long id, long epoch, long upTo, Key key) implements Request {
    static final MessageType<PurgeRow> TYPE =
        new MessageType<>(
            27,
            (m, type) -> type.frame(m.key, NO_TAIL, m.id, m.epoch, m.upTo),
            in -> new PurgeRow(in.number(), in.number(), in.number(), in.key()));
  }

  // Recovery: see dev.rondo.cluster.recovery.

  /** Tells a member a counter that the sender has on its disk, and that only grows. */
  record Mark(long id, long mark) implements Request {
    static final MessageType<Mark> TYPE =
        new MessageType<>(
            60,
            (m, type) -> type.frame(NO_TAIL, m.id, m.mark),
            in -> new Mark(in.number(), in.counter()));
  }

  /**
   * The reply to a {@link Mark}.
   *
   * @param mark the highest that the receiver has ever got from the sender
   * @param wentBack whether the receiver recovers from an old copy of its directory
   * @param deliversHints whether it has hints for a live node other than the sender
   * @param settledUpTo the latest event up to which any of its slots is settled
   * @param flushedUpTo for each of its databases, the event up to which it was flushed
   */
  record MarkReply(
      long id,
      long mark,
      boolean wentBack,
      boolean deliversHints,
      long settledUpTo,
      List<Long> flushedUpTo)
      implements Reply {
    static final MessageType<MarkReply> TYPE =
        new MessageType<>(
            61,
            MarkReply::write,
            in ->
                new MarkReply(
                    in.number(),
                    in.counter(),
                    in.flag(),
                    in.flag(),
                    in.hybridTime(),
                    in.list(in::hybridTime)));

    private Frame write(MessageType<MarkReply> type) {
      LongStream fields =
          LongStream.of(
              id,
              mark,
              numberOf(wentBack),
              numberOf(deliversHints),
              settledUpTo,
              flushedUpTo.size());
      return type.frame(
          NO_TAIL,
          LongStream.concat(fields, flushedUpTo.stream().mapToLong(Long::longValue)).toArray());
    }
  }

  /**
   * A request of a recovering node, which another recovering node answers, too.
   *
   * @param request a {@link Hashes}, {@link Versions} or {@link Read}; its reply answers this
   */
  record Recover(Request request) implements Request {
    static final MessageType<Recover> TYPE =
        new MessageType<>(
            62, (m, type) -> MessageCodec.frame(m.request).within(type, m.id()), Recover::read);

    @Override
    public long id() {
      return request.id();
    }

    private static Recover read(Fields in) {
      long id = in.number();
      int number = in.integer();
      Request request =
          Stream.<MessageType<? extends Request>>of(Hashes.TYPE, Versions.TYPE, Read.TYPE)
              .filter(type -> type.number() == number)
              .findAny()
              .orElseThrow(
                  () -> new IllegalArgumentException("no request of a recovery: " + number))
              .reader()
              .apply(in);
      if (request.id() != id) {
        throw new IllegalArgumentException("a request with two ids");
      }
      return new Recover(request);
    }
  }

  /** The outcome of a request. The order is part of the protocol. */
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
    /** As OK, from version 8: the write had no lease, and another node has it. */
    OK_LEASED,
    /** As OK, from version 8: the write had no lease, and the receiver has it. */
    OK_HOLDER,
    /** The reply to a forwarded read does not fit one message; nothing was done. */
    TOO_LONG,
    /** A record of a batch takes longer than the others; it may be merged later. */
    SLOW
  }
}
