package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.replica.AppliedTransaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A transaction over keys of several slots, which have no common coordinator. It reads all of them
 * from a majority, applies the changes, and writes them to a majority. It is not isolated: other
 * requests may read or write the keys meanwhile, and concurrent writes become siblings. Both
 * majorities are needed because this node's counter in a vector clock stands for all its earlier
 * writes, so it must have seen them. At LOCAL levels they are majorities of this data centre.
 *
 * <p>The work first runs on what was read, without the elements of large collections. If it needs
 * those, or changes a key by its present contents, and this node is a replica of all keys, it runs
 * again on this node's copies. So it touches only the parts concerned, and sees the writes that
 * this node has coordinated since the read. Any other node copies the large collections into
 * memory.
 *
 * <p>Work that does not run on the own copies, and changes what it has read, waits for its turn, so
 * that it sees the earlier work of that kind. All work that does not run on the own copies writes
 * under {@linkplain dev.rondo.cluster.replica.Actors other names}, because it may have missed a
 * write that this node has coordinated.
 */
final class MultiSlotTransaction<T extends @Nullable Object> {
  /** The extra time for each byte of a large value in memory: a second for 8 MB. */
  private static final long NANOS_PER_BYTE = 120;

  private static final long MAX_MORE_NANOS = 10_000_000_000L;

  private final Coordinator coordinator;
  private final Replication replication;
  private final ReplicaClient client;
  private final Replica local;
  private final List<Key> keys;
  private final Consistency consistency;
  private final Transaction<T> work;
  private final @Nullable MovedException readOnly;
  private final long turnsEndedAtStart;
  private final Completion<T> done;
  private final long deadlineNanos;

  /** What was read; unloaded for a large collection that was not needed yet. */
  private final Map<Key, @Nullable Entry> stored = Collections.synchronizedMap(new HashMap<>());

  private final AtomicReference<KeyQueue.@Nullable Turn> turn = new AtomicReference<>();
  private boolean hasLoaded;

  /**
   * @param consistency majorities at least
   * @param readOnly the failure if the transaction writes, because another node coordinates its one
   *     slot; null if it may write
   */
  MultiSlotTransaction(
      Coordinator coordinator,
      ReplicaClient client,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      @Nullable MovedException readOnly,
      long deadlineNanos,
      Completion<T> done) {
    this.coordinator = coordinator;
    this.replication = coordinator.replication();
    this.client = client;
    this.local = client.local();
    this.keys = keys;
    this.consistency = consistency;
    this.work = work;
    this.readOnly = readOnly;
    this.turnsEndedAtStart = coordinator.detachedWrites().ended();
    this.done = Completions.after(this::endTurn, done);
    this.deadlineNanos = deadlineNanos;
  }

  void start() {
    // the commands of EXEC may have other effects, so they run only once
    read(keys, work.isIsolated());
  }

  private void read(List<Key> wanted, boolean loadsLarge) {
    long deadline = deadline();
    Level level = consistency.read();
    AllOf<Boolean> all =
        new AllOf<>(wanted.size(), true, Completions.then(done, read -> runSoon()));
    for (Key key : wanted) {
      Completion<@Nullable Entry> keep =
          Completions.then(all, entry -> keep(key, entry, loadsLarge, all));
      if (loadsLarge) {
        coordinator.readStored(new Reads.Request(key, true, level, deadline), keep);
      } else {
        // older replicas make no offers, and refuse to send a collection that is too large
        Runnable readVersion =
            () -> coordinator.readStored(new Reads.Request(key, false, level, deadline), keep);
        coordinator.readStored(
            Reads.Request.withoutLarge(key, level, deadline),
            Completions.orElse(keep, readVersion));
      }
    }
  }

  private void keep(Key key, @Nullable Entry entry, boolean loadsLarge, Completion<Boolean> kept) {
    try {
      if (entry == null) {
        stored.put(key, null);
      } else if (!loadsLarge && local.isLarge(entry)) {
        stored.put(key, entry.unloaded());
      } else {
        Replica.requireFitsMemory(entry);
        stored.put(key, entry.isTemporary() ? entry.inMemory() : entry);
      }
    } catch (StoreException e) {
      kept.failure(e);
      return;
    }
    kept.success(true);
  }

  /** Loads one collection, which is enough for RENAME and COPY; the next time all others. */
  private void load(Key needed) {
    List<Key> wanted =
        hasLoaded
            ? keys.stream().filter(key -> isUnloaded(stored.get(key))).toList()
            : List.of(needed);
    hasLoaded = true;
    read(wanted, true);
  }

  private static boolean isUnloaded(@Nullable Entry entry) {
    return entry != null && !entry.isLoaded();
  }

  private long weightBytes() {
    long bytes = 0;
    for (Entry entry : stored.values()) {
      bytes += entry == null ? 0 : entry.elements().weightBytes();
    }
    return bytes;
  }

  private long deadline() {
    return deadlineNanos + moreNanos();
  }

  private long moreNanos() {
    return Math.min(MAX_MORE_NANOS, weightBytes() * NANOS_PER_BYTE);
  }

  private void runSoon() {
    local.runBySize(weightBytes(), this::runDetached, done::failure);
  }

  private void runDetached() {
    if (work.isIsolated() && readOnly == null && turn.get() == null) {
      awaitTurn(); // it cannot be stopped and run again
      return;
    }
    boolean mayRunHere =
        readOnly == null && !work.isIsolated() && keys.stream().allMatch(replication::isReplicaOf);
    View view;
    T result;
    try {
      stored.replaceAll((key, entry) -> entry == null ? null : entry.inMemory());
      view = new View(mayRunHere);
      result = work.run(view);
    } catch (NeedsTurn needed) {
      awaitTurn();
      return;
    } catch (NeedsElements needed) {
      if (!mayRunHere) {
        load(needed.key);
      } else if (!needed.isWrite
          || replication.canReach(List.of(needed.key), consistency.write(), done)) {
        updateOwnCopies();
      }
      return;
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    if (readOnly != null && !view.written().isEmpty()) {
      done.failure(readOnly);
    } else if (replication.canReach(view.written().keySet(), consistency.write(), done)) {
      Map<Key, EncodedEntry> rows = new LinkedHashMap<>();
      view.written().forEach((key, entry) -> rows.put(key, EncodedEntry.whole(entry, local)));
      write(rows, false, Completions.map(view.notifying(done), written -> result));
    }
  }

  private void awaitTurn() {
    if (coordinator.detachedWrites().isBusy(keys)) {
      // they are read again anyway, and thousands may wait with a large value each
      stored.replaceAll((key, entry) -> entry == null ? null : entry.unloaded());
    }
    coordinator.detachedWrites().join(keys, Completions.then(done, this::runInTurn));
  }

  private void runInTurn(KeyQueue.Turn granted) {
    turn.set(granted);
    if (coordinator.detachedWrites().ended() == turnsEndedAtStart) {
      runSoon();
    } else {
      read(keys, hasLoaded || work.isIsolated());
    }
  }

  private void endTurn() {
    KeyQueue.Turn held = turn.getAndSet(null);
    if (held != null) {
      held.close();
    }
  }

  /** A read repairs only the replicas that it has asked. */
  private void updateOwnCopies() {
    AllOf<Boolean> all =
        new AllOf<>(keys.size(), true, Completions.then(done, updated -> runHere()));
    for (Key key : keys) {
      Entry read = stored.get(key);
      if (read == null) {
        all.success(true);
      } else if (read.isLoaded()) {
        client.mergeHere(key, read, deadline(), all);
      } else {
        requireSeen(key, read.clock(), all);
      }
    }
  }

  private void requireSeen(Key key, VectorClock version, Completion<Boolean> seen) {
    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            seen,
            own -> {
              if (own != null && own.clock().covers(version)) {
                seen.success(true);
              } else {
                seen.failure(
                    new ClusterException(
                        ClusterException.Kind.UNAVAILABLE,
                        "this node misses changes of a large collection"));
              }
            }));
  }

  private void runHere() {
    replication.doubt(keys);
    local.applyAll(keys, work, Authority.WITHOUT_LEASE, Completions.then(done, this::replicate));
  }

  private void replicate(AppliedTransaction<T> applied) {
    replication.doubt(applied.written().keySet());
    write(replication.encoded(applied), true, Completions.map(done, written -> applied.result()));
  }

  private void write(
      Map<Key, EncodedEntry> rows, boolean areStoredHere, Completion<Boolean> written) {
    // a move that has used up its time in the queue would write its first key and not its second
    long deadline = turn.get() == null ? deadline() : coordinator.deadline() + moreNanos();
    replication.writeAll(rows, stored, areStoredHere, consistency.write(), deadline, written);
  }

  /** Ends a run of the work that cannot use the elements of a key in memory. */
  private static final class NeedsElements extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Key key;
    private final boolean isWrite;

    NeedsElements(Key key, boolean isWrite) {
      super("the work needs the elements of a key", null, false, false);
      this.key = key;
      this.isWrite = isWrite;
    }
  }

  /** Ends a run of the work that changes what it has read, and has not waited for its turn. */
  private static final class NeedsTurn extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NeedsTurn() {
      super("the work has to wait for its turn", null, false, false);
    }
  }

  private final class View extends DetachedView {
    private final boolean mayRunHere;
    private final Set<Key> wereRead = new HashSet<>();

    View(boolean mayRunHere) {
      super(
          local,
          turn.get() == null ? local.actors().replacing() : local.actors().editing(),
          stored);
      this.mayRunHere = mayRunHere;
    }

    @Override
    public @Nullable Entry read(Key key) {
      if (isUnloaded(stored(key))) {
        throw new NeedsElements(key, false);
      }
      wereRead.add(key);
      return super.read(key);
    }

    @Override
    public <R extends @Nullable Object> R update(Key key, Update<R> update) {
      if ((update.needsElements() || update.otherAttempt() != null)
          && (mayRunHere || isUnloaded(stored(key)))) {
        throw new NeedsElements(key, true);
      }
      boolean dependsOnRead = update.needsElements() || wereRead.contains(key);
      if (dependsOnRead && turn.get() == null && readOnly == null) {
        throw new NeedsTurn();
      }
      return super.update(key, update);
    }
  }
}
