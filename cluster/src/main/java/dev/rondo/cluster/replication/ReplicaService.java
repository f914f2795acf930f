package dev.rondo.cluster.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replica.IncomingRow;
import dev.rondo.cluster.replica.Merges;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers reads and writes of other nodes' coordinators. Thread-safe. The transport commits before
 * it sends a reply.
 */
public final class ReplicaService {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaService.class);

  /**
   * Is notified of writes to slots that belong to this node by a topology that it does not have
   * yet.
   */
  public interface EarlyWrites {
    /**
     * A row is about to be written.
     *
     * @param epoch of the sender's topology
     */
    void add(int slot, long epoch);
  }

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final Hints hints;
  private final EarlyWrites earlyWrites;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final EarlyDeltas early;
  private final EarlyTransactions earlyTransactions = new EarlyTransactions();
  private final MissedChanges missed;

  /**
   * @param unconfirmed shared with the node's keyspace
   */
  public ReplicaService(
      ClusterState state,
      Replica local,
      Requests requests,
      Hints hints,
      EarlyWrites earlyWrites,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed) {
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.early = new EarlyDeltas(local);
    this.missed = new MissedChanges(local);
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.hints = hints;
    this.earlyWrites = earlyWrites;
  }

  /**
   * Fails the writes that have waited too long for an earlier one; called every few milliseconds.
   */
  public void tick(long nowNanos) {
    early.tick(nowNanos);
    earlyTransactions.tick(nowNanos);
  }

  /** Answers a read. */
  public void read(NodeId from, Message.Read read, ReplyTo replyTo) {
    if (state.missedEpochJump(read.epoch()) || isNoReplica(read.epoch(), read.key().slot())) {
      replyTo.send(new Message.ReadReply(read.id(), Status.NOT_MINE, null));
      return;
    }
    local.storedHere(
        read.key(),
        read.kind() != ReadKind.VERSION,
        new Completion<>() {
          @Override
          public void success(@Nullable Entry stored) {
            byte[] row;
            try {
              row = stored == null ? null : encode(stored, read.kind(), local);
            } catch (StoreException missingPages) {
              failure(missingPages);
              return;
            }
            NodeId holder = leases.holderForReader(read.key().slot(), Entry.clockOf(stored));
            replyTo.send(
                new Message.ReadReply(
                    read.id(), Status.OK, row, state.isUpgraded(from) ? holder : null));
          }

          @Override
          public void failure(Throwable cause) {
            replyTo.send(new Message.ReadReply(read.id(), statusOf(cause), null));
          }
        });
  }

  /** Answers what another replica's copy misses. */
  public void readChanges(Message.ReadChanges read, ReplyTo replyTo) {
    if (state.missedEpochJump(read.epoch()) || isNoReplica(read.epoch(), read.key().slot())) {
      replyTo.send(new Message.ReadReply(read.id(), Status.NOT_MINE, null));
      return;
    }
    Completion<Optional<byte[]>> done =
        Completions.of(
            row -> replyTo.send(new Message.ReadReply(read.id(), Status.OK, row.orElse(null))),
            cause -> replyTo.send(new Message.ReadReply(read.id(), statusOf(cause), null)));
    VectorClock seen;
    try {
      seen =
          read.version().length == 0
              ? VectorClock.EMPTY
              : EntryCodec.decodeVersion(ByteBuffer.wrap(read.version())).entry().clock();
    } catch (StoreException malformed) {
      done.failure(malformed);
      return;
    }
    missed.since(read.key(), seen, done);
  }

  private static Status statusOf(Throwable cause) {
    if (cause instanceof StoreException e && e.kind() == StoreException.Kind.UNREADABLE) {
      return Status.UNREADABLE; // the store has logged it
    }
    LOG.warn("a read for another node failed", cause);
    return Status.FAILED;
  }

  /** Encodes the part of an entry that another node has asked for. */
  public static byte[] encode(Entry stored, ReadKind kind, Replica local) {
    return switch (kind) {
      case FULL -> local.encoding().encode(stored);
      case FULL_OR_OFFER -> local.encoding().encodeOrOffer(stored);
      case VERSION -> EntryCodec.encodeVersion(stored);
    };
  }

  /** Carries out a write, or keeps it as a hint for another node. */
  public void write(NodeId from, Message.Write write, ReplyTo replyTo) {
    Sender sender = new Sender(from, write.id(), write.epoch(), write.lease());
    local.runBySize(
        write.row().length,
        () -> write(sender, write, replyTo),
        cause -> sender.reply(Status.FAILED, replyTo));
  }

  private void write(Sender sender, Message.Write write, ReplyTo replyTo) {
    NodeId from = sender.node();
    CloneOffer clone;
    IncomingRow row;
    try {
      clone = CloneOffer.decode(write.row());
      row =
          clone == null
              ? IncomingRow.decode(write.key(), write.row())
              : new IncomingRow(write.key(), clone.version(), null);
    } catch (StoreException corrupt) {
      LOG.warn("node {} sent an entry that cannot be decoded", from, corrupt);
      sender.reply(Status.FAILED, replyTo);
      return;
    }
    int slot = write.key().slot();
    if (state.refusesWrites(write.epoch(), slot)) {
      sender.reply(Status.NOT_READY, replyTo);
      return;
    }
    if (write.hintFor() != null && !write.hintFor().equals(state.self())) {
      boolean kept =
          row.entry() != null
              && row.entry().isLoaded()
              && hints.add(write.hintFor(), write.key(), write.row());
      sender.reply(kept ? Status.OK : Status.OVERLOADED, replyTo);
      return;
    }
    List<Key> keys = List.of(write.key());
    if (begin(sender, keys, replyTo)) {
      merge(from, row, clone, ended(sender, keys, throttled(write.key(), replyTo)));
    }
  }

  /**
   * Slows down the sender if the store asks for that. Only the reply waits, because deltas must be
   * merged in their order.
   */
  private ReplyTo throttled(Key key, ReplyTo replyTo) {
    long pauseMillis = local.store().pauseMillis(key);
    if (pauseMillis == 0) {
      return replyTo;
    }
    return reply -> {
      if (reply instanceof Message.WriteReply write && write.status() == Status.NEEDS_ENTRY) {
        replyTo.send(reply);
      } else {
        requests.later(pauseMillis, () -> replyTo.send(reply));
      }
    };
  }

  /** Carries out what a transaction of another node has written, all of it or nothing. */
  public void writeAll(NodeId from, Message.WriteAll write, ReplyTo replyTo) {
    Sender sender = new Sender(from, write.id(), write.epoch(), write.lease());
    Map<Integer, Long> flushed;
    List<IncomingRow> rows;
    try {
      TransactionRows changes = TransactionRows.decode(write.changes());
      flushed = changes.flushed();
      rows =
          changes.rows().stream().map(row -> IncomingRow.decode(row.key(), row.bytes())).toList();
    } catch (StoreException | IllegalArgumentException corrupt) {
      LOG.warn("node {} sent a transaction that cannot be decoded", from, corrupt);
      sender.reply(Status.FAILED, replyTo);
      return;
    }
    List<Key> keys = rows.stream().map(IncomingRow::key).toList();
    if (begin(sender, keys, replyTo)) {
      earlyTransactions.merge(
          done ->
              local
                  .merges()
                  .mergeAll(flushed, rows, Completions.map(done, merged -> noted(keys, merged))),
          ended(sender, keys, replyTo));
    }
  }

  /** Lets deltas that wait for a change of these keys continue. */
  private boolean noted(List<Key> keys, boolean merged) {
    if (merged) {
      keys.forEach(early::merged);
    }
    return merged;
  }

  private void merge(
      NodeId from, IncomingRow row, @Nullable CloneOffer clone, Completion<Boolean> done) {
    EntryDelta delta = row.delta();
    Entry entry = row.entry();
    if (entry != null) {
      RemoteCopy sender =
          new RemoteCopy(state, requests, from, row.key(), RemoteCopy.Pace.UNLIMITED);
      Completion<Boolean> merged =
          Completions.map(done, changed -> noted(List.of(row.key()), true));
      if (clone == null) {
        sender.mergeInto(local, entry, Merges.NOT_COMPARED, merged);
      } else {
        clone.fetch(local, row.key(), sender.offered(clone.number()), merged);
      }
    } else if (delta != null) {
      early.merge(row.key(), delta, done);
    }
  }

  /**
   * The sender of a write.
   *
   * @param id of the message
   * @param epoch of its ring
   * @param lease as in {@link Message.Write}
   */
  private record Sender(NodeId node, long id, long epoch, long lease) {
    void reply(Status status, ReplyTo replyTo) {
      replyTo.send(new Message.WriteReply(id, status));
    }
  }

  /** Whether this node may write some keys now; otherwise the sender receives the reason. */
  private boolean begin(Sender sender, List<Key> keys, ReplyTo replyTo) {
    for (Key key : keys) {
      Status obstacle = obstacle(sender, key.slot());
      if (obstacle != null) {
        sender.reply(obstacle, replyTo);
        return false;
      }
    }
    for (Key key : keys) {
      int slot = key.slot();
      if (sender.epoch() > state.epoch() && !state.placement(slot).contains(state.self())) {
        earlyWrites.add(slot, sender.epoch());
      }
      unconfirmed.merged(key);
    }
    return true;
  }

  private @Nullable Status obstacle(Sender sender, int slot) {
    if (state.refusesWrites(sender.epoch(), slot)) {
      return Status.NOT_READY;
    }
    if (isNoReplica(sender.epoch(), slot)) {
      return Status.NOT_MINE;
    }
    if (state.isBeingCleared(slot)) {
      return Status.NOT_READY;
    }
    return isSuperseded(sender, slot) ? Status.SUPERSEDED : null;
  }

  private boolean isSuperseded(Sender sender, int slot) {
    return sender.lease() > Message.Write.WITHOUT_LEASE
        && leases.isSuperseded(slot, sender.node(), sender.lease());
  }

  private Completion<Boolean> ended(Sender sender, List<Key> keys, ReplyTo replyTo) {
    return new Completion<>() {
      @Override
      public void success(Boolean merged) {
        // again: the lease may have been granted, or this node may have got it, meanwhile
        keys.forEach(unconfirmed::merged);
        sender.reply(merged ? statusOf(sender, keys) : Status.NEEDS_ENTRY, replyTo);
      }

      @Override
      public void failure(Throwable cause) {
        if (cause instanceof ClusterException) {
          // it needs other nodes, so the sender keeps its hint
          LOG.debug("a write for another node has to wait", cause);
          sender.reply(Status.NOT_READY, replyTo);
        } else {
          LOG.warn("a write for another node failed", cause);
          sender.reply(Status.FAILED, replyTo);
        }
      }
    };
  }

  /** OK, or what the sender has to know about leases. */
  private Status statusOf(Sender sender, List<Key> keys) {
    Status all = Status.OK;
    for (Key key : keys) {
      Status status = statusOf(sender, key.slot());
      if (status == Status.SUPERSEDED) {
        return status;
      }
      all = status == Status.OK || all == Status.OK_LEASED ? all : status;
    }
    return all;
  }

  private Status statusOf(Sender sender, int slot) {
    if (sender.lease() != Message.Write.WITHOUT_LEASE) {
      return isSuperseded(sender, slot) ? Status.SUPERSEDED : Status.OK;
    }
    NodeId holder = leases.holder(slot);
    if (holder == null) {
      leases.writtenWithoutLease(slot);
    }
    if (holder == null || holder.equals(sender.node())) {
      return Status.OK;
    }
    return holder.equals(state.self()) ? Status.OK_HOLDER : Status.OK_LEASED;
  }

  /**
   * Whether this node has no copy of the slot in its ring, which is at least as new as the
   * sender's.
   */
  private boolean isNoReplica(long senderEpoch, int slot) {
    return senderEpoch <= state.epoch() && !state.placement(slot).contains(state.self());
  }
}
