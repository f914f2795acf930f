package dev.rondo.cluster.transaction;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.coordinator.CoordinatedWrites;
import dev.rondo.cluster.coordinator.WriteAdmission;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.CommitStep;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.cluster.transaction.Holdings.Holding;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import dev.rondo.storage.version.VectorClock;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets and ends the marks of the keys whose leases this node holds. Thread-safe. */
final class MarkService {
  private final ClusterState state;
  private final Replica local;
  private final Deadlines deadlines;
  private final WriteAdmission writes;
  private final CoordinatedWrites coordinated;
  private final Holdings holdings;
  private final OpenMarks open;

  MarkService(
      ClusterState state,
      Replica local,
      Deadlines deadlines,
      WriteAdmission writes,
      CoordinatedWrites coordinated,
      Holdings holdings,
      OpenMarks open) {
    this.state = state;
    this.local = local;
    this.deadlines = deadlines;
    this.writes = writes;
    this.coordinated = coordinated;
    this.holdings = holdings;
    this.open = open;
  }

  /** Waits for nothing, because readers wait at the marks that other holders have set. */
  void set(HolderRequest.SetMarks asked, Completion<HolderReply> done) {
    if (asked.addsData() && !local.store().isWritable()) {
      done.success(new HolderReply(HolderReply.Status.DISK_FULL));
      return;
    }
    List<Key> keys = UsedKey.keysOf(asked.keys());
    Holding holding = holdings.open(asked.claimant(), keys);
    holding.claim.add(keys);
    if (!keys.stream().allMatch(holding.claim::has)) {
      done.success(HolderReply.CONFLICT);
      return;
    }
    local.observe(asked.mark().time()); // so a flush that removes these marks has a later time
    keys.forEach(key -> open.tend(key, asked.mark()));
    if (!holding.marking(keys, asked.mark())) {
      keys.forEach(key -> open.ended(key, asked.mark()));
      done.success(HolderReply.CONFLICT);
      return;
    }
    Loop.forEach(
        KeyGroups.byCoordinator(state, asked.keys(), UsedKey::key),
        KeyGroups.KEYS_AT_ONCE,
        (group, marked) -> set(asked, group, marked),
        Completions.orElseOn(
            ConflictException.class,
            Completions.map(done, all -> HolderReply.DONE),
            conflict -> done.success(HolderReply.CONFLICT)));
  }

  private void set(HolderRequest.SetMarks asked, List<UsedKey> group, Completion<Done> done) {
    WriteAdmission.Request request = requestOf(asked.claimant(), group, asked.keys().size());
    if (writes.hasToWait(request)) {
      done.failure(ClusterException.unavailable("a slot's lease was not granted in time"));
      return;
    }
    Transaction<Done> work =
        view -> {
          if (!group.stream().allMatch(used -> mayMark(used, asked.mark(), view))) {
            throw new ConflictException(null);
          }
          group.forEach(used -> setMark(used.key(), asked.mark(), view));
          return Done.DONE;
        };
    coordinated.transact(request, new CommitStep(asked.nowMillis(), 0, work), done);
  }

  /**
   * A key may have the mark already: a write-back is retried if no majority confirms it. A flush
   * since the commit began may have removed other marks, and the version of a missing key does not
   * show it.
   */
  private boolean mayMark(UsedKey used, Mark mark, Transaction.View view) {
    Entry stored = view.stored(used.key());
    Mark present = state.intentOf(Entry.clockOf(stored));
    return (present == null || present.equals(mark))
        && mark.time() > local.store().flushedUpTo(used.key().database())
        && used.isCurrent(stored, local.nowMillis());
  }

  private void setMark(Key key, @Nullable Mark mark, Transaction.View view) {
    Change.Effect effect = new Change.SetMark(mark, local.lastFlush(key.database()));
    view.update(key, (current, nowMillis) -> new Change<>(true, effect, Change.PUBLISHED));
  }

  /** Succeeds when a majority has each key without the mark. */
  void end(HolderRequest.EndMarks asked, Client client, Completion<HolderReply> done) {

    Collection<List<UsedKey>> groups = KeyGroups.byCoordinator(state, asked.keys(), UsedKey::key);
    AllOf<HolderReply> all = new AllOf<>(groups.size(), HolderReply.DONE, done);
    // a group that fails keeps no other from its end
    Loop.forEach(
        groups,
        KeyGroups.KEYS_AT_ONCE,
        (group, next) ->
            end(asked, group, client, Completions.after(() -> next.success(Done.DONE), all)),
        Completions.always(() -> {}));
  }

  private void end(
      HolderRequest.EndMarks asked, List<UsedKey> group, Client client, Completion<Done> done) {
    List<Key> keys = UsedKey.keysOf(group);
    Holding holding = holdings.find(asked.claimant());
    if (holding != null) {
      holding.ending(keys);
    }
    Runnable wake =
        () -> {
          keys.forEach(key -> open.ended(key, asked.mark())); // readers come before the next claim
          holdings.release(asked.claimant(), keys);
        };
    Transaction<Done> work =
        view -> {
          group.forEach(used -> end(used, asked.mark(), view));
          return Done.DONE;
        };
    coordinated.transact(
        requestOf(asked.claimant(), group, asked.keys().size())
            .in(WriteAdmission.Mode.LEASED_PROMPTLY),
        null,
        hasLease -> new CommitStep(asked.nowMillis(), client.origin(), work),
        wake,
        Completions.after(wake, done));
  }

  private void end(UsedKey used, Mark mark, Transaction.View view) {
    VectorClock clock = Entry.clockOf(view.stored(used.key()));
    if (!mark.equals(state.intentOf(clock))) {
      return; // it has ended before, or was never set, or its database was flushed
    }
    used.rebasedOn(clock).applyTo(view);
    if (state.intentOf(Entry.clockOf(view.stored(used.key()))) != null) {
      setMark(used.key(), null, view);
    }
  }

  private WriteAdmission.Request requestOf(Claimant claimant, List<UsedKey> group, int allKeys) {
    long deadlineNanos = deadlines.of(allKeys, UsedKey.bytesOf(group));
    return WriteAdmission.Request.of(UsedKey.keysOf(group), claimant.level(), deadlineNanos)
        .in(WriteAdmission.Mode.LEASED);
  }
}
