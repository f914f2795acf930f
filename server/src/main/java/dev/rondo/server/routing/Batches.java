package dev.rondo.server.routing;

import dev.rondo.cluster.data.keyspace.Consistency;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.key.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Decides which of a client's waiting commands run as one transaction. A batch has the guarantees
 * of its commands: they have the same levels, and either all or none of them write, and may be
 * retried.
 */
public final class Batches {
  /** Reads that take this long or longer are not batched, because only a single read is hedged. */
  private static final long QUICK_READ_NANOS = 5_000_000;

  private static final long MAX_BYTES = 256 << 10;

  /** Limits the keys of a batch: each one makes a conflict with another client more likely. */
  private static final int MAX_READ_KEYS = 256;

  private static final int MAX_WRITTEN_KEYS = 128;

  /** The fewest writes in a cross-slot batch. Fewer are faster one by one than in one commit. */
  private static final int MIN_ACROSS_SLOTS = 3;

  /** The batches of a node without a cluster, where only scripts wait. */
  public static final Batching OF_SINGLE_NODE =
      new Batching() {
        @Override
        public int length(List<CheckedCommand> queue, long nanosEach) {
          return countAlike(queue, _ -> true);
        }

        @Override
        public void run(List<CheckedCommand> members, IntConsumer requeue) {
          if (members.size() == 1) {
            Batching.NONE.run(members, requeue);
          } else {
            RoutedBatch batch = new RoutedBatch(members);
            batch.runHere(batch.target(requeue));
          }
        }
      };

  /** What the commands of a batch have in common. */
  private record Traits(
      Consistency levels, boolean writes, boolean isIdempotent, boolean runsScripts) {
    static Traits of(Consistency levels, List<Command> commands) {
      int writes = 0;
      boolean isIdempotent = true;
      boolean runsScripts = false;
      for (Command command : commands) {
        writes += command.spec().changesData() ? 1 : 0;
        isIdempotent &= command.isIdempotent();
        runsScripts |= command.spec().transactionRunner() != null;
      }
      return new Traits(
          levels,
          writes > 0,
          isIdempotent && (writes == 0 || writes == commands.size()),
          runsScripts);
    }
  }

  private final ClusterState state;
  private final BooleanSupplier needsOneSlot;
  private final TimedOutSlots timedOut;

  Batches(ClusterState state, BooleanSupplier needsOneSlot, TimedOutSlots timedOut) {
    this.state = state;
    this.needsOneSlot = needsOneSlot;
    this.timedOut = timedOut;
  }

  /** See {@link Batching#length}. */
  int length(List<CheckedCommand> queue, long nanosEach) {
    CheckedCommand first = queue.getFirst();
    List<Command> commands = first.commands();
    Consistency levels = first.consistency();
    Traits traits = Traits.of(levels, commands);
    boolean isLeased = state.isLeased(levels.write());
    if (traits.runsScripts() && needsOneSlot.getAsBoolean()) {
      return 1;
    }
    // a transaction reads at the level of writes
    if (!traits.writes()
        && !(isLeased && levels.read().equals(levels.write()) && nanosEach < QUICK_READ_NANOS)) {
      return 1;
    }
    Predicate<Key> isUsual = key -> traits.writes() || !timedOut.has(key.slot());
    // across coordinators, a transaction is atomic only at levels that use leases
    if (!needsOneSlot.getAsBoolean() && (isLeased || state.keepsTogether())) {
      int length = countAlike(queue, isUsual);
      if (length >= MIN_ACROSS_SLOTS || !traits.writes()) {
        return length;
      }
    }
    int slot = commands.getFirst().keys(first.session().database()).getFirst().slot();
    return countAlike(queue, isUsual.and(key -> key.slot() == slot));
  }

  private static int countAlike(List<CheckedCommand> queue, Predicate<Key> mayUse) {
    Traits common = null;
    Set<Key> keys = new HashSet<>();
    long bytes = 0;
    int length = 0;
    for (CheckedCommand next : queue) {
      List<Command> commands = next.commands();
      Traits traits = Traits.of(next.consistency(), commands);
      // CLIENT PAUSE WRITE lets a script with the flag no-writes pass
      boolean fits =
          common == null
              || (common.equals(traits) && next.mayWrite() == queue.getFirst().mayWrite());
      common = traits;
      for (Command command : commands) {
        bytes += command.sizeBytes();
        fits &= isSameInTransaction(command, next);
        for (Key key : command.usedKeys(next.session().database())) {
          fits &= !keys.add(key) || mayUse.test(key);
        }
      }
      if (!fits
          || bytes > MAX_BYTES
          || keys.size() > (traits.writes() ? MAX_WRITTEN_KEYS : MAX_READ_KEYS)) {
        break;
      }
      length++;
    }
    return Math.max(1, length);
  }

  /**
   * Whether a command behaves the same inside a batch as alone. A transaction cannot work in steps
   * or reply in parts. Permissions are checked because EXEC checks them again.
   */
  private static boolean isSameInTransaction(Command command, CheckedCommand of) {
    CommandSpec spec = command.spec();
    return Router.mayRunElsewhere(spec)
        && !spec.is(CommandFlag.NO_MULTI)
        && !spec.is(CommandFlag.ADMIN)
        && !spec.is(CommandFlag.NEVER_FORWARDED)
        && !spec.is(CommandFlag.MAY_TAKE_LONG)
        && (spec.changesData() || spec.is(CommandFlag.FAST) || of.transaction() != null)
        && !spec.hasLargePayload(
            command.arguments(), of.dispatcher().keyspace().largeValues(of.consistency()))
        && AccessControl.denial(of.session().access().account(), command) == null;
  }
}
