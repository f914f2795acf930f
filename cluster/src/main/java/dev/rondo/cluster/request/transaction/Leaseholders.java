package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.RetryBudget;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockMode;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leaseholders of keys. A request to this node runs directly, without
 * encoding. Thread-safe.
 */
final class Leaseholders {
  /**
   * A request above this size may take longer than the usual timeout, so it is sent as a long one.
   */
  private static final int LONG_BYTES = 16 << 10;

  /** A request that locks more keys than this may be part of a large command, and may wait long. */
  private static final int LONG_KEYS = 16;

  /** How many keys may be hedged at once after an idle period. */
  private static final int HEDGE_BURST = 2000;

  /** A request about some items for one node. */
  interface Step<I> {
    void send(NodeId leaseholder, List<I> items, Completion<Done> done);
  }

  private final ClusterState state;
  private final Replica local;
  private final Parts parts;
  private final Forwarder forwarder;
  private final Supplier<LeaseholderService> own;
  private final RetryBudget hedges;

  Leaseholders(
      ClusterState state,
      Replica local,
      Parts parts,
      Forwarder forwarder,
      int hedgePercent,
      Supplier<LeaseholderService> own) {
    this.local = local;
    this.parts = parts;
    this.hedges = new RetryBudget(hedgePercent, HEDGE_BURST);
    this.state = state;
    this.forwarder = forwarder;
    this.own = own;
  }

  /**
   * Runs a step at the leaseholders of some items' keys, at all of them at once. The step must be
   * idempotent. Many items are sent in {@link Parts}, of which none begins after a failure.
   *
   * @param done completes after all have answered
   */
  <I> void atEach(
      List<I> items, Function<I, Key> key, Level level, Step<I> step, Completion<Done> done) {
    atEach(items, key, level, Parts.AfterFailure.SKIP, step, done);
  }

  <I> void atEach(
      List<I> items,
      Function<I, Key> key,
      Level level,
      Parts.AfterFailure afterFailure,
      Step<I> step,
      Completion<Done> done) {
    Step<I> whole = (leaseholder, some, ended) -> at(leaseholder, some, key, step, ended);
    Step<I> inParts =
        (leaseholder, some, ended) -> {
          if (some.size() <= KeyLocks.MANY_KEYS) {
            whole.send(leaseholder, some, ended);
          } else {
            // the leases may have moved by the time a part is sent
            parts.forEach(
                some,
                key,
                afterFailure,
                (part, next) -> byLeaseholder(part, key, level, whole, next),
                ended);
          }
        };
    local.runByKeys(
        items.size(),
        () ->
            byLeaseholder(items, key, level, inParts, local.continuingByKeys(items.size(), done)));
  }

  private <I> void byLeaseholder(
      List<I> items, Function<I, Key> key, Level level, Step<I> step, Completion<Done> done) {
    NodeId only =
        KeyGroups.haveOneSlot(items, key)
            ? leaseholderOf(key.apply(items.getFirst()).slot(), level)
            : null;
    if (only != null) {
      step.send(only, items, done);
      return;
    }
    Map<Optional<NodeId>, List<I>> byLeaseholder =
        KeyGroups.grouped(
            items, item -> Optional.ofNullable(leaseholderOf(key.apply(item).slot(), level)));
    AllOf.each(
        byLeaseholder.entrySet(),
        (some, ended) ->
            some.getKey()
                .ifPresentOrElse(
                    leaseholder -> step.send(leaseholder, some.getValue(), ended),
                    () -> ended.failure(noReplica())),
        done);
  }

  /**
   * Runs a step at one node, and follows a redirection. A node that lacks a lease names the
   * leaseholder of only one slot, so items of several slots are then retried slot by slot.
   */
  private <I> void at(
      NodeId leaseholder,
      List<I> items,
      Function<I, Key> key,
      Step<I> step,
      Completion<Done> done) {
    Consumer<MovedException> elsewhere =
        moved -> {
          Collection<List<I>> groups = KeyGroups.bySlot(items, key);
          if (groups.size() == 1) {
            follow(moved, other -> step.send(other, items, done), done);
          } else {
            Loop.forEach(
                groups,
                KeyGroups.KEYS_AT_ONCE,
                (group, next) -> at(leaseholder, group, key, step, next),
                done);
          }
        };
    step.send(leaseholder, items, Completions.orElseOn(MovedException.class, done, elsewhere));
  }

  /**
   * Sends a request to the leaseholder of a write intent's transaction table. It runs once at most.
   */
  void atTable(WriteIntent intent, LeaseholderRequest request, Completion<LeaseholderReply> done) {
    NodeId leaseholder = leaseholderOf(intent.recordSlot(), Level.Named.QUORUM);
    if (leaseholder == null) {
      done.failure(noReplica());
      return;
    }
    ask(
        leaseholder,
        request,
        TransactionClient.NONE,
        Completions.orElseOn(
            MovedException.class,
            done,
            moved ->
                follow(moved, other -> ask(other, request, TransactionClient.NONE, done), done)));
  }

  private void follow(MovedException moved, Consumer<NodeId> again, Completion<?> done) {
    if (state.isLive(moved.coordinator())) {
      again.accept(moved.coordinator());
    } else {
      done.failure(noReplica());
    }
  }

  @Nullable NodeId leaseholderOf(int slot, Level level) {
    return state.writeCoordinator(slot, level);
  }

  private static ClusterException noReplica() {
    return ClusterException.unavailable("no replica of a key can be reached");
  }

  /** See {@link ClusterState#spansRegions}. */
  boolean spansRegions(Level level) {
    return state.spansRegions(level);
  }

  boolean isSelf(NodeId leaseholder) {
    return leaseholder.equals(state.self());
  }

  LeaseholderService own() {
    return own.get();
  }

  void ask(
      NodeId leaseholder,
      LeaseholderRequest request,
      TransactionClient client,
      Completion<LeaseholderReply> done) {
    if (isSelf(leaseholder)) {
      own().run(request, client, done);
      return;
    }
    byte[] bytes = LeaseholderCodec.encode(request, state.region() != 0);
    Completion<byte[]> decoding = Completions.attempt(done, LeaseholderCodec::decodeReply);
    // These requests may wait long: an attempt that holds no keys waits for a whole queue, a script
    // waits for as long as another runs, and a command with many keys waits for another such
    // command.
    boolean mayWait =
        request instanceof LeaseholderRequest.Lock
            || (request instanceof LeaseholderRequest.Read read
                && (read.lockMode() == LockMode.FIRST
                    || (read.lockMode() == LockMode.FURTHER
                        && (read.lockOwner().kind() == KeyLocks.Kind.OPTIMISTIC
                            || read.keys().size() > LONG_KEYS))));
    if (mayWait || bytes.length > LONG_BYTES) {
      forwarder.forwardLong(leaseholder, bytes, decoding);
    } else {
      forwarder.forward(leaseholder, bytes, decoding);
    }
  }

  /**
   * Asks another node for something that any replica can answer.
   *
   * @param keys how many keys the request reads. A hedge costs a quorum read for each key, so the
   *     budget counts keys
   * @param hedge runs at most once, before {@code done}, if the reply takes longer than usual
   */
  void askToRead(
      NodeId other,
      LeaseholderRequest request,
      int keys,
      Runnable hedge,
      Completion<LeaseholderReply> done) {
    hedges.earn(keys);
    forwarder.forwardRead(
        other,
        LeaseholderCodec.encode(request, state.region() != 0),
        () -> {
          if (hedges.tryTake(keys)) {
            hedge.run();
          }
        },
        Completions.attempt(done, LeaseholderCodec::decodeReply));
  }

  /** Sends a request and ignores the outcome: the leaseholder recovers from a lost one in time. */
  void tell(NodeId leaseholder, LeaseholderRequest request) {
    ask(leaseholder, request, TransactionClient.NONE, Completions.always(() -> {}));
  }
}
