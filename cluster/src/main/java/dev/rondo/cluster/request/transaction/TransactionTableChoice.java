package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Level;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the transaction table of a commit. It takes the table in the slot of a used key, so that
 * no further slot needs a majority, and prefers a slot that this node coordinates. Small commits in
 * quick succession share one table if their slots have the same replicas. One write then adds
 * several records, and removes the finished ones. Thread-safe.
 */
final class TransactionTableChoice {
  // Limits on sharing. They keep the row of a shared transaction table small, even if its
  // transactions do not finish.
  private static final int MAX_KEYS = 8;
  private static final long MAX_BYTES = 4 << 10;
  private static final int MAX_COMMITS = 64;

  private static final long SHARED_MILLIS = 100;

  private record Shared(int slot, int commits) {}

  private final ClusterState state;
  private final Timers timers;
  private final Leaseholders leaseholders;

  @GuardedBy("this")
  private final Map<Placement, Shared> shared = new HashMap<>();

  @GuardedBy("this")
  private long endNanos;

  TransactionTableChoice(ClusterState state, Timers timers, Leaseholders leaseholders) {
    this.state = state;
    this.timers = timers;
    this.leaseholders = leaseholders;
    this.endNanos = timers.nowNanos();
  }

  int slotFor(List<UsedKey> intentKeys, List<UsedKey> onlyRead, Level level) {
    for (List<UsedKey> keys : List.of(intentKeys, onlyRead)) {
      for (UsedKey used : keys) {
        int slot = used.key().slot();
        if (isOwn(slot, level)) {
          boolean isSmall =
              intentKeys.size() <= MAX_KEYS && UsedKey.bytesOf(intentKeys) <= MAX_BYTES;
          return isSmall ? sharedWith(slot, level) : slot;
        }
      }
    }
    return intentKeys.getFirst().key().slot();
  }

  private synchronized int sharedWith(int slot, Level level) {
    if (timers.nowNanos() - endNanos >= 0) {
      shared.clear();
      endNanos = timers.deadlineIn(SHARED_MILLIS);
    }
    Placement placement = state.placement(slot);
    Shared last = shared.get(placement);
    Shared next =
        last != null
                && last.commits() < MAX_COMMITS
                && isOwn(last.slot(), level)
                && state.placement(last.slot()).equals(placement)
            ? new Shared(last.slot(), last.commits() + 1)
            : new Shared(slot, 1);
    shared.put(placement, next);
    return next.slot();
  }

  private boolean isOwn(int slot, Level level) {
    return state.self().equals(leaseholders.leaseholderOf(slot, level));
  }
}
