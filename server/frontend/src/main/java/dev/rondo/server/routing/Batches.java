package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Decides which of a client's waiting commands form a batch, and how that keeps their order: as one
 * transaction ({@link RoutedBatch}), or under locks ({@link LockedBatch}).
 */
public final class Batches {
  /** Reads that take this long or longer are not batched, because only a single read is hedged. */
  private static final long QUICK_READ_NANOS = 5_000_000;

  private static final long MAX_BYTES = 512 << 10;
  private static final int MAX_KEYS = KeyLocks.MANY_KEYS;

  /** Limits a two-phase commit: each key makes a conflict with another client more likely. */
  private static final int MAX_MEMBERS_IN_TWO_PHASES = 64;

  /** Commands that change their leaseholder less often are faster in one batch for each. */
  private static final int MIN_RUNS = 3;

  /** Fewer commands on single keys rather join the two-phase commit of those that follow. */
  private static final int MIN_LOCKED = 8;

  /** The batches of a node without a cluster, where only scripts gain from one. */
  public static final Batching OF_SINGLE_NODE =
      new Batching() {
        @Override
        public boolean isPrompt(Command command, Session session) {
          return !command.spec().isWritingScript();
        }

        @Override
        public void queued(CheckedCommand waiting) {
          CommandSpec spec = waiting.command().spec();
          for (Key key : waiting.command().usedKeys(waiting.session().database())) {
            waiting.dispatcher().keyspace().preload(key, spec.group() != CommandGroup.GENERIC);
          }
        }

        @Override
        public int length(List<CheckedCommand> queue, long nanosEach) {
          return countFitting(queue, next -> next.command().spec().isWritingScript());
        }

        @Override
        public void run(List<CheckedCommand> members, IntConsumer requeue) {
          if (members.size() == 1) {
            Batching.NONE.run(members, requeue);
          } else {
            RoutedBatch batch = new RoutedBatch(members, true);
            batch.runHere(batch.target(requeue));
          }
        }
      };

  private final ClusterState state;
  private final BooleanSupplier needsOneSlot;
  private final TimedOutSlots timedOut;

  Batches(ClusterState state, BooleanSupplier needsOneSlot, TimedOutSlots timedOut) {
    this.state = state;
    this.needsOneSlot = needsOneSlot;
    this.timedOut = timedOut;
  }

  /** See {@link Batching#isPrompt}. */
  boolean isPrompt(Command command, Session session) {
    Key key =
        command.is(CommandFlag.READONLY) && command.hasArity()
            ? command.firstKey(session.database())
            : null;
    return key != null
        && state.self().equals(state.readCoordinator(key.slot(), Level.Named.LOCAL_QUORUM));
  }

  /** See {@link Batching#length}. */
  int length(List<CheckedCommand> queue, long nanosEach) {
    Consistency levels = queue.getFirst().consistency();
    ClusterState scope = state.scopeOf(levels.write());
    boolean isLeased = state.isLeased(levels.write());
    boolean refusesCrossSlot = needsOneSlot.getAsBoolean();
    // a transaction reads at the level of writes
    boolean takesReads = isLeased && levels.read().equals(levels.write());
    int firstSlot = keysOf(queue.getFirst()).getFirst().slot();
    Set<List<NodeId>> available = new HashSet<>();
    // across slots, only levels that use leases are atomic, and only while they have a majority
    Predicate<Key> mayJoin =
        key ->
            isLeased
                ? available.contains(scope.replicas(key.slot()))
                    || (scope.hasMajority(scope.replicas(key.slot()))
                        && available.add(scope.replicas(key.slot())))
                : key.slot() == firstSlot;
    int length =
        countFitting(
            queue,
            next -> {
              List<Key> keys = keysOf(next);
              return Lists.all(keys, mayJoin)
                  && (writes(next)
                      || (takesReads && !Lists.any(keys, key -> timedOut.has(key.slot()))))
                  && !(refusesCrossSlot && (runsScripts(next) || Key.areCrossSlot(keys)));
            });
    List<CheckedCommand> members = queue.subList(0, length);
    if (!Lists.any(members, Batches::writes)) {
      return nanosEach < QUICK_READ_NANOS ? length : 1;
    }
    if (length == 1 || !isLeased || scope.areLeasesGathered()) {
      return length;
    }
    List<Integer> runs = endsOfRuns(members);
    if (runs.size() < MIN_RUNS) {
      return runs.getFirst();
    }
    int lockable = countLockable(members);
    return lockable >= Math.min(length, MIN_LOCKED)
        ? lockable
        : Math.min(length, MAX_MEMBERS_IN_TWO_PHASES);
  }

  RoutedBatch of(List<CheckedCommand> members) {
    return new RoutedBatch(members, state.has(Feature.ORDERED_PIPELINES));
  }

  /** Whether a batch runs under locks. Otherwise it is a transaction. */
  boolean needsLocks(List<CheckedCommand> members) {
    return !state.scopeOf(members.getFirst().consistency().write()).areLeasesGathered()
        && Lists.any(members, Batches::writes)
        && endsOfRuns(members).size() > 1
        && countLockable(members) == members.size();
  }

  /**
   * Where the first {@link #MIN_RUNS} <i>runs</i> end. The keys of a run have one leaseholder and
   * the same replicas, so it can be one atomic record.
   */
  private List<Integer> endsOfRuns(List<CheckedCommand> members) {
    Level level = members.getFirst().consistency().write();
    ClusterState scope = state.scopeOf(level);
    List<Integer> ends = new ArrayList<>(MIN_RUNS);
    int slot = keysOf(members.getFirst()).getFirst().slot();
    for (int i = 0; i < members.size() && ends.size() < MIN_RUNS - 1; i++) {
      List<Key> keys = keysOf(members.get(i));
      int ofRun = slot;
      if (i > 0 && !Lists.all(keys, key -> areTogether(scope, key.slot(), ofRun))) {
        ends.add(i);
        slot = keys.getFirst().slot();
      }
    }
    ends.add(members.size());
    return ends;
  }

  private static boolean areTogether(ClusterState scope, int slot, int other) {
    return slot == other
        || (Objects.equals(scope.writeCoordinator(slot), scope.writeCoordinator(other))
            && scope.replicas(slot).containsAll(scope.replicas(other)));
  }

  /** How many commands at the beginning can run under locks: each uses one key, which it names. */
  private static int countLockable(List<CheckedCommand> members) {
    Level level = members.getFirst().consistency().write();
    BatchLocks locks = members.getFirst().dispatcher().keyspace().batchLocks(level);
    int count = 0;
    for (CheckedCommand next : members) {
      List<Key> keys = keysOf(next);
      if (locks == null
          || next.transaction() != null
          || runsScripts(next)
          || keys.size() != 1
          || !locks.covers(keys.getFirst(), level)) {
        break;
      }
      count++;
    }
    return count;
  }

  /**
   * How many commands at the beginning of a queue fit a batch, and meet a condition; at least one.
   */
  private static int countFitting(List<CheckedCommand> queue, Predicate<CheckedCommand> mayJoin) {
    Consistency levels = queue.getFirst().consistency();
    Set<Key> keys = new HashSet<>(2 * queue.size());
    long bytes = 0;
    int length = 0;
    for (CheckedCommand next : queue) {
      boolean fits = next.consistency().equals(levels) && mayJoin.test(next);
      for (Command command : next.commands()) {
        bytes += command.sizeBytes();
        fits &= isSameInTransaction(command, next);
      }
      keys.addAll(keysOf(next));
      if (!fits || bytes > MAX_BYTES || keys.size() > MAX_KEYS) {
        break;
      }
      length++;
    }
    return Math.max(1, length);
  }

  static List<Key> keysOf(CheckedCommand member) {
    int database = member.session().database();
    return member.transaction() == null
        ? member.command().usedKeys(database)
        : member.commands().stream().flatMap(each -> each.usedKeys(database).stream()).toList();
  }

  static boolean writes(CheckedCommand member) {
    return Lists.any(member.commands(), each -> each.spec().changesData());
  }

  private static boolean runsScripts(CheckedCommand member) {
    return Lists.any(member.commands(), each -> each.spec().transactionRunner() != null);
  }

  /**
   * Whether a command behaves the same inside a batch as alone. A transaction cannot work in steps.
   * Permissions are checked because EXEC checks them again.
   */
  private static boolean isSameInTransaction(Command command, CheckedCommand of) {
    CommandSpec spec = command.spec();
    return Router.mayRunElsewhere(spec)
        && !spec.is(CommandFlag.NO_MULTI)
        && !spec.is(CommandFlag.ADMIN)
        && !spec.is(CommandFlag.NEVER_FORWARDED)
        && !spec.is(CommandFlag.MAY_TAKE_LONG)
        && !spec.hasLargePayload(
            command.arguments(), of.dispatcher().keyspace().largeValues(of.consistency()))
        && AccessControl.denial(of.session().access().account(), command) == null;
  }
}
