package dev.rondo.cluster.claim;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.claim.ClaimReply.Status;
import dev.rondo.cluster.forward.MovedException;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Insertion;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.quorum.ReplicaAvailability;
import dev.rondo.cluster.quorum.WaitPolicy;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.ClonedRanges;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Work that changes keys through their coordinators, because no single write can do it.
 *
 * <ol>
 *   <li>It claims its keys, which returns their versions. A move begins with its source.
 *   <li>The work runs on a {@link DetachedView}. If it needs contents, or another key, it runs
 *       again with them.
 *   <li>The keys that it only read must still have their versions.
 *   <li>Each changed key is written by its coordinator. The source of a move is last, once the
 *       target is on a majority of its replicas.
 * </ol>
 *
 * <p>Before the last step it starts again whenever it has to give way or a node fails. After that,
 * every failure is a TIMEOUT, and what was moved may exist twice.
 */
public final class ClaimedTransaction<T extends @Nullable Object> {
  /** The pause after a failure; coordinators change within half a second. */
  private static final long RETRY_MILLIS = 20;

  /** The time that a command gets for each key, beyond the timeout. */
  private static final long NANOS_PER_KEY = 200_000;

  /** The parts of a node that all such transactions use. */
  public record Dependencies(
      ClusterState state,
      Replica local,
      Requests requests,
      WaitPolicy waitPolicy,
      ReplicaAvailability availability,
      Reads reads,
      ClaimClient claims,
      CloneDelivery copies) {}

  private final Dependencies node;
  private final List<Key> keys;
  private final Consistency consistency;
  private final Claims.Kind kind;
  private final Transaction<T> work;
  private final Completion<T> done;
  private final boolean moves;
  private final Claims.Age age;
  private final long deadlineNanos;

  /**
   * @param consistency majorities at least
   * @param kind COPY if a key may adopt a large collection
   */
  public ClaimedTransaction(
      Dependencies node,
      List<Key> keys,
      Consistency consistency,
      Claims.Kind kind,
      Transaction<T> work,
      Completion<T> done) {
    this.node = node;
    this.keys = keys;
    this.consistency = consistency;
    this.kind = kind;
    this.work = work;
    this.done = done;
    this.moves = work.kind() == Transaction.Kind.MOVES;
    this.age = new Claims.Age(node.local().nextHybridTime(), node.state().self().actor());
    this.deadlineNanos = node.waitPolicy().deadline() + keys.size() * NANOS_PER_KEY;
  }

  public void start() {
    attempt(null);
  }

  /**
   * @param awaited the key that ended the last attempt; it is claimed first, because only a command
   *     without keys can wait for an older one
   */
  private void attempt(@Nullable Key awaited) {
    NodeId ofSource = node.state().writeCoordinator(keys.get(0).slot(), consistency.write());
    if (moves && ofSource != null && !ofSource.equals(node.state().self())) {
      done.failure(new MovedException(ofSource));
      return;
    }
    Attempt attempt = new Attempt();
    List<Key> needed = moves ? keys.subList(0, 1) : keys;
    if (awaited == null) {
      attempt.claim(needed, attempt::runSoon);
    } else {
      attempt.claim(List.of(awaited), () -> attempt.claim(needed, attempt::runSoon));
    }
  }

  /** An attempt has to end because of a key, and has written nothing. */
  private static final class Obstacle extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Key key;

    /**
     * @param failure null if the attempt gives way
     */
    Obstacle(Key key, @Nullable Throwable failure) {
      super("a key cannot be claimed", failure, false, false);
      this.key = key;
    }
  }

  private final class Attempt {
    private final ClaimClient.OpenClaim claim = node.claims().open(kind, age, consistency.write());
    private final Inputs inputs = new Inputs(node.local(), node.reads(), consistency.read());
    private final Completion<T> ended =
        Completions.after(
            this::close,
            Completions.orElseOn(Obstacle.class, done, ClaimedTransaction.this::repeat));
    private boolean hasKeys;

    private void close() {
      inputs.close();
      claim.close();
    }

    void claim(List<Key> wanted, Runnable next) {
      List<Key> missing = wanted.stream().filter(key -> !inputs.has(key)).toList();
      boolean hasOtherKeys = hasKeys || missing.size() > 1;
      hasKeys = true;
      forEach(
          missing,
          (key, claimed) -> claim(key, hasOtherKeys, claimed),
          Completions.then(
              ended,
              all -> {
                if (hasOtherKeys || hasTime(deadlineNanos)) {
                  next.run();
                } else {
                  ended.failure(
                      new Obstacle(wanted.get(0), null)); // its client may have got TIMEOUT
                }
              }));
    }

    private void claim(Key key, boolean hasOtherKeys, Completion<Boolean> claimed) {
      claim.acquire(
          key,
          hasOtherKeys,
          Completions.of(
              reply -> {
                if (reply.status() == Status.DONE) {
                  inputs.put(key, reply.stored());
                  claimed.success(true);
                } else {
                  claimed.failure(new Obstacle(key, null));
                }
              },
              cause -> claimed.failure(new Obstacle(key, cause))));
    }

    void runSoon() {
      node.local().runBySize(inputs.weightBytes(), this::run, ended::failure);
    }

    private void run() {
      Replica local = node.local();
      if (kind == Claims.Kind.CLONE) {
        local.observe(local.nextHybridTime() + ClonedRanges.RESERVED_DOTS);
      }
      DetachedView view =
          new DetachedView(local, local.writes().actors().cloning(), inputs, local.nowMillis());
      T result;
      try {
        result = work.run(view);
      } catch (DetachedView.Missing missing) {
        supply(missing.key());
        return;
      } catch (RuntimeException e) {
        ended.failure(e);
        return;
      }
      Completion<Boolean> written =
          Completions.map(
              ended,
              all -> {
                view.publish();
                return result;
              });
      validate(
          view,
          () -> local.runBySize(inputs.weightBytes(), () -> apply(view, written), ended::failure));
    }

    /**
     * A claim may have ended, by a pause or with its node, before a later one was granted. A write
     * notices that by its version. The other keys are read again, or a move between two claims
     * would hide its value from both.
     */
    private void validate(DetachedView view, Runnable next) {
      List<Key> claimed = keys.stream().filter(inputs::has).toList();
      List<Key> onlyRead =
          claimed.size() < 2 || consistency.write().isLocal()
              ? List.of()
              : claimed.stream()
                  .filter(key -> !view.effects().containsKey(key) && hasMajority(key))
                  .toList();
      forEach(onlyRead, this::validate, Completions.then(ended, all -> next.run()));
    }

    private void validate(Key key, Completion<Boolean> valid) {
      inputs.isCurrent(
          key,
          age.since(),
          node.waitPolicy().deadline(),
          Completions.of(
              isCurrent -> {
                if (isCurrent) {
                  valid.success(true);
                } else {
                  valid.failure(
                      new Obstacle(key, ClusterException.unavailable("a claim has ended")));
                }
              },
              cause -> valid.failure(new Obstacle(key, cause))));
    }

    private void apply(DetachedView view, Completion<Boolean> written) {
      view.insertions().entrySet().stream()
          .findAny()
          .ifPresentOrElse(
              target -> insert(target.getKey(), target.getValue(), () -> writeAll(view, written)),
              () -> writeAll(view, written));
    }

    private void supply(Key key) {
      if (!keys.contains(key)) {
        ended.failure(new IllegalArgumentException("not a key of this transaction: " + key));
      } else if (!inputs.has(key)) {
        claim(List.of(key), this::runSoon);
      } else {
        Consumer<Throwable> failed = cause -> ended.failure(new Obstacle(key, cause));
        inputs.load(
            key,
            node.waitPolicy().deadline(),
            Completions.of(
                isSame -> {
                  // at LOCAL levels other data centres write, too
                  if (isSame || consistency.write().isLocal()) {
                    runSoon();
                  } else {
                    failed.accept(ClusterException.unavailable("the replicas of a key differ"));
                  }
                },
                failed));
      }
    }

    private void insert(Key target, Insertion insertion, Runnable next) {
      claim.finish(
          target,
          new ClaimRequest.Insert(claim.claimant, target, insertion),
          Completions.of(
              reply -> {
                switch (reply.status()) {
                  case DONE -> next.run();
                  case GIVE_WAY, WRONG_TYPE -> ended.failure(new Obstacle(target, null));
                }
              },
              cause ->
                  ended.failure(
                      didNothing(cause) ? new Obstacle(target, cause) : halfDone(cause))));
    }

    private void writeAll(DetachedView view, Completion<Boolean> written) {
      List<Key> changed = List.copyOf(view.effects().keySet());
      if (kind == Claims.Kind.CLONE) {
        // the source of COPY is read from a snapshot, so its writers need not wait
        keys.stream().filter(key -> !changed.contains(key)).forEach(claim::redirect);
      }
      List<Key> source = moves && changed.contains(keys.get(0)) ? keys.subList(0, 1) : List.of();
      List<Key> others = changed.stream().filter(key -> !source.contains(key)).toList();
      Completion<Boolean> all =
          Completions.of(written::success, cause -> written.failure(halfDone(cause)));
      forEach(
          others,
          (key, one) -> write(key, view, !source.isEmpty(), one),
          Completions.then(
              all, first -> forEach(source, (key, one) -> write(key, view, false, one), all)));
    }

    private void write(Key key, DetachedView view, boolean isTarget, Completion<Boolean> written) {
      List<Change.Effect> effects = Objects.requireNonNull(view.effects().get(key));
      if (!(effects.get(0) instanceof Change.Adopt adopt)) {
        ClaimRequest write =
            new ClaimRequest.Write(claim.claimant, key, inputs.versionOf(key), effects, isTarget);
        send(key, write, node.waitPolicy().deadline(), written);
        return;
      }
      // the replicas fetch the elements, and a write of the coordinator confirms them
      Entry copy = Objects.requireNonNull(view.stored(key));
      ClaimRequest confirm =
          new ClaimRequest.Write(
              claim.claimant,
              key,
              copy.clock(),
              List.of(new Change.Expire(copy.expireAtMillis())),
              isTarget);
      node.copies()
          .deliver(
              key,
              copy,
              adopt.source(),
              consistency.write(),
              Completions.then(
                  written, delivered -> send(key, confirm, node.waitPolicy().deadline(), written)));
    }

    private void send(Key key, ClaimRequest write, long untilNanos, Completion<Boolean> written) {
      claim.finish(
          key,
          write,
          Completions.of(
              reply -> written.success(true),
              cause -> {
                if (didNothing(cause) && hasTime(untilNanos)) {
                  claim.redirect(key);
                  node.requests().later(RETRY_MILLIS, () -> send(key, write, untilNanos, written));
                } else {
                  written.failure(cause);
                }
              }));
    }
  }

  private void repeat(Obstacle obstacle) {
    Throwable failure = obstacle.getCause();
    if (failure == null && hasTime(deadlineNanos)) {
      attempt(obstacle.key);
    } else if (failure == null) {
      done.failure(ClusterException.overloaded("other commands have claimed the keys"));
    } else if (!(failure instanceof ClusterException known)
        || known.kind() == ClusterException.Kind.OVERLOADED
        || known.kind() == ClusterException.Kind.TOO_FEW_REPLICAS) {
      done.failure(failure);
    } else if (hasTime(deadlineNanos) && maySucceedSoon(obstacle.key.slot())) {
      node.requests().later(RETRY_MILLIS, () -> attempt(obstacle.key));
    } else {
      // also after a claim's timeout: nothing was written
      done.failure(ClusterException.unavailable(String.valueOf(known.getMessage())));
    }
  }

  /** Without a majority, fallback nodes take writes, and no claim keeps other writers out. */
  private boolean hasMajority(Key key) {
    return node.state().hasMajority(node.state().replicas(key.slot()));
  }

  private boolean maySucceedSoon(int slot) {
    ClusterException refusal = node.availability().writers(slot, consistency.write());
    return refusal == null
        || node.waitPolicy().isWorthWaiting(refusal, node.state().replicas(slot), deadlineNanos);
  }

  private boolean hasTime(long untilNanos) {
    return node.requests().deadlineIn(RETRY_MILLIS) - untilNanos < 0;
  }

  private static boolean didNothing(Throwable cause) {
    return cause instanceof ClusterException known && known.kind() != ClusterException.Kind.TIMEOUT;
  }

  /** Any other error would tell the client that it can repeat the command. */
  private static ClusterException halfDone(Throwable cause) {
    return ClusterException.timeout("the command may be half done: " + cause.getMessage());
  }

  private static void forEach(
      List<Key> some, BiConsumer<Key, Completion<Boolean>> step, Completion<Boolean> done) {
    Loop.forEach(some, Inputs.KEYS_AT_ONCE, step, done);
  }
}
