package dev.rondo.cluster.transaction;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.forward.MovedException;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.RetryBudget;
import dev.rondo.cluster.transaction.HolderRequest.Claiming;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Mark;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends requests to the holders of keys; to this node without bytes. Thread-safe. */
final class Holders {
  /** A longer request may take more than the usual time. */
  private static final int LONG_BYTES = 16 << 10;

  /** So many keys may be hedged at once after a quiet time. */
  private static final int HEDGE_BURST = 2000;

  /** A request about some items for one node. */
  interface Step<I> {
    void send(NodeId holder, List<I> items, Completion<Done> done);
  }

  private final ClusterState state;
  private final Forwarder forwarder;
  private final Supplier<HolderService> own;
  private final RetryBudget hedges;

  Holders(ClusterState state, Forwarder forwarder, int hedgePercent, Supplier<HolderService> own) {
    this.hedges = new RetryBudget(hedgePercent, HEDGE_BURST);
    this.state = state;
    this.forwarder = forwarder;
    this.own = own;
  }

  /**
   * Runs a step at the holders of some items' keys, at all of them at once. It must do no harm to
   * repeat the step.
   *
   * @param done completes after all have answered
   */
  <I> void atEach(
      List<I> items, Function<I, Key> key, Level level, Step<I> step, Completion<Done> done) {
    NodeId only = items.size() == 1 ? holderOf(key.apply(items.get(0)).slot(), level) : null;
    if (only != null) {
      at(only, items, key, step, done);
      return;
    }
    Map<Optional<NodeId>, List<I>> byHolder =
        KeyGroups.grouped(
            items, item -> Optional.ofNullable(holderOf(key.apply(item).slot(), level)));
    AllOf.each(
        byHolder.entrySet(),
        (some, ended) ->
            some.getKey()
                .ifPresentOrElse(
                    holder -> at(holder, some.getValue(), key, step, ended),
                    () -> ended.failure(noReplica())),
        done);
  }

  /**
   * A node that lacks a lease names the holder of one slot, so several slots are asked one by one.
   */
  private <I> void at(
      NodeId holder, List<I> items, Function<I, Key> key, Step<I> step, Completion<Done> done) {
    Consumer<MovedException> elsewhere =
        moved -> {
          Collection<List<I>> groups = KeyGroups.byCoordinator(state, items, key);
          if (groups.size() == 1) {
            follow(moved, other -> step.send(other, items, done), done);
          } else {
            Loop.forEach(
                groups,
                KeyGroups.KEYS_AT_ONCE,
                (group, next) -> at(holder, group, key, step, next),
                done);
          }
        };
    step.send(holder, items, Completions.orElseOn(MovedException.class, done, elsewhere));
  }

  /** Sends a request to the holder of a mark's ledger. It runs once at most. */
  void atLedger(Mark mark, HolderRequest request, Completion<HolderReply> done) {
    NodeId holder = holderOf(mark.ledgerSlot(), Level.Named.QUORUM);
    if (holder == null) {
      done.failure(noReplica());
      return;
    }
    ask(
        holder,
        request,
        Client.NONE,
        Completions.orElseOn(
            MovedException.class,
            done,
            moved -> follow(moved, other -> ask(other, request, Client.NONE, done), done)));
  }

  private void follow(MovedException moved, Consumer<NodeId> again, Completion<?> done) {
    if (state.isLive(moved.coordinator())) {
      again.accept(moved.coordinator());
    } else {
      done.failure(noReplica());
    }
  }

  @Nullable NodeId holderOf(int slot, Level level) {
    return state.writeCoordinator(slot, level);
  }

  private static ClusterException noReplica() {
    return ClusterException.unavailable("no replica of a key can be reached");
  }

  boolean isSelf(NodeId holder) {
    return holder.equals(state.self());
  }

  HolderService own() {
    return own.get();
  }

  void ask(NodeId holder, HolderRequest request, Client client, Completion<HolderReply> done) {
    if (isSelf(holder)) {
      own().run(request, client, done);
      return;
    }
    byte[] bytes = HolderCodec.encode(request, state.region() != 0);
    Completion<byte[]> decoding = Completions.attempt(done, HolderCodec::decodeReply);
    // an attempt without keys waits for a whole queue, and a script for as long as another runs
    boolean mayWait =
        request instanceof HolderRequest.Read read
            && (read.claiming() == Claiming.FIRST
                || (read.claiming() == Claiming.FURTHER
                    && read.claimant().kind() == Claims.Kind.OPTIMISTIC));
    if (mayWait || bytes.length > LONG_BYTES) {
      forwarder.forwardLong(holder, bytes, decoding);
    } else {
      forwarder.forward(holder, bytes, decoding);
    }
  }

  /**
   * Asks another node for something that any replica can answer.
   *
   * @param keys how many it reads. A hedge costs a quorum read for each, so the budget counts them
   * @param hedge runs once at most, before the end, if the reply takes longer than most
   */
  void askToRead(
      NodeId other, HolderRequest request, int keys, Runnable hedge, Completion<HolderReply> done) {
    hedges.earn(keys);
    forwarder.forwardRead(
        other,
        HolderCodec.encode(request, state.region() != 0),
        () -> {
          if (hedges.tryTake(keys)) {
            hedge.run();
          }
        },
        Completions.attempt(done, HolderCodec::decodeReply));
  }

  /** Sends a request and ignores the outcome: the holder recovers from a lost one in time. */
  void tell(NodeId holder, HolderRequest request) {
    ask(holder, request, Client.NONE, Completions.always(() -> {}));
  }
}
