package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.storage.key.Key;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a command runs, from the present view of the cluster and the command's flags.
 * Thread-safe.
 */
final class Router {
  static final String NO_REPLICA = "CLUSTERDOWN no replica of the key can be reached";

  private static final int NO_SLOT = -1;
  private static final int SEVERAL_SLOTS = -2;

  private final ClusterState state;

  private final BooleanSupplier needsOneSlot;
  private final UseReports uses;

  Router(ClusterState state, BooleanSupplier needsOneSlot, UseReports uses) {
    this.uses = uses;
    this.needsOneSlot = needsOneSlot;
    this.state = state;
  }

  /** Whether calls of a command may run on another node. */
  static boolean mayRunElsewhere(CommandSpec spec) {
    return spec.hasKeys() && (spec.changesData() || spec.is(CommandFlag.READONLY));
  }

  /** Whether a command reads access statistics of a key, which only the leaseholder has in full. */
  private static boolean readsUses(CommandSpec spec) {
    return spec.name().equals("object|idletime") || spec.name().equals("object|freq");
  }

  /** Whether a command may read a large value in parts. */
  private static boolean readsCollection(CommandSpec spec) {
    return switch (spec.group()) {
      case HASH, SET, SORTED_SET, LIST, STREAM, GEO, BITMAP -> true;
      default -> spec.is(CommandFlag.MAY_TAKE_LONG);
    };
  }

  /**
   * Where a command outside of transactions runs. A write runs on the coordinator of its slot at
   * its level; for LOCAL levels that is a node of this data centre. So does a read of several keys
   * with one coordinator. A script runs on the coordinator of its first key.
   */
  Route route(RoutedCall call) {
    CommandSpec spec = call.command.spec();
    if (spec.is(CommandFlag.ONE_NODE_ONLY)) {
      return new Route.Refuse("ERR " + oneNodeOnly(spec));
    }

    if (!mayRunElsewhere(spec) || (spec.is(CommandFlag.NEVER_FORWARDED) && !call.writes())) {
      return Route.HERE;
    }
    Consistency consistency = call.consistency;
    List<Key> keys = call.keys();
    int slot = call.runsScripts() ? firstSlot(keys) : slotOf(keys);
    if (call.writes() && !call.runsScripts() && (slot == SEVERAL_SLOTS || staysHere(call))) {
      return toExecutor(call, keys, consistency.write());
    }
    if (slot < 0) {
      if (slot == SEVERAL_SLOTS
          && (isRegional(consistency.read())
              || state.readCoordinator(keys.getFirst().slot(), consistency.read()) == null)) {
        uses.bypassed(call);
      }
      return slot == SEVERAL_SLOTS && spec.readsSnapshot()
          ? toReaderOfAll(keys, consistency.read())
          : Route.HERE;
    }
    boolean isSnapshot =
        keys.size() > 1 && spec.readsSnapshot() && state.readsSnapshots(slot, consistency);
    return call.writes() || isSnapshot
        ? toCoordinator(slot, consistency.write())
        : toReader(call, slot, consistency.read());
  }

  /** Where a read of several slots runs: on their leaseholder if they have the same one. */
  private Route toReaderOfAll(List<Key> keys, Level level) {
    ClusterState scope = state.scopeOf(level);
    NodeId reader = state.readCoordinator(keys.getFirst().slot(), level);
    return reader == null
            || reader.equals(state.self())
            || !scope.areLeasesGathered()
            || keys.size() > KeyLocks.MANY_KEYS
        ? Route.HERE
        : new Route.Read(reader);
  }

  /**
   * Whether a level uses a region's leases. Such reads are reported as bypassing, because keys are
   * evicted by the cluster's leaseholder, which need not be the region's.
   */
  private boolean isRegional(Level level) {
    return level.isLocal() && state.scopeOf(level).region() != 0;
  }

  /**
   * Whether a write must not be forwarded. A large RESTORE, for example, would use up the buffer
   * that all requests to its coordinator share.
   */
  private static boolean staysHere(RoutedCall call) {
    return call.command.is(CommandFlag.NEVER_FORWARDED)
        || call.command
            .spec()
            .hasLargePayload(
                call.command.arguments(), call.dispatcher.keyspace().largeValues(call.consistency));
  }

  /**
   * Where a cross-slot write runs: here, or on the coordinator of its first key. Only on that
   * coordinator can a delayed attempt detect a later one.
   */
  private Route toExecutor(RoutedCall call, List<Key> keys, Level level) {
    return call.command.spec().is(CommandFlag.MOVES)
            || call.mayHaveRun
            || isCheaperElsewhere(call, keys, level)
        ? toCoordinator(keys.getFirst().slot(), level)
        : Route.HERE;
  }

  /**
   * Whether a cross-slot write is cheaper to run on the coordinator of its first key. A node that
   * coordinates none of the keys needs a request for each step of the commit, and one that
   * coordinates all needs a single record. Work that may be written key by key stays here, because
   * no fence covers those writes.
   */
  private boolean isCheaperElsewhere(RoutedCall call, List<Key> keys, Level level) {
    NodeId first = state.writeCoordinator(keys.getFirst().slot(), level);
    return (call.isIdempotent()
            || Lists.all(
                keys, key -> Objects.equals(first, state.writeCoordinator(key.slot(), level))))
        && !staysHere(call)
        && state.isLeased(level)
        && keys.stream()
            .allMatch(key ->
                state.hasMajority(state.scopeOf(level).replicas(key.slot()))
                    && !state.self().equals(state.writeCoordinator(key.slot(), level)));
  }

  /**
   * Chooses the node for a read. A read that needs several replicas runs on the coordinator of its
   * slot. Other reads run here, because any node can read from the replicas. But if this node is no
   * replica, a read of a collection runs on the nearest one, which then need not send the whole
   * collection.
   */
  private Route toReader(RoutedCall call, int slot, Level level) {
    CommandSpec spec = call.command.spec();
    // a client that waits, as in XREAD, is woken by the replica that it reads from
    NodeId reader = spec.waiting() == null ? state.readCoordinator(slot, level) : null;
    if (reader == null || isRegional(level)) {
      uses.bypassed(call);
    }
    if (reader == null) {
      reader = readsUses(spec) ? state.scopeOf(level).writeCoordinator(slot) : null;
    }
    if (reader == null && readsCollection(spec) && !isReplica(slot)) {
      reader = state.nearest(slot, level);
    }
    return reader == null || reader.equals(state.self()) ? Route.HERE : new Route.Read(reader);
  }

  /** Where a read runs instead of on a node that is slow; null if no other replica is live. */
  @Nullable Route insteadOf(NodeId slow, RoutedCall read) {
    int slot = Math.max(slotOf(read.keys()), 0); // a script may name none
    List<NodeId> others =
        state.readers(state.replicasOfLevel(read.consistency.read(), state.replicas(slot)));
    others.remove(slow);
    if (others.isEmpty()) {
      return null;
    }
    return readsCollection(read.command.spec()) && !isReplica(slot)
        ? new Route.Read(others.getFirst())
        : Route.HERE;
  }

  /**
   * Whether a read may be faster without the slow node. If the other nodes are slow too, a hedged
   * read would only add to their load.
   */
  boolean isWorthHedging(NodeId slow, RoutedCall read) {
    List<NodeId> replicas =
        state.replicasOfLevel(
            read.consistency.read(), state.replicas(Math.max(slotOf(read.keys()), 0)));
    long prompt =
        state.live(replicas).stream()
            .filter(
                node -> !node.equals(slow) && !state.isLagging(node) && !state.isCongested(node))
            .count();
    return !state.isCongested(state.self())
        && prompt >= read.consistency.read().required(replicas.size());
  }

  /** Whether this node has a copy of a slot. */
  boolean isReplica(int slot) {
    return state.replicas(slot).contains(state.self());
  }

  boolean has(Feature feature) {
    return state.has(feature);
  }

  /** Where a transaction runs: on the coordinator of its first key, watched, read or written. */
  Route route(QueuedTransaction transaction, Consistency consistency) {
    boolean oneSlot = needsOneSlot.getAsBoolean();

    for (Queued queued : transaction.queue()) {
      if (queued.spec().is(CommandFlag.ONE_NODE_ONLY)) {
        return new Route.Refuse(ErrorReplies.execAbort(oneNodeOnly(queued.spec())));
      }
    }
    for (Queued queued : transaction.queue()) {
      CommandSpec spec = queued.spec();

      if (spec.is(CommandFlag.WHOLE_KEYSPACE) && oneSlot) {
        return new Route.Refuse(ErrorReplies.crossSlot(spec));
      } else if (spec.flushes() && state.leader() == null) {
        return new Route.Refuse(ErrorReplies.execAbort(ErrorReplies.cannotFlush(spec)));
      }
    }
    if (oneSlot && slotOf(transaction.keys()) == SEVERAL_SLOTS) {
      return new Route.Refuse(ErrorReplies.CROSS_SLOT);
    }
    NodeId leader = state.leader();
    if (leader != null && transaction.flushes()) {
      return to(leader);
    }
    int slot = firstSlot(transaction.keys());
    return slot == NO_SLOT ? Route.HERE : toCoordinator(slot, consistency.write());
  }

  private static int firstSlot(Collection<Key> keys) {
    return keys.isEmpty() ? NO_SLOT : keys.iterator().next().slot();
  }

  /** Where a batch runs: as a transaction, except that any node reads the keys of several slots. */
  Route route(RoutedBatch batch) {
    int slot = batch.writes() ? batch.keys().getFirst().slot() : slotOf(batch.keys());
    return slot == SEVERAL_SLOTS
        ? toReaderOfAll(batch.keys(), batch.consistency.write())
        : toCoordinator(slot, batch.consistency.write());
  }

  /** Chooses the commands of a forwarded transaction that run on its coordinator. */
  Predicate<Queued> forwardedCommands() {
    boolean programs = !needsOneSlot.getAsBoolean();
    return queued -> queued.usesData() || (programs && queued.isProgram()) || queued.publishes();
  }

  private Route toCoordinator(int slot, Level level) {
    NodeId coordinator = state.writeCoordinator(slot, level);
    return coordinator == null ? new Route.Refuse(NO_REPLICA) : to(coordinator);
  }

  Route to(NodeId node) {
    return node.equals(state.self()) ? Route.HERE : new Route.Forward(node);
  }

  /** The common slot of the keys, {@code SEVERAL_SLOTS}, or {@code NO_SLOT} without keys. */
  private static int slotOf(Collection<Key> keys) {
    return Key.areCrossSlot(keys) ? SEVERAL_SLOTS : firstSlot(keys);
  }

  /** Redis Cluster's error message (Redis source, db.c). */
  private static String oneNodeOnly(CommandSpec spec) {
    return spec.name().toUpperCase(Locale.ROOT) + " is not allowed in cluster mode";
  }
}
