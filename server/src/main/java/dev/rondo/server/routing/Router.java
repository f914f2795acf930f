package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.server.command.CommandFlag;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.ErrorReplies;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a command runs, from the present view of the cluster and the command's flags.
 * Stateless and thread-safe.
 */
public final class Router {
  static final String NO_REPLICA = "CLUSTERDOWN no replica of the key can be reached";

  private static final int NO_SLOT = -1;
  private static final int SEVERAL_SLOTS = -2;

  private final ClusterState state;

  public Router(ClusterState state) {
    this.state = state;
  }

  /** Whether a call of a command needs no other node; cheap. */
  static boolean runsHere(CommandSpec spec, byte[][] arguments, Level read) {
    return !spec.changesData()
        && !spec.is(CommandFlag.EVERYWHERE)
        && !readsCollection(spec)
        && (!spec.is(CommandFlag.READONLY)
            || ((read == Level.Named.ONE || read == Level.Named.LOCAL_ONE)
                && !readsSeveral(spec, arguments)));
  }

  private static boolean readsSeveral(CommandSpec spec, byte[][] arguments) {
    return arguments.length > 2 && spec.readsSnapshot() && spec.keyPositions(arguments).size() > 1;
  }

  /** Whether a read has to run on the coordinator of its keys, which sees them at one moment. */
  boolean isSnapshot(CommandSpec spec, byte[][] arguments, Consistency consistency) {
    int slot =
        readsSeveral(spec, arguments) ? slotOf(spec.keyPositions(arguments), arguments) : NO_SLOT;
    return slot >= 0 && state.readsSnapshots(slot, consistency);
  }

  /** Whether calls of a command may run on another node. */
  static boolean mayRunElsewhere(CommandSpec spec) {
    return spec.is(CommandFlag.EVERYWHERE)
        || (spec.hasKeys() && (spec.changesData() || spec.is(CommandFlag.READONLY)));
  }

  /** Whether a command may read a large value in parts. */
  private static boolean readsCollection(CommandSpec spec) {
    return switch (spec.group()) {
      case HASH, SET, SORTED_SET, LIST, STREAM, GEO, BITMAP -> true;
      default -> spec.is(CommandFlag.MAY_TAKE_LONG);
    };
  }

  /**
   * Where a command outside of transactions runs. A read that needs several replicas runs on the
   * coordinator of its slot. Other reads run here, because any node can read from the replicas; but
   * those of a collection run on the nearest replica, which need not send all of it. A write runs
   * on the coordinator of its slot at its level; for LOCAL levels that is a node of this data
   * centre. A read of several keys with one coordinator runs there. A move runs on the coordinator
   * of its source, and any other write of several slots here; they claim their keys.
   */
  public Route route(CommandSpec spec, byte[][] arguments, Consistency consistency) {
    if (spec.is(CommandFlag.ONE_NODE_ONLY)) {
      return new Route.Refuse("ERR " + oneNodeOnly(spec));
    }
    if (spec.is(CommandFlag.EVERYWHERE)) {
      return Route.EVERYWHERE;
    }
    if (!mayRunElsewhere(spec)) {
      return Route.HERE;
    }
    int slot = slotOf(spec.keyPositions(arguments), arguments);
    if (spec.changesData()
        && spec.transactionRunner() == null
        && (slot == SEVERAL_SLOTS || spec.is(CommandFlag.NEVER_FORWARDED))) {
      return toClaimant(spec, arguments, consistency.write());
    }
    if (spec.transactionRunner() != null && state.keepsTogether()) {
      // a script may use other keys than it names
      return toCoordinator(Math.max(slot, 0), consistency.write());
    }
    if (slot < 0) {
      return Route.HERE;
    }
    return spec.changesData() || isSnapshot(spec, arguments, consistency)
        ? toCoordinator(slot, consistency.write())
        : toReader(spec, slot, consistency.read());
  }

  /**
   * Where a write runs that may claim its keys. A node of the previous release knows no claims, so
   * it gets the whole command while it coordinates one of the keys.
   */
  Route toClaimant(CommandSpec spec, byte[][] arguments, Level level) {
    List<Integer> keys = spec.keyPositions(arguments);
    for (int position : keys) {
      NodeId coordinator = state.writeCoordinator(Slots.of(arguments[position]), level);
      if (coordinator != null && !state.isUpgraded(coordinator)) {
        return new Route.Forward(coordinator);
      }
    }
    return spec.is(CommandFlag.MOVES)
        ? toCoordinator(Slots.of(arguments[keys.get(0)]), level)
        : Route.HERE;
  }

  private Route toReader(CommandSpec spec, int slot, Level level) {
    // a client that waits, as in XREAD, is woken by the replica that it reads from
    NodeId coordinator = spec.waiting() == null ? state.readCoordinator(slot, level) : null;
    if (coordinator != null) {
      return coordinator.equals(state.self()) ? Route.HERE : new Route.Forward(coordinator);
    }
    return readsCollection(spec) ? toReplica(slot, level) : Route.HERE;
  }

  /** The replica that runs a read of a collection instead of a slow one; null to run it here. */
  @Nullable NodeId otherReader(CommandSpec spec, byte[][] arguments, Level level, NodeId slow) {
    int slot = slotOf(spec.keyPositions(arguments), arguments);
    if (!readsCollection(spec) || slot < 0 || state.replicas(slot).contains(state.self())) {
      return null;
    }
    return otherReplicas(slot, level, slow).stream().findFirst().orElse(null);
  }

  /** Whether any replica but a slow one could answer a read. */
  boolean hasOtherSource(CommandSpec spec, byte[][] arguments, Level level, NodeId slow) {
    int slot = slotOf(spec.keyPositions(arguments), arguments);
    return slot < 0 || !otherReplicas(slot, level, slow).isEmpty();
  }

  private List<NodeId> otherReplicas(int slot, Level level, NodeId slow) {
    return state.readers(state.replicasOfLevel(level, state.replicas(slot))).stream()
        .filter(node -> !node.equals(slow))
        .toList();
  }

  /** Whether a long reply is fetched from a node in parts, because this one has no copy to read. */
  boolean fetchesLongReply(CommandSpec spec, byte[][] arguments) {
    int slot = slotOf(spec.keyPositions(arguments), arguments);
    return slot >= 0 && !state.replicas(slot).contains(state.self());
  }

  /** Runs a read here if this node has a copy, or no better node can be reached. */
  private Route toReplica(int slot, Level level) {
    NodeId nearest =
        state.replicas(slot).contains(state.self()) ? null : state.nearest(slot, level);
    return nearest == null ? Route.HERE : new Route.Forward(nearest);
  }

  /**
   * Where a transaction runs: on the coordinator of all its keys, watched, read or written. Unless
   * one node coordinates all slots, keys of several slots are refused, and so are commands that use
   * more than their keys, because no node can lock all keys then.
   */
  public Route route(QueuedTransaction transaction, Consistency consistency) {
    boolean mayUseAnyKey = false;
    for (Queued queued : transaction.commands()) {
      CommandSpec spec = queued.spec();
      mayUseAnyKey |= spec.is(CommandFlag.WHOLE_KEYSPACE) || queued.isProgram();
      if (spec.is(CommandFlag.ONE_NODE_ONLY)) {
        return new Route.Refuse("EXECABORT Transaction discarded because of: " + oneNodeOnly(spec));
      }
      if (spec.is(CommandFlag.WHOLE_KEYSPACE) && !(queued.usesData() && state.keepsTogether())) {
        return new Route.Refuse(ErrorReplies.crossSlot(spec));
      }
    }

    int slot = state.keepsTogether() && mayUseAnyKey ? 0 : NO_SLOT;
    for (Key key : transaction.keys()) {
      if (slot == NO_SLOT) {
        slot = key.slot();
      } else if (slot != key.slot() && !state.keepsTogether()) {
        return new Route.Refuse(ErrorReplies.CROSS_SLOT);
      }
    }
    return slot == NO_SLOT ? Route.HERE : toCoordinator(slot, consistency.write());
  }

  /** Chooses the commands of a forwarded transaction that run on its coordinator. */
  Predicate<Queued> forwardedCommands() {
    return state.keepsTogether()
        ? queued -> queued.usesData() || queued.isProgram()
        : Queued::usesData;
  }

  private Route toCoordinator(int slot, Level level) {
    NodeId coordinator = state.writeCoordinator(slot, level);
    if (coordinator == null) {
      return new Route.Refuse(NO_REPLICA);
    }
    return coordinator.equals(state.self()) ? Route.HERE : new Route.Forward(coordinator);
  }

  /** The slot of some keys; that of the first if a single node coordinates all slots. */
  private int slotOf(List<Integer> keyPositions, byte[][] arguments) {
    int slot = NO_SLOT;
    for (int position : keyPositions) {
      int next = Slots.of(arguments[position]);
      if (slot != NO_SLOT && slot != next && !state.keepsTogether()) {
        return SEVERAL_SLOTS;
      }
      slot = slot == NO_SLOT ? next : slot;
    }
    return slot;
  }

  /** Redis Cluster's error message (Redis source, db.c). */
  private static String oneNodeOnly(CommandSpec spec) {
    return spec.name().toUpperCase(Locale.ROOT) + " is not allowed in cluster mode";
  }
}
