package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RequestBarrier;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * While the cluster has donors, a request first makes them hand over its keys. So no key looks
 * absent, and no write or deletion misses a row that arrives later. Thread-safe.
 *
 * @param own answers if this node is a donor
 */
public record HandoverBarrier(
    ClusterState state, Replica local, Requests requests, Timers timers, ClusterMerge own)
    implements RequestBarrier {
  private static final long ANSWER_MILLIS = 1000;
  private static final long RETRY_MILLIS = 20;
  private static final int KEYS_IN_FLIGHT = 64;

  /** What requests have to pass now; usually null. */
  public @Nullable RequestBarrier current() {
    return state.donors().isEmpty() ? local.flushBarrier() : this;
  }

  @Override
  public void pass(List<Key> keys, Level level, long deadlineNanos, Completion<Done> done) {
    List<NodeId> donors = state.donors();
    Runnable retry =
        () -> {
          if (timers.deadlineIn(RETRY_MILLIS) - deadlineNanos < 0) {
            timers.later(RETRY_MILLIS, () -> pass(keys, level, deadlineNanos, done));
          } else {
            done.failure(
                ClusterException.unavailable(
                    "keys are still being handed over by the nodes " + donors));
          }
        };
    Consumer<Done> next =
        _ -> {
          RequestBarrier flush = local.flushBarrier();
          if (!(keys.isEmpty() ? donors.isEmpty() : donors.containsAll(state.donors()))) {
            retry.run();
          } else if (flush == null) {
            done.success(Done.DONE);
          } else {
            flush.pass(keys, level, deadlineNanos, done);
          }
        };
    Loop.forEach(
        keys,
        KEYS_IN_FLIGHT,
        (key, all) ->
            AllOf.each(
                donors,
                (donor, one) ->
                    ask(
                        donor,
                        key,
                        deadlineNanos,
                        Completions.attempt(one, HandoverBarrier::requireOk)),
                all),
        Completions.of(next, _ -> retry.run()));
  }

  private static Done requireOk(Message.Status status) {
    ReplyCallback.requireOk(status);
    return Done.DONE;
  }

  private void ask(NodeId donor, Key key, long deadlineNanos, Completion<Message.Status> done) {
    // a donor that fails must not take the cluster's own keys with it
    Runnable withoutDonor =
        () ->
            local.storedHere(
                key,
                false,
                Completions.<@Nullable Entry, Message.Status>map(
                    done, row -> row == null ? Message.Status.NOT_READY : Message.Status.OK));
    if (donor.equals(state.self())) {
      own.handOverNow(key, done::success);
    } else if (state.isLive(donor)) {
      requests.send(
          donor,
          state.addressOf(donor),
          ConnectionClass.DATA,
          Math.min(deadlineNanos, timers.deadlineIn(ANSWER_MILLIS)),
          id -> new RingMessages.HandOver(id, key),
          new ReplyCallback<>(
              WriteMessages.WriteReply.class, reply -> done.success(reply.status()), withoutDonor));
    } else {
      withoutDonor.run();
    }
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(
        RingMessages.HandOver.class,
        (_, request, replyTo) ->
            own.handOverNow(
                request.key(),
                status -> replyTo.send(new WriteMessages.WriteReply(request.id(), status))));
  }
}
