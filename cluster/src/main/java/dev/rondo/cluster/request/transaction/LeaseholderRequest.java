package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.Kind;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.List;

/** What an executor or a resolver asks of the leaseholders of keys and transaction tables. */
sealed interface LeaseholderRequest {
  LockOwner lockOwner();

  /** Reads the lock owner, which precedes the number of a request. */
  final class Reader extends FieldReader {
    private final LockOwner lockOwner;

    Reader(byte[] bytes) {
      super(bytes);
      this.lockOwner = LeaseholderCodec.lockOwner(this);
    }
  }

  /**
   * Identifies one attempt of a transaction.
   *
   * @param attempt the attempt's id, a hybrid time of the executor
   * @param level the consistency level of the request
   */
  record LockOwner(KeyLocks.Kind kind, KeyLocks.Age age, long attempt, Level level) {
    /** Returns the owner for a request that belongs to no attempt and locks nothing. */
    static LockOwner of(NodeId sender) {
      return new LockOwner(
          KeyLocks.Kind.COMMAND, new KeyLocks.Age(0, sender.actor()), 0, Level.Named.QUORUM);
    }

    BatchLocks.Id id() {
      return new BatchLocks.Id(age.node(), attempt);
    }

    LockOwner at(Level other) {
      return new LockOwner(kind, age, attempt, other);
    }
  }

  /** Whether a {@link Read} locks its keys. */
  enum LockMode {
    NO,
    /** The attempt holds no other keys, so it may wait for any lock on the first key. */
    FIRST,
    FURTHER
  }

  /**
   * Reads confirmed rows without write intents. The reply has {@link Rows}.
   *
   * @param asWriter whether the read needs the replicas that a write needs, and reports whether it
   *     had the leases
   * @param needsElements if false, a large value may be unloaded
   */
  record Read(
      LockOwner lockOwner,
      List<Key> keys,
      LockMode lockMode,
      boolean asWriter,
      boolean needsElements)
      implements LeaseholderRequest {
    /** The index in this list is the code on the wire. */
    private static final List<LockMode> LOCK_MODES =
        List.of(LockMode.NO, LockMode.FIRST, LockMode.FURTHER);

    static final Kind<Read, Reader> KIND =
        new Kind<>(
            6,
            (m, out) ->
                out.list(m.keys, out::key)
                    .u8(LOCK_MODES.indexOf(m.lockMode))
                    .flag(m.asWriter)
                    .flag(m.needsElements),
            in ->
                new Read(
                    in.lockOwner,
                    in.list(2, Integer.MAX_VALUE, () -> LeaseholderCodec.key(in)),
                    in.oneOf(LOCK_MODES),
                    in.flag(),
                    in.flag()));
  }

  /** Locks keys for a batch, under leases that the receiver keeps until they are released. */
  record Lock(LockOwner lockOwner, List<Key> keys, LockMode lockMode)
      implements LeaseholderRequest {
    static final Kind<Lock, Reader> KIND =
        new Kind<>(
            16,
            (m, out) -> out.list(m.keys, out::key).u8(Read.LOCK_MODES.indexOf(m.lockMode)),
            in ->
                new Lock(
                    in.lockOwner,
                    in.list(2, KeyLocks.MANY_KEYS, () -> LeaseholderCodec.key(in)),
                    in.oneOf(Read.LOCK_MODES)));
  }

  /**
   * Fails unless a batch still has a key. The reply is a conflict if the key was written after a
   * hybrid time.
   */
  record CheckLock(LockOwner lockOwner, Key key, long since) implements LeaseholderRequest {
    static final Kind<CheckLock, Reader> KIND =
        new Kind<>(
            18,
            (m, out) -> out.key(m.key).i64(m.since),
            in -> new CheckLock(in.lockOwner, LeaseholderCodec.key(in), in.i64()));
  }

  /** Tells a replica for how long batches may have locks that it does not see. */
  record ExpectLocks(LockOwner lockOwner, long millis) implements LeaseholderRequest {
    static final Kind<ExpectLocks, Reader> KIND =
        new Kind<>(
            17,
            (m, out) -> out.varint(m.millis),
            in -> new ExpectLocks(in.lockOwner, in.varint(Integer.MAX_VALUE)));
  }

  /** Asks for {@link PageExport#pages} of a collection that was read. */
  record Pages(LockOwner lockOwner, Key key, long id, int more) implements LeaseholderRequest {
    static final Kind<Pages, Reader> KIND =
        new Kind<>(
            7,
            (m, out) -> out.key(m.key).varint(m.id).i64(m.more),
            in -> new Pages(in.lockOwner, LeaseholderCodec.key(in), in.varint(), (int) in.i64()));
  }

  /** Locks keys and sets their intents, if they are as they were read. */
  record SetIntents(
      LockOwner lockOwner, WriteIntent intent, long nowMillis, List<UsedKey> keys, boolean addsData)
      implements LeaseholderRequest {
    static final Kind<SetIntents, Reader> KIND =
        new Kind<>(
            8,
            (m, out) ->
                LeaseholderCodec.write(
                        m.keys, LeaseholderCodec.write(m.intent, out).i64(m.nowMillis))
                    .flag(m.addsData),
            in ->
                new SetIntents(
                    in.lockOwner,
                    LeaseholderCodec.intent(in),
                    in.i64(),
                    LeaseholderCodec.used(in),
                    in.flag()));
  }

  /**
   * Checks that keys are as they were read, and have no intents.
   *
   * @param releases whether the keys are released afterwards
   */
  record Validate(LockOwner lockOwner, List<UsedKey> keys, boolean releases)
      implements LeaseholderRequest {
    static final Kind<Validate, Reader> KIND =
        new Kind<>(
            9,
            (m, out) -> LeaseholderCodec.write(m.keys, out).flag(m.releases),
            in -> new Validate(in.lockOwner, LeaseholderCodec.used(in), in.flag()));
  }

  /**
   * Commits a transaction by adding its record to the transaction table, unless its intent is
   * closed. The reply to a closed intent is a conflict with the time up to which intents are
   * closed.
   *
   * @param changes an encoded {@link TransactionRecord}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Enter(LockOwner lockOwner, WriteIntent intent, byte[] changes)
      implements LeaseholderRequest {
    static final Kind<Enter, Reader> KIND =
        new Kind<>(
            10,
            (m, out) -> LeaseholderCodec.write(m.intent, out).bytes(m.changes),
            in ->
                new Enter(in.lockOwner, LeaseholderCodec.intent(in), in.bytes(Integer.MAX_VALUE)));
  }

  /**
   * Asks for the {@link TransactionRecord} of an intent. If there is none, the intent is closed, so
   * that it can no longer commit, and the reply is a conflict.
   */
  record Decide(LockOwner lockOwner, WriteIntent intent) implements LeaseholderRequest {
    static final Kind<Decide, Reader> KIND =
        new Kind<>(
            11,
            (m, out) -> LeaseholderCodec.write(m.intent, out),
            in -> new Decide(in.lockOwner, LeaseholderCodec.intent(in)));
  }

  /**
   * Applies the effects to the keys that still have the intent, removes the intent, and releases
   * the keys.
   */
  record EndIntents(LockOwner lockOwner, WriteIntent intent, long nowMillis, List<UsedKey> keys)
      implements LeaseholderRequest {
    static final Kind<EndIntents, Reader> KIND =
        new Kind<>(
            12,
            (m, out) ->
                LeaseholderCodec.write(
                    m.keys, LeaseholderCodec.write(m.intent, out).i64(m.nowMillis)),
            in ->
                new EndIntents(
                    in.lockOwner,
                    LeaseholderCodec.intent(in),
                    in.i64(),
                    LeaseholderCodec.used(in)));
  }

  /**
   * All intents of a committed transaction have ended, so its record may leave the transaction
   * table.
   */
  record Forget(LockOwner lockOwner, WriteIntent intent) implements LeaseholderRequest {
    static final Kind<Forget, Reader> KIND =
        new Kind<>(
            13,
            (m, out) -> LeaseholderCodec.write(m.intent, out),
            in -> new Forget(in.lockOwner, LeaseholderCodec.intent(in)));
  }

  /**
   * Changes keys with one coordinator in one write, if they are as they were read, and releases
   * them.
   */
  record WriteAll(LockOwner lockOwner, List<UsedKey> keys, Basis basis)
      implements LeaseholderRequest {
    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    static final Kind<WriteAll, Reader> KIND =
        new Kind<>(
            14,
            (m, out) -> LeaseholderCodec.write(m.keys, out).u8(m.basis.ordinal()),
            in -> new WriteAll(in.lockOwner, LeaseholderCodec.used(in), Basis.of(in.u8())));

    /** What makes one write sufficient. The order is part of the protocol. */
    enum Basis {
      /** The write has one key, or a weak level. */
      NOTHING,
      /**
       * The keys were read without a lease. If the receiver has the lease, the reply is a conflict.
       */
      NO_LEASE,
      /** The write is an atomic record. */
      RECORD;

      static Basis of(int number) {
        if (number >= values().length) {
          throw new MalformedMessageException("unknown basis of a write");
        }
        return values()[number];
      }
    }
  }

  /**
   * Changes one of several keys without intents, and releases it. Without effects it only releases
   * the key.
   *
   * @param used has the version that the key must still have. Its {@code validUntilMillis} is not
   *     sent
   * @param isTarget whether another key changes afterwards, so that fallback nodes do not count
   */
  record Write(LockOwner lockOwner, UsedKey used, boolean isTarget) implements LeaseholderRequest {
    static final Kind<Write, Reader> KIND =
        new Kind<>(
            2,
            (m, out) ->
                LeaseholderCodec.writeChanges(m.used, out.key(m.used.key()).clock(m.used.version()))
                    .flag(m.isTarget),
            in ->
                new Write(
                    in.lockOwner,
                    LeaseholderCodec.withChanges(
                        LeaseholderCodec.key(in), in.clock(), Entry.NO_EXPIRY, in),
                    in.flag()));

    public Write {
      used = used.withoutExpiry();
    }
  }

  /** Waits until the effects are applied of all transactions that the receiver has answered. */
  record AwaitEffects(LockOwner lockOwner) implements LeaseholderRequest {
    static final Kind<AwaitEffects, Reader> KIND =
        new Kind<>(15, (_, _) -> {}, in -> new AwaitEffects(in.lockOwner));
  }

  /** Renews the holdings of an attempt that is still running. */
  record Renew(LockOwner lockOwner) implements LeaseholderRequest {
    static final Kind<Renew, Reader> KIND =
        new Kind<>(4, (_, _) -> {}, in -> new Renew(in.lockOwner));
  }

  /** Releases the holdings of an attempt that has ended. */
  record Release(LockOwner lockOwner) implements LeaseholderRequest {
    static final Kind<Release, Reader> KIND =
        new Kind<>(5, (_, _) -> {}, in -> new Release(in.lockOwner));
  }
}
