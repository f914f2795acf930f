package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Feature;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.coordinator.CoordinatedWrites;
import dev.rondo.cluster.coordinator.WriteAdmission;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.cluster.transaction.HolderRequest.Claiming;
import dev.rondo.cluster.transaction.Holdings.Holding;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.tree.PageExport;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of transactions at a holder that need no marks: reads, validation and direct writes.
 * Thread-safe.
 */
final class KeyService {
  private final ClusterState state;
  private final Replica local;
  private final Deadlines deadlines;
  private final Reads reads;
  private final CoordinatedWrites coordinated;
  private final Holdings holdings;

  KeyService(
      ClusterState state,
      Replica local,
      Deadlines deadlines,
      Reads reads,
      CoordinatedWrites coordinated,
      Holdings holdings) {
    this.state = state;
    this.local = local;
    this.deadlines = deadlines;
    this.reads = reads;
    this.coordinated = coordinated;
    this.holdings = holdings;
  }

  /**
   * Claims and reads keys; fails with a {@link ConflictException} if the attempt has to give way.
   */
  void read(HolderRequest.Read read, Completion<Rows> done) {
    if (read.claiming() == Claiming.NO) {
      new Reading(read).start(done);
    } else {
      claim(
          read.claimant(),
          read.keys(),
          read.claiming(),
          Completions.then(done, all -> new Reading(read).start(done)));
    }
  }

  private void claim(Claimant claimant, List<Key> keys, Claiming claiming, Completion<Done> done) {
    Claims.Claim claim = holdings.open(claimant, keys).claim;
    // Only an attempt without keys may wait for an older one. It then joins the other queues at
    // once: one by one, it would wait for the present owner of each key in turn.
    int alone = Math.min(1, keys.size());
    acquire(
        claim,
        keys.subList(0, alone),
        claiming == Claiming.FURTHER,
        Completions.then(
            done, first -> acquire(claim, keys.subList(alone, keys.size()), true, done)));
  }

  private void acquire(
      Claims.Claim claim, List<Key> keys, boolean hasOtherKeys, Completion<Done> done) {
    Claims.Patience patience = deadlines.inQueue(keys.size());
    Loop.forEach(
        keys,
        KeyGroups.KEYS_AT_ONCE,
        (key, next) ->
            claim.acquire(
                key,
                hasOtherKeys,
                patience,
                Completions.then(
                    next,
                    isGranted -> {
                      if (isGranted) {
                        next.success(Done.DONE);
                      } else {
                        next.failure(new ConflictException(key));
                      }
                    })),
        done);
  }

  /** The reads of one request. */
  private final class Reading {
    private final HolderRequest.Read read;
    private final long deadlineNanos;

    @GuardedBy("this")
    private final Map<Key, Held> rows;

    @GuardedBy("this")
    private boolean isLeased = true;

    @GuardedBy("this")
    private boolean hasFailed;

    Reading(HolderRequest.Read read) {
      this.read = read;
      this.rows = new HashMap<>(2 * read.keys().size());
      this.deadlineNanos = deadlines.of(read.keys().size(), 0);
    }

    void start(Completion<Rows> done) {
      List<Key> keys = read.keys();
      if (read.asWriter()) {
        readEach(KeyGroups.byCoordinator(state, keys, key -> key), this::asWriter, done);
      } else {
        local
            .store()
            .prefetch(keys.subList(0, Math.min(keys.size(), KeyGroups.KEYS_AT_ONCE)), true);
        readEach(keys, this::asReader, done);
      }
    }

    private <G> void readEach(
        Collection<G> groups, BiConsumer<G, Completion<Done>> step, Completion<Rows> done) {
      Loop.forEach(
          groups,
          KeyGroups.KEYS_AT_ONCE,
          step,
          Completions.of(
              all -> done.success(result(groups.size() == 1)),
              cause -> {
                discard();
                done.failure(cause);
              }));
    }

    private void asWriter(List<Key> keys, Completion<Done> done) {

      coordinated.transact(
          WriteAdmission.Request.of(keys, read.claimant().level(), deadlineNanos),
          null,
          hasLease ->
              Transaction.of(
                  Transaction.Kind.READS,
                  view -> {
                    keys.forEach(key -> put(key, hold(key, view)));
                    return hasLease;
                  }),
          () -> {},
          Completions.map(done, this::noteLease));
    }

    private Held hold(Key key, Transaction.View view) {
      Entry stored = view.stored(key);
      return stored == null || stored.isLive(view.nowMillis())
          ? view.hold(key)
          : Held.of(stored.asTombstone());
    }

    private void asReader(Key key, Completion<Done> done) {
      Level level = read.claimant().level();
      reads.read(
          read.needsElements()
              ? new Reads.Request(key, true, level, deadlineNanos)
              : Reads.Request.withoutLarge(key, level, deadlineNanos),
          Completions.<@Nullable Entry, Done>map(done, stored -> put(key, Held.pinning(stored))));
    }

    private synchronized Done noteLease(boolean hasLease) {
      isLeased &= hasLease;
      Holding holding = hasLease ? null : holdings.find(read.claimant());
      if (holding != null) {
        holding.unleasedDeadlineNanos = deadlineNanos;
      }
      return Done.DONE;
    }

    private synchronized Done put(Key key, Held row) {
      Held unused = hasFailed ? row : rows.put(key, row);
      if (unused != null) {
        unused.close();
      }
      return Done.DONE;
    }

    private synchronized void discard() {
      hasFailed = true;
      rows.values().forEach(Held::close);
    }

    @SuppressWarnings("GuardedBy") // the stream ends inside the lock
    private synchronized Rows result(boolean isSnapshot) {
      List<Held> found = read.keys().stream().map(rows::get).toList();
      boolean reportsAge = !read.asWriter() && state.has(Feature.ROW_AGES);
      return new Rows(found, isLeased, isSnapshot, reportsAge ? ageNanos(read.keys(), found) : 0);
    }
  }

  private long ageNanos(List<Key> keys, List<Held> rows) {
    long ageNanos = reads.ageNanos(keys);
    for (Held row : rows) {
      Entry entry = row.entry();
      if (entry != null && !entry.isTombstone() && entry.firstEndMillis() < local.nowMillis()) {
        return 0; // a reader whose clock is behind must not show what has expired here
      }
      if (entry != null && mayHaveExpired(entry)) {
        ageNanos =
            Math.min(
                ageNanos,
                TimeUnit.MILLISECONDS.toNanos(local.nowMillis() - 1 - entry.expireAtMillis()));
      }
    }
    return Math.max(0, ageNanos);
  }

  /** The sweeper makes such a tombstone without a write. A hash also ends with its last field. */
  private static boolean mayHaveExpired(Entry entry) {
    return entry.isTombstone()
        && (entry.expireAtMillis() != Entry.NO_EXPIRY || entry.type() == DataType.HASH);
  }

  /** Encodes what was read for another node, and keeps the trees for it. */
  void encode(HolderRequest.Read read, Rows rows, Completion<HolderReply> done) {
    Rows.Exports exports =
        (key, row, pages) -> holdings.open(read.claimant(), List.of(key)).export(key, row, pages);
    Supplier<HolderReply> reply =
        () -> HolderReply.of(rows.encode(read, local.encoding(), exports));
    Completion<HolderReply> closing =
        Completions.of(
            done::success,
            cause -> {
              rows.close();
              done.failure(cause);
            });
    if (rows.isHeavy()) {
      local.store().execute(reply, closing);
    } else {
      Completions.<Done, HolderReply>attempt(closing, now -> reply.get()).success(Done.DONE);
    }
  }

  void pages(HolderRequest.Pages asked, Completion<HolderReply> done) {
    Holding holding = holdings.find(asked.claimant());
    PageExport export = holding == null ? null : holding.exportOf(asked.key());
    if (export == null) {
      done.success(HolderReply.CONFLICT);
    } else {
      local.store().execute(() -> HolderReply.of(export.pages(asked.id(), asked.more())), done);
    }
  }

  /** It never waits at a mark: two transactions may each have marked what the other has read. */
  void validate(HolderRequest.Validate asked, Completion<HolderReply> done) {
    long deadlineNanos = deadlines.of(asked.keys().size(), 0);
    Loop.forEach(
        asked.keys(),
        KeyGroups.KEYS_AT_ONCE,
        (used, valid) ->
            reads.read(
                Reads.Request.ofVersionOrMark(used.key(), asked.claimant().level(), deadlineNanos),
                Completions.<@Nullable Entry, HolderReply>map(
                    HolderReply.required(valid),
                    stored ->
                        HolderReply.of(
                            state.intentOf(Entry.clockOf(stored)) == null
                                && used.isCurrent(stored, local.nowMillis())))),
        Completions.orElseOn(
            ConflictException.class,
            Completions.map(
                done,
                all -> {
                  holdings.release(
                      asked.claimant(),
                      asked.releases() ? UsedKey.keysOf(asked.keys()) : List.of());
                  return HolderReply.DONE;
                }),
            conflict -> done.success(HolderReply.CONFLICT)));
  }

  void writeAll(HolderRequest.WriteAll write, Client client, Completion<HolderReply> done) {
    Transaction<HolderReply> work =
        view -> {
          if (!write.keys().stream()
              .allMatch(used -> used.isCurrent(view.stored(used.key()), view.nowMillis()))) {
            return HolderReply.CONFLICT;
          }
          write.keys().forEach(used -> used.applyTo(view));
          return HolderReply.DONE;
        };
    write(
        write.claimant(),
        write.keys(),
        WriteAdmission.Mode.SLOPPY,
        client,
        hasLease -> hasLease && write.lacksLease() ? view -> HolderReply.CONFLICT : work,
        done);
  }

  /** A write whose claim has ended is protected by its version. Without a lease, changes merge. */
  void write(HolderRequest.Write write, Completion<HolderReply> done) {
    UsedKey used = write.used();
    if (!used.isChanged()) {
      holdings.release(write.claimant(), List.of(used.key()));
      done.success(HolderReply.DONE);
      return;
    }
    Claims.Claim claim = holdings.claimOf(write.claimant());
    write(
        write.claimant(),
        List.of(used),
        write.isTarget() ? WriteAdmission.Mode.STRICT : WriteAdmission.Mode.SLOPPY,
        Client.NONE,
        hasLease ->
            view -> {
              Entry stored = view.stored(used.key()); // a key without a row was flushed, or is new
              boolean merges = !hasLease && claim != null && claim.has(used.key());
              if (stored != null && !merges && !used.isCurrent(stored, view.nowMillis())) {
                throw ClusterException.timeout("a key has changed since the command read it");
              }
              used.applyTo(view);
              return HolderReply.DONE;
            },
        done);
  }

  /** Runs a write under the attempt's claim, and releases its keys as soon as it is applied. */
  private void write(
      Claimant claimant,
      List<UsedKey> used,
      WriteAdmission.Mode mode,
      Client client,
      CoordinatedWrites.Work<HolderReply> work,
      Completion<HolderReply> done) {
    List<Key> keys = UsedKey.keysOf(used);
    long deadlineNanos = deadlineOfWrite(claimant, used);
    Runnable release = () -> holdings.release(claimant, keys);
    coordinated.transact(
        WriteAdmission.Request.of(keys, claimant.level(), deadlineNanos).in(mode),
        client.turn(),
        hasLease ->
            work.choose(hasLease)
                .by(client.origin(), null, null)
                .under(holdings.claimOf(claimant))
                .behind(client.fence()),
        release,
        Completions.after(release, done));
  }

  /** If the attempt has waited in vain for a majority, it does not wait again. */
  private long deadlineOfWrite(Claimant claimant, List<UsedKey> used) {
    Holding holding = holdings.find(claimant);
    Long ofRead = holding == null ? null : holding.unleasedDeadlineNanos;
    return ofRead == null
        ? deadlines.of(used.size(), UsedKey.bytesOf(used))
        : deadlines.afterWaiting(ofRead);
  }
}
