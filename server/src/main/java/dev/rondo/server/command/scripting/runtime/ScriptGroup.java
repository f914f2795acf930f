package dev.rondo.server.command.scripting.runtime;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.scratch.ScratchView;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.StoreException;
import java.util.ArrayList;
import java.util.List;

/**
 * Group commit for the scripts of different clients on a busy key. The group is the scripts that
 * follow another one, the leader, in one of its attempts. They waited with the same first key, run
 * in turn on its view, and share its commit. If that is not made, they return to the queue as if
 * they had not run.
 *
 * <p>A client has only one script in flight for a key, so all members are of different clients, and
 * any order of them is right. One thread at a time.
 *
 * <p>Only scripts join that waited before the keys were read: at most 64, for 100 ms, or until they
 * have written 1 MB. If one of them is slow, is killed or fails, the view is discarded, and that
 * script runs alone. Scripts that only read, and MULTI, always run alone.
 */
final class ScriptGroup {
  private static final int MAX_FOLLOWERS = 64;

  /** No further script joins after this time, because the earlier ones wait for their replies. */
  private static final long MAX_NANOS = 100_000_000;

  /** Nor after the members have written so much, because a commit has a limit. */
  private static final long MAX_BYTES = 1 << 20;

  private final ScriptThreads scriptThreads;
  private final List<ScriptRun<?>> candidates = new ArrayList<>();
  private final List<ScriptRun<?>> followers = new ArrayList<>();

  ScriptGroup(ScriptThreads scriptThreads) {
    this.scriptThreads = scriptThreads;
  }

  /**
   * Chooses who may follow. To be called before the keys are read: a script that comes later must
   * not see older versions, nor an earlier time.
   */
  void choose(ScriptRun<?> leader) {
    candidates.clear();
    for (ScriptQueue.Task task : scriptThreads.waitingBehind(leader, MAX_FOLLOWERS)) {
      if (task instanceof ScriptRun<?> run && run.mayFollow(leader)) {
        candidates.add(run);
      }
    }
  }

  /**
   * Runs the chosen scripts that still wait.
   *
   * @param sinceNanos when the leader began on this view
   * @return false if one has not reached its end, so that the view must be discarded
   */
  boolean run(ScriptRun<?> leader, ScratchView view, long sinceNanos) {
    for (ScriptRun<?> next : candidates) {
      if (scriptThreads.nanoTime() - sinceNanos > MAX_NANOS || valueBytes(view) > MAX_BYTES) {
        break;
      }
      if (scriptThreads.withdraw(next, () -> next.mayFollow(leader))) {
        followers.add(next);
        if (!next.follow(leader, view)) {
          return false;
        }
      }
    }
    return true;
  }

  private static long valueBytes(ScratchView view) {
    return view.usedKeys().stream().mapToLong(UsedKey::valueBytes).sum();
  }

  boolean isEmpty() {
    return followers.isEmpty();
  }

  /** The followers so far, in their order. */
  List<ScriptRun<?>> followers() {
    return List.copyOf(followers);
  }

  /** Removes and returns them. */
  List<ScriptRun<?>> take() {
    List<ScriptRun<?>> all = followers();
    followers.clear();
    candidates.clear();
    return all;
  }

  /** Returns the followers to the head of the queue. */
  void disband() {
    List<ScriptRun<?>> all = take();
    for (int i = all.size() - 1; i >= 0; i--) {
      all.get(i).returnToQueue();
    }
  }

  /** Whether a commit that failed in this way has surely changed nothing. */
  static boolean didNothing(Throwable cause) {
    if (cause instanceof StoreException store) {
      return switch (store.kind()) {
        case UNREADABLE, DISK_FULL, TOO_LARGE, OVERLOADED -> true;
        default -> false;
      };
    }
    return cause instanceof ClusterException cluster
        ? cluster.kind() != ClusterException.Kind.TIMEOUT
        : cause instanceof CommandException;
  }
}
