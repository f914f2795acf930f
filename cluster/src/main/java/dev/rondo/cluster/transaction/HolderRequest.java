package dev.rondo.cluster.transaction;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.transport.FieldReader;
import dev.rondo.cluster.transport.Kind;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import dev.rondo.storage.version.VectorClock;
import java.util.List;

/** What an executor or a resolver asks of the holders of keys and ledgers. */
sealed interface HolderRequest {
  Claimant claimant();

  /** Reads the claimant, which precedes the number of a request. */
  final class Reader extends FieldReader {
    private final Claimant claimant;

    Reader(byte[] bytes) {
      super(bytes);
      this.claimant = HolderCodec.claimant(this);
    }
  }

  /**
   * One attempt of a transaction.
   *
   * @param attempt a hybrid time of the executor
   * @param level of the request
   */
  record Claimant(Claims.Kind kind, Claims.Age age, long attempt, Level level) {
    /** That of a request which belongs to no attempt, and claims nothing. */
    static Claimant of(NodeId sender) {
      return new Claimant(
          Claims.Kind.COMMAND, new Claims.Age(0, sender.actor()), 0, Level.Named.QUORUM);
    }

    Claimant at(Level other) {
      return new Claimant(kind, age, attempt, other);
    }
  }

  /** Whether a {@link Read} claims its keys. */
  enum Claiming {
    NO,
    /** The attempt has no other keys, so it may wait for any claim on the first one. */
    FIRST,
    FURTHER
  }

  /**
   * Reads confirmed and unmarked rows. The reply has {@link Rows}.
   *
   * @param asWriter whether it needs what a write needs, and reports the leases
   * @param needsElements if not, a large value may be unloaded
   */
  record Read(
      Claimant claimant, List<Key> keys, Claiming claiming, boolean asWriter, boolean needsElements)
      implements HolderRequest {
    /** An index is a wire code. */
    private static final List<Claiming> CLAIMINGS =
        List.of(Claiming.NO, Claiming.FIRST, Claiming.FURTHER);

    static final Kind<Read, Reader> KIND =
        new Kind<>(
            6,
            (m, out) ->
                out.list(m.keys, out::key)
                    .u8(CLAIMINGS.indexOf(m.claiming))
                    .flag(m.asWriter)
                    .flag(m.needsElements),
            in ->
                new Read(
                    in.claimant,
                    in.list(2, Integer.MAX_VALUE, () -> HolderCodec.key(in)),
                    in.oneOf(CLAIMINGS),
                    in.flag(),
                    in.flag()));
  }

  /** Asks for {@link PageExport#pages} of a collection that was read. */
  record Pages(Claimant claimant, Key key, long id, int more) implements HolderRequest {
    static final Kind<Pages, Reader> KIND =
        new Kind<>(
            7,
            (m, out) -> out.key(m.key).varint(m.id).i64(m.more),
            in -> new Pages(in.claimant, HolderCodec.key(in), in.varint(), (int) in.i64()));
  }

  /** Marks and claims keys, if they are as they were read. */
  record SetMarks(
      Claimant claimant, Mark mark, long nowMillis, List<UsedKey> keys, boolean addsData)
      implements HolderRequest {
    static final Kind<SetMarks, Reader> KIND =
        new Kind<>(
            8,
            (m, out) ->
                HolderCodec.write(m.keys, HolderCodec.write(m.mark, out).i64(m.nowMillis))
                    .flag(m.addsData),
            in ->
                new SetMarks(
                    in.claimant, HolderCodec.mark(in), in.i64(), HolderCodec.used(in), in.flag()));
  }

  /**
   * Checks that keys are as they were read, and unmarked.
   *
   * @param releases whether the attempt needs them no longer
   */
  record Validate(Claimant claimant, List<UsedKey> keys, boolean releases)
      implements HolderRequest {
    static final Kind<Validate, Reader> KIND =
        new Kind<>(
            9,
            (m, out) -> HolderCodec.write(m.keys, out).flag(m.releases),
            in -> new Validate(in.claimant, HolderCodec.used(in), in.flag()));
  }

  /**
   * Commits a transaction, unless its mark is closed. A conflict has the time up to which it is.
   *
   * @param changes a {@link LedgerEntry}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Enter(Claimant claimant, Mark mark, byte[] changes) implements HolderRequest {
    static final Kind<Enter, Reader> KIND =
        new Kind<>(
            10,
            (m, out) -> HolderCodec.write(m.mark, out).bytes(m.changes),
            in -> new Enter(in.claimant, HolderCodec.mark(in), in.bytes(Integer.MAX_VALUE)));
  }

  /** Returns a committed {@link LedgerEntry}. If there is none, it closes the mark: a conflict. */
  record Decide(Claimant claimant, Mark mark) implements HolderRequest {
    static final Kind<Decide, Reader> KIND =
        new Kind<>(
            11,
            (m, out) -> HolderCodec.write(m.mark, out),
            in -> new Decide(in.claimant, HolderCodec.mark(in)));
  }

  /** Applies their effects to the keys that still have the mark, removes it, and releases them. */
  record EndMarks(Claimant claimant, Mark mark, long nowMillis, List<UsedKey> keys)
      implements HolderRequest {
    static final Kind<EndMarks, Reader> KIND =
        new Kind<>(
            12,
            (m, out) -> HolderCodec.write(m.keys, HolderCodec.write(m.mark, out).i64(m.nowMillis)),
            in -> new EndMarks(in.claimant, HolderCodec.mark(in), in.i64(), HolderCodec.used(in)));
  }

  /** All marks of a committed transaction have ended, so it may leave its ledger. */
  record Forget(Claimant claimant, Mark mark) implements HolderRequest {
    static final Kind<Forget, Reader> KIND =
        new Kind<>(
            13,
            (m, out) -> HolderCodec.write(m.mark, out),
            in -> new Forget(in.claimant, HolderCodec.mark(in)));
  }

  /**
   * Changes keys with one coordinator in one write, if they are as they were read. Releases them.
   *
   * @param lacksLease whether it has no marks only because the lease was missing; with one, it is a
   *     conflict
   */
  record WriteAll(Claimant claimant, List<UsedKey> keys, boolean lacksLease)
      implements HolderRequest {
    static final Kind<WriteAll, Reader> KIND =
        new Kind<>(
            14,
            (m, out) -> HolderCodec.write(m.keys, out).flag(m.lacksLease),
            in -> new WriteAll(in.claimant, HolderCodec.used(in), in.flag()));
  }

  /**
   * Changes one of several keys without marks, and releases it. Without effects it only releases
   * the key.
   *
   * @param version that the key must still have
   * @param isTarget whether another key changes afterwards, so that fallback nodes do not count
   */
  record Write(
      Claimant claimant,
      Key key,
      VectorClock version,
      List<Change.Effect> effects,
      boolean isTarget)
      implements HolderRequest {
    static final Kind<Write, Reader> KIND =
        new Kind<>(
            2,
            (m, out) ->
                out.key(m.key)
                    .clock(m.version)
                    .list(m.effects, effect -> HolderCodec.write(effect, out))
                    .flag(m.isTarget),
            in ->
                new Write(
                    in.claimant,
                    HolderCodec.key(in),
                    in.clock(),
                    in.list(1, Integer.MAX_VALUE, () -> HolderCodec.effect(in)),
                    in.flag()));

    UsedKey used() {
      return new UsedKey(key, version.changes(), Entry.NO_EXPIRY, effects);
    }
  }

  /** Is answered when the effects of all transactions that the node has answered are applied. */
  record AwaitEffects(Claimant claimant) implements HolderRequest {
    static final Kind<AwaitEffects, Reader> KIND =
        new Kind<>(15, (m, out) -> {}, in -> new AwaitEffects(in.claimant));
  }

  /** The attempt is still running. */
  record Renew(Claimant claimant) implements HolderRequest {
    static final Kind<Renew, Reader> KIND =
        new Kind<>(4, (m, out) -> {}, in -> new Renew(in.claimant));
  }

  /** The attempt has ended. */
  record Release(Claimant claimant) implements HolderRequest {
    static final Kind<Release, Reader> KIND =
        new Kind<>(5, (m, out) -> {}, in -> new Release(in.claimant));
  }
}
