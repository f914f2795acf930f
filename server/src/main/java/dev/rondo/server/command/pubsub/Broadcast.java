package dev.rondo.server.command.pubsub;

import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.Map;

/** Sends published messages to the subscribers on other nodes. Thread-safe. */
@FunctionalInterface
public interface Broadcast {
  /** For a single node: does nothing. */
  Broadcast NONE = (_, _, _) -> {};

  /**
   * Sends a message to the other live nodes that may have a subscriber; does not wait, and reports
   * no failures.
   *
   * @param kind CHANNEL or SHARD_CHANNEL
   */
  void toOtherNodes(SubscriptionKind kind, byte[] channel, byte[] message);

  /** Runs a task, on any thread, once all nodes send the messages of some new subscriptions. */
  default void whenSubscribed(SubscriptionKind kind, List<String> names, Runnable task) {
    task.run();
  }

  /** Runs a task when the other nodes have received, or missed, what this thread sent before. */
  default void whenArrived(Runnable task) {
    task.run();
  }

  /**
   * As {@link #whenArrived}, but only for published messages, which need no question if none is in
   * flight.
   */
  default void whenPublished(Runnable task) {
    task.run();
  }

  /**
   * Counts subscribers on all other nodes.
   *
   * @param names the names to count; empty for all that have subscribers
   * @param done is given the numbers by name, without names that have no subscriber
   */
  default void countSubscribers(
      SubscriptionKind kind, List<String> names, Completion<Map<String, Long>> done) {
    done.success(Map.of());
  }
}
