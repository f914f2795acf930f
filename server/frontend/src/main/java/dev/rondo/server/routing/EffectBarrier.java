package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.OwnCommits;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Lets clients read their own cross-slot transactions, which are answered before their effects are
 * applied. A command on named keys at a majority level waits at the write intents by itself. Other
 * commands that may look at data wait here for the transactions of their connection. Thread-safe.
 */
final class EffectBarrier {
  private final ClusterState state;
  private final BiConsumer<NodeId, Completion<Done>> awaitEffects;

  EffectBarrier(ClusterState state, BiConsumer<NodeId, Completion<Done>> awaitEffects) {
    this.state = state;
    this.awaitEffects = awaitEffects;
  }

  /** Whether a command must go through {@link #hold}; called on its client's event loop. */
  boolean stops(RoutedCall call) {
    OwnCommits own = call.session.ownCommits();
    return own.holdsCommands()
        || (!own.isEmpty() && !Lists.all(call.commands(), each -> needsNoEffects(each, call)));
  }

  /** Starts a command once the effects are applied, and after the commands held before it. */
  void hold(RoutedCall call, Runnable start) {
    OwnCommits own = call.session.ownCommits();
    boolean isFirst = !own.holdsCommands();
    own.hold(start);
    if (isFirst) {
      await(own.take(), () -> call.session.connection().execute(own::release));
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
