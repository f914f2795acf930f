package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.InDoubtException;
import dev.rondo.cluster.data.replica.IncomingRow;
import dev.rondo.cluster.data.replica.Merges;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.Kind;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.network.transport.Message.Status;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes one replica's copy of a key, on this node or another. Thread-safe. */
public final class ReplicaClient {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaClient.class);

  /** The time limit of a fetch, after which asking another replica is probably faster. */
  private static final long MAX_FETCH_MILLIS = 300;

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final Timers timers;
  private final CoalescedResends shared;
  private final CoalescedResends fetches;
  private final CoalescedResends longFetches;
  private final MissedChanges missed;
  private final CatchUps catchUps;

  public ReplicaClient(ClusterState state, Replica local, Requests requests, Timers timers) {
    this.missed = new MissedChanges(local);
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.timers = timers;
    this.shared = new CoalescedResends(timers);
    this.fetches = new CoalescedResends(timers);
    this.longFetches = new CoalescedResends(timers);
    this.catchUps = new CatchUps(this, missed, timers);
  }

  public Replica local() {
    return local;
  }

  RemoteCopy copy(NodeId node, Key key) {
    return new RemoteCopy(state, requests, timers, node, key, RemoteCopy.Pace.UNLIMITED);
  }

  /** A whole entry as other replicas receive it. */
  public EncodedEntry encode(Entry entry) {
    return new EncodedEntry(entry, local.encoding().encodeUnchecked(entry));
  }

  /** A replica cannot read its row, and does not know whether it has an entry. */
  static final class UnreadableException extends ClusterException {
    private static final long serialVersionUID = 1L;

    UnreadableException() {
      super(Kind.UNAVAILABLE, "a replica cannot read its row");
    }
  }

  /** Reads this node's copy now; the entry may be used until the call returns. */
  public void readHere(Key key, Completion<@Nullable Entry> done) {
    local.stored(key, true, done);
  }

  /** Reads a copy: the stored entry, or only its version if no more is requested. */
  public void read(
      NodeId node, Key key, ReadKind kind, long deadlineNanos, Completion<Optional<Entry>> done) {
    read(node, key, kind, deadlineNanos, () -> {}, _ -> {}, done);
  }

  /**
   * Reads a replica's copy of a key.
   *
   * @param slow runs if the reply takes long
   * @param term receives another node's {@link SlotLeases#promisedTerm} before the entry
   */
  public void read(
      NodeId node,
      Key key,
      ReadKind kind,
      long deadlineNanos,
      Runnable slow,
      LongConsumer term,
      Completion<Optional<Entry>> done) {
    if (node.equals(state.self())) {
      local.stored(
          key,
          kind != ReadKind.VERSION,
          Completions.<@Nullable Entry, Optional<Entry>>map(done, Optional::ofNullable));
      return;
    }
    Completion<ReadMessages.ReadReply> decoding =
        Completions.attempt(
            done,
            reply -> {
              term.accept(reply.term() == 0 ? SlotLeases.NO_TERM : reply.term());
              return decode(reply, kind);
            });
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.DATA,
        deadlineNanos,
        id -> new ReadMessages.Read(id, state.epoch(), key, kind),
        new ReplyCallback<>(ReadMessages.ReadReply.class, decoding, () -> false, slow));
  }

  /** Reads the entry that the slot's leaseholder would show to its own clients. */
  public void readConfirmed(
      NodeId leaseholder,
      Key key,
      ReadKind kind,
      long deadlineNanos,
      Completion<Optional<Entry>> done) {
    requests.send(
        leaseholder,
        state.addressOf(leaseholder),
        ConnectionClass.DATA,
        deadlineNanos,
        id -> new ReadMessages.ReadConfirmed(id, state.epoch(), key, kind),
        new ReplyCallback<>(
            ReadMessages.ReadReply.class, Completions.attempt(done, reply -> decode(reply, kind))));
  }

  private static Optional<Entry> decode(ReadMessages.ReadReply reply, ReadKind kind) {
    if (reply.status() == Status.UNREADABLE) {
      throw new UnreadableException();
    }
    if (reply.status() == Status.IN_DOUBT) {
      throw new InDoubtException(true);
    }
    ReplyCallback.requireOk(reply.status());
    return Optional.ofNullable(reply.row())
        .map(row ->
            kind == ReadKind.VERSION
                ? EntryCodec.decodeVersion(ByteCursor.wrap(row)).entry()
                : OfferCodec.decodeRowOrOffer(row));
  }

  /** Merges an entry into a copy, on this node or another. */
  public void write(Destination to, Key key, EncodedEntry entry, Consumer<ReplicaAck> result) {
    if (!to.node().equals(state.self())) {
      send(to, key, entry.bytes(), () -> writeOwn(to, key, result), result);
      return;
    }
    Completion<Done> here = ReplicaAck.from(result);

    local.runBySize(
        entry.bytes().length,
        () -> mergeHere(key, entry.entry(), to.deadlineNanos(), here),
        here::failure);
  }

  /**
   * Sends a record to another node in a message of its own, whose reply waits for the merge even if
   * that is slow.
   */
  public void write(Destination to, WriteRecord record, Consumer<ReplicaAck> result) {
    KeyedRow row = record.onlyRow();
    Runnable needsEntry = () -> writePresent(to, record, result);
    if (row != null) {
      send(to, row.key(), row.bytes(), needsEntry, result); // a large value is not copied
    } else {
      byte[] bytes = BatchCodec.encode(List.of(new BatchCodec.Item(to.lease(), record)));
      send(to, id -> new WriteMessages.Batch(id, state.epoch(), 1, bytes), needsEntry, result);
    }
  }

  /** Sends this node's present entries instead of a record whose deltas a replica cannot use. */
  void writePresent(Destination to, WriteRecord sent, Consumer<ReplicaAck> result) {
    // the entries are read only after the confirmation of their atomic records
    WriteRecord record = sent.unconditional();
    KeyedRow row = record.onlyRow();
    if (row != null) {
      writeOwn(to, row.key(), result);
    } else {
      new TransactionResend(this, to, record, result).start();
    }
  }

  /** Merges an entry into this node's copy; a merge that misses the deadline continues. */
  public void mergeHere(Key key, Entry entry, long deadlineNanos, Completion<Done> done) {
    local
        .merges()
        .merge(key, entry, merged -> until(deadlineNanos, merged), Completions.withoutResult(done));
  }

  /**
   * Merges this node's present copy into that of another node. If only some recent changes are
   * missing there, only these are sent.
   */
  public void writeOwn(Destination to, Key key, Consumer<ReplicaAck> result) {
    if (to.hintFor() != null) {
      writeWhole(to, key, result);
    } else if (local.recent().has(key)) {
      shared.write(to, key, end -> writeMissed(to, key, end), result);
    } else {
      shared.write(to, key, end -> writeWhole(to, key, end), result);
    }
  }

  /**
   * Finds the changes that another node's copy lacks. A copy that is far behind catches up first.
   *
   * @param done receives a delta or the whole entry, encoded; empty when nothing is missing
   */
  void missing(NodeId node, Key key, long deadlineNanos, Completion<Optional<byte[]>> done) {
    read(
        node,
        key,
        ReadKind.VERSION,
        deadlineNanos,
        Completions.then(
            done,
            stored -> {
              RowVersion seen = Entry.versionOf(stored.orElse(null));
              if (local.recent().isFarBehind(key, seen)) {
                catchUps.await(
                    node,
                    key,
                    deadlineNanos,
                    Completions.then(done, _ -> missing(node, key, deadlineNanos, done)));
              } else {
                missed.since(key, seen, done);
              }
            }));
  }

  /**
   * Fetches from another node the changes that this node's copy lacks, and merges them. Gives up
   * after {@link #MAX_FETCH_MILLIS}, so that the caller can ask another replica.
   */
  public void fetchMissed(NodeId node, Key key, long deadlineNanos, Completion<Done> done) {
    fetches.write(
        new Destination(node, deadlineNanos),
        key,
        end ->
            fetchNow(
                node,
                key,
                deadlineNanos,
                until(timers.deadlineIn(MAX_FETCH_MILLIS), ReplicaAck.from(end))),
        ReplicaAck.to(done));
  }

  /**
   * Fetches and merges missing changes like {@link #fetchMissed}, but waits until the deadline. It
   * is for a caller that has no other replica to ask.
   */
  public void fetchMissedUntilDeadline(
      NodeId node, Key key, long deadlineNanos, Completion<Done> done) {
    longFetches.write(
        new Destination(node, deadlineNanos),
        key,
        end -> fetchNow(node, key, deadlineNanos, until(deadlineNanos, ReplicaAck.from(end))),
        ReplicaAck.to(done));
  }

  /** A completion that fails at a deadline, even if its work continues. */
  private <T> Completion<T> until(long deadlineNanos, Completion<T> done) {
    Waiter<Completion<T>> waiter = new Waiter<>(done);
    Completion<T> once =
        Completions.of(
            merged -> waiter.end(open -> open.success(merged)),
            cause -> waiter.end(open -> open.failure(cause)));
    timers.at(deadlineNanos, () -> once.failure(unavailable()));
    return once;
  }

  private void fetchNow(NodeId node, Key key, long deadlineNanos, Completion<Done> done) {
    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            done, mine -> requestMissed(node, key, mine, deadlineNanos, done)));
  }

  private void requestMissed(
      NodeId node, Key key, @Nullable Entry mine, long deadlineNanos, Completion<Done> done) {
    byte[] version = mine == null ? new byte[0] : EntryCodec.encodeVersion(mine);
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.DATA,
        deadlineNanos,
        id -> new ReadMessages.ReadChanges(id, state.epoch(), key, version),
        new ReplyCallback<>(
            ReadMessages.ReadReply.class,
            Completions.then(
                done,
                read -> {
                  byte[] missing = read.row();
                  if (read.status() != Status.OK) {
                    done.failure(unavailable());
                  } else if (missing == null) {
                    done.success(Done.DONE);
                  } else {
                    merge(node, key, missing, done);
                  }
                })));
  }

  private void merge(NodeId node, Key key, byte[] bytes, Completion<Done> done) {
    IncomingRow row;
    try {
      row = IncomingRow.decode(key, bytes);
    } catch (StoreException corrupt) {
      done.failure(corrupt);
      return;
    }
    Entry entry = row.entry();
    EntryDelta delta = row.delta();
    if (entry != null) {
      copy(node, key).mergeInto(local, entry, Merges.NOT_COMPARED, Completions.withoutResult(done));
    } else if (delta != null) {
      local
          .merges()
          .merge(
              key,
              delta,
              Completions.then(
                  done,
                  merged -> {
                    if (merged) {
                      done.success(Done.DONE);
                    } else {
                      local
                          .merges()
                          .mergeRanges(
                              key,
                              copy(node, key),
                              delta.version(),
                              Merges.NOT_COMPARED,
                              Completions.withoutResult(done));
                    }
                  }));
    }
  }

  private static ClusterException unavailable() {
    return ClusterException.unavailable("a replica did not say what it has");
  }

  /**
   * Compares versions, and sends the changes that are missing. A client's write is sent in any
   * case, so that its lease is checked: the next leaseholder's version may cover it without
   * containing it.
   */
  private void writeMissed(Destination to, Key key, Consumer<ReplicaAck> result) {
    Runnable isCovered =
        to.lease() == WriteMessages.Write.NO_CLIENT
            ? () -> result.accept(ReplicaAck.OK)
            : () -> writeWhole(to, key, result);
    missing(to.node(), key, to.deadlineNanos(), sending(to, key, isCovered, result));
  }

  void writeWhole(Destination to, Key key, Consumer<ReplicaAck> result) {
    Runnable isGone = () -> result.accept(ReplicaAck.FAILED);
    local.encoding().encoded(key, to.hintFor() == null, sending(to, key, isGone, result));
  }

  /**
   * @param withoutRow runs if there is nothing to send
   */
  private Completion<Optional<byte[]>> sending(
      Destination to, Key key, Runnable withoutRow, Consumer<ReplicaAck> result) {
    return Completions.of(
        found ->
            found.ifPresentOrElse(
                row -> send(to, key, row, () -> writeWhole(to, key, result), result), withoutRow),
        cause -> result.accept(ReplicaAck.ofUnread(cause)));
  }

  void send(Destination to, Key key, byte[] row, Runnable needsEntry, Consumer<ReplicaAck> result) {
    // a fallback node is no replica, and grants no leases
    long lease = to.hintFor() == null ? to.lease() : WriteMessages.Write.NO_CLIENT;
    send(
        to,
        id -> new WriteMessages.Write(id, state.epoch(), key, row, to.hintFor(), lease),
        needsEntry,
        result);
  }

  /** The status of each record that a reply is for. */
  public static Status[] statusesIn(Message.Reply reply, int records) {
    if (reply instanceof WriteMessages.BatchReply batch) {
      try {
        return BatchCodec.decode(batch, records);
      } catch (IllegalArgumentException e) {
        LOG.warn("the reply to a batch cannot be decoded", e);
      }
    }
    Status[] all = new Status[records];
    Arrays.fill(all, reply instanceof WriteMessages.WriteReply one ? one.status() : Status.FAILED);
    return all;
  }

  /**
   * @param needsEntry runs instead of a result if the node cannot use a delta
   */
  void send(
      Destination to,
      LongFunction<Message.Request> write,
      Runnable needsEntry,
      Consumer<ReplicaAck> result) {
    requests.send(
        to.node(),
        state.addressOf(to.node()),
        ConnectionClass.DATA,
        to.deadlineNanos(),
        write,
        new Requests.Outcome() {
          @Override
          public void replied(Message.Reply reply) {
            Status status = statusesIn(reply, 1)[0];
            if (status == Status.NEEDS_ENTRY) {
              needsEntry.run();
            } else {
              result.accept(ReplicaAck.of(status));
            }
          }

          @Override
          public void failed(Requests.Failure failure) {
            result.accept(ReplicaAck.of(failure));
          }

          // Retries while the replica counts as live, because a slot has too few replicas to spare
          // one.
          @Override
          public boolean retriesUntilDeadline() {
            return state.isLive(to.node());
          }
        });
  }
}
