package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.edge.session.Session;
import dev.rondo.storage.key.Key;
import java.util.List;

/** Runs commands on the nodes that are responsible for them. */
@FunctionalInterface
public interface CommandRouting {

  /** Runs a command that has passed all checks; called on the session's event loop. */
  void route(
      Dispatcher dispatcher,
      Command command,
      Session session,
      Consistency consistency,
      ReplyTarget target);

  /** Whether commands may run on other nodes. */
  default boolean forwards() {
    return true;
  }

  /**
   * Whether, for one of some keys, most of the replicas that a level concerns are unreachable.
   *
   * @param keys empty for all keys
   */
  default boolean missesMajority(List<Key> keys, Level level) {
    return false;
  }
}
