package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.coordinator.CoordinatedWrites;
import dev.rondo.cluster.request.coordinator.WriteAdmission;
import dev.rondo.cluster.request.read.Reads;
import dev.rondo.cluster.request.transaction.Holdings.Holding;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockMode;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.WriteAll.Basis;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.tree.PageExport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of transactions at a leaseholder that need no write intents: reads, validation and
 * direct writes. Thread-safe.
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
   * Locks and reads keys; fails with a {@link ConflictException} if the attempt must yield to an
   * older one.
   */
  void read(LeaseholderRequest.Read read, Completion<Rows> done) {
    if (read.lockMode() == LockMode.NO) {
      new Reading(read).start(done);
    } else {
      lock(
          read.lockOwner(),
          read.keys(),
          read.lockMode(),
          Completions.then(done, _ -> new Reading(read).start(done)));
    }
  }

  /** Fails with a {@link ConflictException} if the attempt must yield to an older one. */
  void lock(LockOwner lockOwner, List<Key> keys, LockMode lockMode, Completion<Done> done) {
    KeyLocks.KeyLock lock = holdings.open(lockOwner, keys).lock;
    // Only an attempt that holds no keys may wait for an older one. After its first key it joins
    // the other queues together, because one by one it would wait for the current owner of each key
    // in turn.
    int alone = Math.min(1, keys.size());
    acquire(
        lock,
        keys.subList(0, alone),
        lockMode == LockMode.FURTHER,
        Completions.then(done, _ -> acquire(lock, keys.subList(alone, keys.size()), true, done)));
  }

  private void acquire(
      KeyLocks.KeyLock lock, List<Key> keys, boolean hasOtherKeys, Completion<Done> done) {
    KeyLocks.Patience patience = deadlines.inQueue(keys.size());
    Loop.forEach(
        keys,
        KeyGroups.KEYS_AT_ONCE,
        (key, next) ->
            lock.acquire(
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

  /** The reads of one request. Usually all rows can be read at once; the others follow. */
  private final class Reading {
    private final LeaseholderRequest.Read read;
    private final List<Key> keys;
    private final Level level;
    private final long deadlineNanos;

    /** The rows in the order of the keys; an element is null until its row is read. */
    @GuardedBy("this")
    private final @Nullable Held[] rows;

    /** The indexes of the keys that could not be read at once. */
    private final List<Integer> rest = new ArrayList<>(0);

    @GuardedBy("this")
    private boolean isLeased = true;

    @GuardedBy("this")
    private boolean hasFailed;

    @GuardedBy("this")
    private long loadedBytes;

    Reading(LeaseholderRequest.Read read) {
      this.read = read;
      this.keys = read.keys();
      this.level = read.lockOwner().level();
      this.deadlineNanos = deadlines.of(keys.size(), 0);
      boolean needsRegions = read.asWriter() && state.spansRegions(level);
      this.rows = needsRegions ? new Held[keys.size()] : reads.readAtOnce(keys, level);
      for (int i = 0; i < rows.length; i++) {
        if (rows[i] == null || (read.asWriter() && hasExpired(rows[i].entry()))) {
          rest.add(i);
        }
      }
    }

    private boolean hasExpired(@Nullable Entry entry) {
      return entry != null && !entry.isTombstone() && !entry.isLive(local.nowMillis());
    }

    void start(Completion<Rows> done) {
      if (rest.isEmpty()) {
        done.success(result(keys.size() == 1));
      } else if (read.asWriter()) {
        readEach(KeyGroups.bySlot(rest, keys::get), this::asWriter, done);
      } else {
        readEach(rest, this::asReader, done);
      }
    }

    private <G> void readEach(
        Collection<G> groups, BiConsumer<G, Completion<Done>> step, Completion<Rows> done) {
      Loop.forEach(
          groups,
          KeyGroups.KEYS_AT_ONCE,
          step,
          Completions.of(
              _ -> done.success(result(groups.size() == 1 && rest.size() == keys.size())),
              cause -> {
                discard();
                done.failure(cause);
              }));
    }

    private void asWriter(List<Integer> indexes, Completion<Done> done) {
      coordinated.transact(
          WriteAdmission.Request.of(Lists.map(indexes, keys::get), level, deadlineNanos),
          null,
          hasLease ->
              Transaction.of(
                  Transaction.Kind.READS,
                  view -> {
                    indexes.forEach(index -> put(index, hold(keys.get(index), view)));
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

    private void asReader(int index, Completion<Done> done) {
      Key key = keys.get(index);
      reads.read(
          read.needsElements()
              ? new Reads.Request(key, true, level, deadlineNanos)
              : Reads.Request.withoutLarge(key, level, deadlineNanos),
          Completions.<@Nullable Entry, Done>map(done, stored -> put(index, Held.pinning(stored))));
    }

    private synchronized Done noteLease(boolean hasLease) {
      isLeased &= hasLease;
      Holding holding = hasLease ? null : holdings.find(read.lockOwner());
      if (holding != null) {
        holding.unleasedDeadlineNanos = deadlineNanos;
      }
      return Done.DONE;
    }

    /**
     * Keeps only the version of a row beyond the first megabytes. Work that needs more asks again.
     */
    @GuardedBy("this")
    private Held bounded(int index, Held row) {
      Entry entry = row.entry();
      if (entry == null || entry.elements().collection() != 0 || !entry.isLoaded()) {
        return row;
      }
      loadedBytes += entry.elements().memoryBytes();
      return index == 0 || loadedBytes <= MapElements.MAX_PRELOADED_BYTES
          ? row
          : Held.of(entry.unloaded());
    }

    private synchronized Done put(int index, Held whole) {
      Held row = bounded(index, whole);
      Held unused = hasFailed ? row : rows[index];
      rows[index] = row;
      if (unused != null) {
        unused.close();
      }
      return Done.DONE;
    }

    private synchronized void discard() {
      hasFailed = true;
      Arrays.stream(rows).filter(Objects::nonNull).forEach(Held::close);
    }

    /**
     * Returns the rows. They have an age only if they were read as the leaseholder, which is not
     * certain for a writer's rows that could not be read at once.
     */
    private synchronized Rows result(boolean isSnapshot) {
      List<Held> found = List.of(rows);
      boolean hasAge = !read.asWriter() || rest.isEmpty();
      return new Rows(found, isLeased, isSnapshot, hasAge ? ageNanos(keys, found) : 0);
    }
  }

  private long ageNanos(List<Key> keys, List<Held> rows) {
    long ageNanos = reads.ageNanos(keys);
    long nowMillis = local.nowMillis();
    for (Held row : rows) {
      Entry entry = row.entry();
      if (entry != null && !entry.isTombstone() && entry.firstEndMillis() < nowMillis) {
        return 0; // a reader whose clock is behind must not show what has expired here
      }
      if (entry != null && mayHaveExpired(entry)) {
        ageNanos =
            Math.min(
                ageNanos, TimeUnit.MILLISECONDS.toNanos(nowMillis - 1 - entry.expireAtMillis()));
      }
    }
    return Math.max(0, ageNanos);
  }

  /**
   * Whether a tombstone may stem from an expiry, which the sweeper applies without a write. A hash
   * also expires with its last field.
   */
  private static boolean mayHaveExpired(Entry entry) {
    return entry.isTombstone()
        && (entry.expireAtMillis() != Entry.NO_EXPIRY || entry.type() == DataType.HASH);
  }

  /** Encodes what was read for another node, and keeps the trees for it. */
  void encode(LeaseholderRequest.Read read, Rows rows, Completion<LeaseholderReply> done) {
    Rows.Exports exports =
        (key, row, pages) -> holdings.open(read.lockOwner(), List.of(key)).export(key, row, pages);
    Supplier<LeaseholderReply> reply =
        () -> LeaseholderReply.of(rows.encode(read, local.encoding(), exports));
    Completion<LeaseholderReply> closing =
        Completions.of(
            done::success,
            cause -> {
              rows.close();
              done.failure(cause);
            });
    if (rows.isHeavy()) {
      local.store().execute(reply, closing);
    } else {
      Completions.<Done, LeaseholderReply>attempt(closing, _ -> reply.get()).success(Done.DONE);
    }
  }

  void pages(LeaseholderRequest.Pages asked, Completion<LeaseholderReply> done) {
    Holding holding = holdings.find(asked.lockOwner());
    PageExport export = holding == null ? null : holding.exportOf(asked.key());
    if (export == null) {
      done.success(LeaseholderReply.CONFLICT);
    } else {
      local
          .store()
          .execute(() -> LeaseholderReply.of(export.pages(asked.id(), asked.more())), done);
    }
  }

  /**
   * Checks that keys are as they were read. It never waits at an intent, because two transactions
   * may each have an intent on a key that the other has read.
   */
  void validate(LeaseholderRequest.Validate asked, Completion<LeaseholderReply> done) {
    KeyLocks locks = local.locks(state.region());
    if (Lists.any(asked.keys(), used -> locks.obstacleToRead(used.key(), null) != null)) {
      done.success(LeaseholderReply.CONFLICT); // that batch may be waiting for a key of the attempt
      return;
    }
    long deadlineNanos = deadlines.of(asked.keys().size(), 0);
    Loop.forEach(
        asked.keys(),
        KeyGroups.KEYS_AT_ONCE,
        (used, valid) ->
            reads.read(
                Reads.Request.ofVersionOrIntent(
                    used.key(), asked.lockOwner().level(), deadlineNanos),
                Completions.<@Nullable Entry, LeaseholderReply>map(
                    LeaseholderReply.required(valid),
                    stored ->
                        LeaseholderReply.of(
                            state.intentOf(Entry.versionOf(stored)) == null
                                && holdings.isCurrent(
                                    used,
                                    stored,
                                    local.nowMillis(),
                                    holdings.lockOf(asked.lockOwner()))))),
        Completions.orElseOn(
            ConflictException.class,
            Completions.map(
                done,
                _ -> {
                  holdings.release(
                      asked.lockOwner(),
                      asked.releases() ? UsedKey.keysOf(asked.keys()) : List.of());
                  return LeaseholderReply.DONE;
                }),
            _ -> done.success(LeaseholderReply.CONFLICT)));
  }

  void writeAll(
      LeaseholderRequest.WriteAll write,
      TransactionClient client,
      Completion<LeaseholderReply> done) {
    KeyLocks.KeyLock lock = leasedLockOf(write.lockOwner());
    Transaction<LeaseholderReply> work =
        view -> {
          if (!Lists.all(
              write.keys(),
              used -> holdings.isCurrent(used, view.stored(used.key()), view.nowMillis(), lock))) {
            return LeaseholderReply.CONFLICT;
          }
          write.keys().forEach(used -> apply(used, view));
          return LeaseholderReply.DONE;
        };
    write(
        write.lockOwner(),
        write.keys(),
        write.basis() == Basis.RECORD ? WriteAdmission.Mode.ATOMIC : WriteAdmission.Mode.SLOPPY,
        client,
        hasLease ->
            hasLease && write.basis() == Basis.NO_LEASE ? _ -> LeaseholderReply.CONFLICT : work,
        done);
  }

  /**
   * Writes one key of a non-atomic commit. If the key's lock has expired, the version check
   * protects the write. Without a lease, concurrent changes of a locked key are merged instead.
   */
  void write(LeaseholderRequest.Write write, Completion<LeaseholderReply> done) {
    UsedKey used = write.used();
    if (!used.isChanged()) {
      holdings.release(write.lockOwner(), List.of(used.key()));
      done.success(LeaseholderReply.DONE);
      return;
    }
    KeyLocks.KeyLock lock = holdings.lockOf(write.lockOwner());
    write(
        write.lockOwner(),
        List.of(used),
        write.isTarget() ? WriteAdmission.Mode.STRICT : WriteAdmission.Mode.SLOPPY,
        TransactionClient.NONE,
        hasLease ->
            view -> {
              Entry stored = view.stored(used.key()); // a key without a row was flushed, or is new
              boolean merges = !hasLease && lock != null && lock.has(used.key());
              if (stored != null
                  && !merges
                  && !holdings.isCurrent(used, stored, view.nowMillis(), lock)) {
                throw ClusterException.timeout("a key has changed since the command read it");
              }
              apply(used, view);
              return LeaseholderReply.DONE;
            },
        done);
  }

  /**
   * Returns the attempt's lock, or null at a weak level. A weak attempt has this node's actor, so
   * its effects would cover this node's LOCAL_ONE writes instead of merging with them.
   */
  private KeyLocks.@Nullable KeyLock leasedLockOf(LockOwner lockOwner) {
    return state.isLeased(lockOwner.level()) ? holdings.lockOf(lockOwner) : null;
  }

  /**
   * Applies the effects, and preserves the LOCAL writes that the attempt's lock has not stopped.
   */
  private void apply(UsedKey used, Transaction.View view) {
    Entry stored = state.hasRegions() ? view.stored(used.key()) : null;
    (stored == null ? used : used.rebasedOn(stored.version())).applyTo(view);
  }

  /** Runs a write under the attempt's lock, and releases its keys as soon as it is applied. */
  private void write(
      LockOwner lockOwner,
      List<UsedKey> used,
      WriteAdmission.Mode mode,
      TransactionClient client,
      CoordinatedWrites.Work<LeaseholderReply> work,
      Completion<LeaseholderReply> done) {
    List<Key> keys = UsedKey.keysOf(used);
    long deadlineNanos = deadlineOfWrite(lockOwner, used);
    Runnable release = () -> holdings.release(lockOwner, keys);
    coordinated.transact(
        // step 1 has read the regions, and what they have written since is concurrent
        WriteAdmission.Request.of(keys, lockOwner.level(), deadlineNanos)
            .in(state.spansRegions(lockOwner.level()) ? WriteAdmission.Mode.STRICT : mode),
        client.turn(),
        hasLease ->
            work.choose(hasLease)
                .withClient(client.origin(), null, null)
                .withLock(holdings.lockOf(lockOwner))
                .withFence(client.fence()),
        release,
        Completions.after(release, done));
  }

  /**
   * Returns the deadline of a write. An attempt whose read has waited in vain for a majority does
   * not wait again.
   */
  private long deadlineOfWrite(LockOwner lockOwner, List<UsedKey> used) {
    Holding holding = holdings.find(lockOwner);
    Long ofRead = holding == null ? null : holding.unleasedDeadlineNanos;
    return ofRead == null
        ? deadlines.of(used.size(), UsedKey.bytesOf(used))
        : deadlines.afterWaiting(ofRead);
  }
}
