package dev.rondo.cluster.request.read;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.EncodedEntry;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a key from R replicas, as its {@link ReadProgress} decides. Thread-safe. */
final class ReadOperation implements ReadProgress.Facts, ReadProgress.Actions {
  /** Receives the outcome of the operation. */
  interface Ended extends Completion<@Nullable Entry> {
    /** Whether the operation may be retried with {@link #again}. */
    boolean mayRetry();

    /** Retries the operation soon. */
    void again();

    /** Asks the leaseholder, because the {@link TermCheck} has refused the result. */
    void askLeaseholder();
  }

  private final ReplicaClient client;
  private final Key key;
  private final long deadlineNanos;
  private final List<NodeId> candidates;
  private final TermCheck check;
  private final ExtraReads extraReads;
  private final Ended done;

  /**
   * The state machine, guarded by this. Its events are lambdas that {@link #on} runs, which Error
   * Prone cannot check.
   */
  private final ReadProgress progress;

  /**
   * @param candidates live replicas, the best one first
   * @param done receives the stored entry, also a tombstone or an expired one
   */
  ReadOperation(
      ReplicaClient client,
      ClusterState state,
      Reads.Request request,
      Requirement requirement,
      List<NodeId> candidates,
      TermCheck check,
      ExtraReads extraReads,
      Ended done) {
    this.client = client;
    this.key = request.key();
    this.deadlineNanos = request.deadlineNanos();
    this.candidates = candidates;
    this.check = check;
    this.extraReads = extraReads;
    this.done = done;
    this.progress = new ReadProgress(state, request, requirement, this);
  }

  void start() {
    on(() -> progress.started(candidates));
  }

  private void on(Runnable event) {
    Consumer<ReadProgress.Actions> actions;
    synchronized (this) {
      event.run();
      actions = progress.takeActions();
    }
    actions.accept(this);
  }

  /**
   * Returns the completion of a step, which raises {@code event} on success and reports a failed
   * step otherwise.
   */
  private <T extends @Nullable Object> Completion<T> step(Consumer<T> event) {
    return Completions.of(
        value -> on(() -> event.accept(value)),
        cause -> on(() -> progress.stepFailed(cause instanceof TermCheck.UncertainException)));
  }

  // The facts.

  @Override
  public boolean allows(@Nullable Entry version) {
    return check.allows(version);
  }

  @Override
  public boolean isLarge(Entry stored) {
    return client.local().encoding().isLarge(stored);
  }

  @Override
  public boolean mayRetry() {
    return done.mayRetry();
  }

  // The actions.

  @Override
  public void ask(NodeId node, ReadKind kind) {
    client.read(
        node,
        key,
        kind,
        deadlineNanos,
        () -> on(() -> progress.askAnother(kind, extraReads.hedges()::tryTake)),
        check::promised,
        Completions.of(
            stored -> on(() -> answered(node, kind, stored.orElse(null))),
            _ -> on(() -> progress.failed(kind, extraReads.retries()::tryTake))));
  }

  private void answered(NodeId node, ReadKind kind, @Nullable Entry stored) {
    if (progress.phase() == ReadProgress.Phase.ASKING) {
      check.answered(node); // first, because the check judges the result by these replicas
    }
    progress.answered(node, kind, stored);
  }

  @Override
  public void fetch(List<NodeId> nodes, ReadKind kind) {
    Loop.forEach(
        nodes,
        nodes.size(),
        (node, fetched) ->
            client.read(
                node,
                key,
                kind,
                deadlineNanos,
                () -> {},
                check::promised,
                Completions.map(fetched, found -> fetched(node, kind, found.orElse(null)))),
        step(_ -> progress.resolve()));
  }

  private Done fetched(NodeId node, ReadKind kind, @Nullable Entry stored) {
    boolean isLarge;
    synchronized (this) {
      isLarge = progress.isLargeWith(stored, kind);
    }
    Entry kept = stored == null || isLarge ? stored : stored.inMemory(); // may read the disk
    on(() -> progress.fetched(node, kept));
    check.answered(node);
    return Done.DONE;
  }

  @Override
  public void repair(List<NodeId> stale, Entry merged) {
    EncodedEntry encoded = client.encode(merged);
    Completion<Done> confirmed = step(_ -> progress.succeed(merged));
    Loop.forEach(
        stale,
        Math.max(1, stale.size()),
        (node, written) ->
            client.write(
                new Destination(node, deadlineNanos), key, encoded, ReplicaAck.to(written)),
        Completions.then(confirmed, _ -> check.confirmRepaired(merged, confirmed)));
  }

  @Override
  public void readHere() {
    client.readHere(key, this.<@Nullable Entry>step(progress::foundHere));
  }

  @Override
  public void readLarge(Map<NodeId, RowVersion> others) {
    Completion<@Nullable Entry> read = this.<@Nullable Entry>step(progress::succeed);
    new LargeRead(client, key, others, check, deadlineNanos, read).start();
  }

  @Override
  public void compare(
      NodeId late, @Nullable Entry stored, List<NodeId> heard, @Nullable Entry result) {
    new LateAnswers(client, key, deadlineNanos, heard, result).answered(late, stored);
  }

  @Override
  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  public void reply(@Nullable Entry result) {
    done.success(result);
  }

  @Override
  public void retry() {
    done.again();
  }

  @Override
  public void askLeaseholder() {
    done.askLeaseholder();
  }

  @Override
  public void fail(int missingAnswers) {
    done.failure(
        ClusterException.unavailable("%d more replicas had to answer".formatted(missingAnswers)));
  }
}
