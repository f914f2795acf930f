package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.request.clone.CloneDelivery;
import dev.rondo.cluster.request.scratch.ScratchView;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.WriteAll.Basis;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Commits an attempt without write intents: for one key, for weak writes, and for a large
 * collection that a key adopts.
 */
final class DirectWrites {
  private final Deadlines deadlines;
  private final CloneDelivery clones;
  private final Leaseholders leaseholders;
  private final Attempt attempt;
  private final LockOwner lockOwner;

  DirectWrites(
      Deadlines deadlines,
      Leaseholders leaseholders,
      CloneDelivery clones,
      Attempt attempt,
      Level level) {
    this.deadlines = deadlines;
    this.leaseholders = leaseholders;
    this.clones = clones;
    this.attempt = attempt;
    this.lockOwner = attempt.lockOwner.at(level);
  }

  /** Checks and changes keys with one coordinator in one write. */
  void together(List<UsedKey> used, Basis basis, Fence fence, Completion<Done> done) {
    boolean changes = used.stream().anyMatch(UsedKey::isChanged);
    LeaseholderRequest write = new LeaseholderRequest.WriteAll(lockOwner, used, basis);
    leaseholders.<UsedKey>atEach(
        used.subList(0, 1),
        UsedKey::key,
        lockOwner.level(),
        (leaseholder, _, ended) ->
            attempt.finish(leaseholder, UsedKey.keysOf(used), write, fence, ended),
        Completions.of(
            done::success,
            cause -> {
              if (!changes) {
                done.failure(ClusterException.beforeEffects(cause));
              } else if (cause instanceof ClusterException e
                  && e.outcome() == WriteOutcome.UNKNOWN) {
                deadlines.whenFenced(
                    cause,
                    () ->
                        done.failure(
                            ClusterException.unknownOutcome(
                                "the write may have been applied", cause)));
              } else {
                done.failure(cause);
              }
            }));
  }

  /**
   * Changes locked keys one by one, so a failure may leave some unchanged.
   *
   * @param source the source key of a move, which changes last, once a majority has the target;
   *     null for none
   */
  void oneByOne(
      List<UsedKey> changed, @Nullable Key source, ScratchView view, Completion<Done> done) {
    List<UsedKey> last = changed.stream().filter(used -> used.key().equals(source)).toList();
    List<UsedKey> others = changed.stream().filter(used -> !used.key().equals(source)).toList();
    Completion<Done> all =
        Completions.of(
            done::success,
            cause ->
                done.failure(
                    ClusterException.unknownOutcome("the command may be half done", cause)));
    Loop.forEach(
        others,
        KeyGroups.KEYS_AT_ONCE,
        (used, one) -> write(used, view, !last.isEmpty(), one),
        Completions.then(
            all, _ -> Loop.forEach(last, 1, (used, one) -> write(used, view, false, one), all)));
  }

  /** Releases the lock on a key that was only read, so that its writers can continue. */
  void release(Key key) {
    UsedKey unchanged = new UsedKey(key, VectorClock.EMPTY, Entry.NO_EXPIRY, List.of());
    LeaseholderRequest release = new LeaseholderRequest.Write(lockOwner, unchanged, false);
    send(key, release, deadlines.of(0, 0), Completions.always(() -> {}));
  }

  private void write(UsedKey used, ScratchView view, boolean isTarget, Completion<Done> done) {
    Key key = used.key();
    if (!(used.effects().getLast() instanceof Change.Adopt adopt)) {
      LeaseholderRequest write = new LeaseholderRequest.Write(lockOwner, used, isTarget);
      send(key, write, deadlines.of(0, 0), done);
      return;
    }
    // the replicas fetch the elements, and a write of the coordinator confirms them
    Entry copy = Objects.requireNonNull(view.peek(key));
    List<Change.Effect> touch = List.of(new Change.Expire(copy.expireAtMillis()));
    UsedKey touched = new UsedKey(key, copy.version().changes(), Entry.NO_EXPIRY, touch);
    LeaseholderRequest confirm = new LeaseholderRequest.Write(lockOwner, touched, isTarget);
    clones.deliver(
        key,
        copy,
        adopt.source(),
        lockOwner.level(),
        Completions.then(done, _ -> send(key, confirm, deadlines.of(0, 0), done)));
  }

  private void send(Key key, LeaseholderRequest write, long deadlineNanos, Completion<Done> done) {
    attempt.write(
        key,
        lockOwner.level(),
        write,
        Completions.of(
            done::success,
            cause -> {
              if (cause instanceof ClusterException e
                  && e.outcome() == WriteOutcome.NOT_APPLIED
                  && deadlines.hasTime(deadlineNanos)) {
                deadlines.afterPause(() -> send(key, write, deadlineNanos, done));
              } else {
                done.failure(cause);
              }
            }));
  }
}
