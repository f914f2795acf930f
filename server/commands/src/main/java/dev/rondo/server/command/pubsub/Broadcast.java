package dev.rondo.server.command.pubsub;

import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** Sends published messages to the subscribers on other nodes. Thread-safe. */
@FunctionalInterface
public interface Broadcast {
  /** For a single node: does nothing. */
  Broadcast NONE = (_, _, _, receivers) -> receivers.accept(0);

  /**
   * Sends a message to the other nodes that may have a subscriber.
   *
   * @param kind CHANNEL or SHARD_CHANNEL
   * @param receivers is told, on any thread, how many clients of this region have received it
   */
  void toOtherNodes(SubscriptionKind kind, byte[] channel, byte[] message, IntConsumer receivers);

  /** Counts the receivers as {@link #toOtherNodes} does, without a message. */
  default void countReceivers(SubscriptionKind kind, byte[] channel, IntConsumer receivers) {
    receivers.accept(0);
  }

  /** Runs a task, on any thread, once all nodes send the messages of some new subscriptions. */
  default void whenSubscribed(SubscriptionKind kind, List<String> names, Runnable task) {
    task.run();
  }

  /** Runs a task when the other nodes of this region have the earlier messages, or stay silent. */
  default void whenArrived(Runnable task) {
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
