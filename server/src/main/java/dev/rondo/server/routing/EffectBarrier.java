package dev.rondo.server.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Consistency;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.OwnCommits;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Lets clients read their own cross-slot transactions, which are answered before their effects are
 * applied. A command on named keys at a majority level waits at the write intents by itself. Other
 * commands that may look at data wait here for the transactions of their connection. Scans and
 * counts also wait for those of this node's other connections, because clients use pools.
 * Thread-safe.
 */
final class EffectBarrier {
  private final ClusterState state;
  private final BiConsumer<NodeId, Completion<Done>> awaitEffects;

  /**
   * The nodes that have answered cross-slot writes of this node's clients, each with the sequence
   * number of its last reply.
   */
  @GuardedBy("this")
  private final Map<NodeId, Long> executors = new TreeMap<>();

  @GuardedBy("this")
  private long replies;

  EffectBarrier(ClusterState state, BiConsumer<NodeId, Completion<Done>> awaitEffects) {
    this.state = state;
    this.awaitEffects = awaitEffects;
  }

  /** Records that a node has answered a cross-slot write of any client. */
  synchronized void answeredBy(NodeId executor) {
    executors.put(executor, ++replies);
  }

  private synchronized Map<NodeId, Long> executors() {
    return executors.isEmpty() ? Map.of() : new TreeMap<>(executors);
  }

  private synchronized void forget(Map<NodeId, Long> awaited) {
    awaited.forEach(executors::remove);
  }

  /** Whether a command must go through {@link #hold}; called on its client's event loop. */
  boolean stops(RoutedCall call) {
    OwnCommits own = call.session.ownCommits();
    return own.holdsCommands()
        || (!own.isEmpty() && !Lists.all(call.commands(), each -> needsNoEffects(each, call)))
        || (scans(call) && !executors().isEmpty());
  }

  /** Starts a command once the effects are applied, and after the commands held before it. */
  void hold(RoutedCall call, Runnable start) {
    OwnCommits own = call.session.ownCommits();
    boolean isFirst = !own.holdsCommands();
    own.hold(start);
    if (isFirst) {
      Map<NodeId, Long> ofAll = scans(call) ? executors() : Map.of();
      Set<NodeId> nodes = new TreeSet<>(own.take());
      nodes.addAll(ofAll.keySet());
      await(
          nodes,
          () -> {
            forget(ofAll);
            call.session.connection().execute(own::release);
          });
    }
  }

  /**
   * Runs a task once the nodes have applied the transactions that they have answered. A failure
   * also ends the wait, because resolvers apply the effects of a failed executor.
   */
  void await(Collection<NodeId> nodes, Runnable task) {
    AllOf.each(
        List.copyOf(nodes),
        (node, done) ->
            awaitEffects.accept(node, Completions.always(() -> done.success(Done.DONE))),
        Completions.always(task));
  }

  private static boolean scans(RoutedCall call) {
    return call.command.is(CommandFlag.ENDS_TRANSACTION)
        ? Lists.any(call.commands(), EffectBarrier::scans)
        : scans(call.command);
  }

  private static boolean scans(Command command) {
    return !command.spec().hasKeys() && command.is(CommandFlag.READONLY);
  }

  private boolean needsNoEffects(Command command, RoutedCall call) {
    CommandSpec spec = command.spec();
    if (!spec.hasKeys()) {
      return switch (spec.group()) {
        case CONNECTION, PUBSUB, TRANSACTIONS -> true;
        default -> false;
      };
    }
    return spec.transactionRunner() == null
        && !spec.is(CommandFlag.NEVER_FORWARDED)
        && waitsAtIntents(call.consistency);
  }

  private boolean waitsAtIntents(Consistency levels) {
    return state.isLeased(levels.read())
        && state.isLeased(levels.write())
        && state.scopeOf(levels.read()).equals(state.scopeOf(levels.write()));
  }
}
