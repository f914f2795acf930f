package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.version.WriteIntent;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The two-phase commit of one attempt: steps 3 to 7 of {@code cluster/TRANSACTIONS.md}. It sets
 * write intents, validates the keys that were only read, writes the transaction record, and applies
 * the effects.
 */
final class Commit {
  private final ClusterState state;
  private final Replica local;
  private final Leaseholders leaseholders;
  private final Resolver resolver;
  private final Attempt attempt;
  private final Inputs inputs;
  private final AttemptTime time;
  private final LockOwner lockOwner;
  private final TransactionRecord entry;
  private final List<UsedKey> onlyRead;
  private final WriteIntent intent;

  /**
   * Prepares the commit.
   *
   * @param level the level of its writes; at least a majority
   */
  Commit(
      ClusterState state,
      Replica local,
      Leaseholders leaseholders,
      Resolver resolver,
      Committer.Result result,
      Level level,
      List<UsedKey> used) {
    this.state = state;
    this.local = local;
    this.leaseholders = leaseholders;
    this.resolver = resolver;
    this.attempt = result.attempt();
    this.inputs = result.inputs();
    this.time = result.time();
    this.lockOwner = attempt.lockOwner.at(level);
    Predicate<UsedKey> getsIntent = needingIntent(used);
    this.entry = new TransactionRecord(result.view().nowMillis(), Lists.filter(used, getsIntent));
    this.onlyRead = Lists.filter(used, getsIntent.negate());
    int recordSlot = recordSlot(level);
    this.intent =
        WriteIntent.of(local.nextHybridTime(), state.self().actor(), recordSlot).in(state.region());
  }

  /**
   * The slot of the transaction table: that of a used key, so that no further slot needs a
   * majority, and one of this node if possible.
   */
  private int recordSlot(Level level) {
    return Stream.concat(entry.keys().stream(), onlyRead.stream())
        .mapToInt(used -> used.key().slot())
        .filter(slot -> state.self().equals(leaseholders.leaseholderOf(slot, level)))
        .findFirst()
        .orElse(entry.keys().getFirst().key().slot());
  }

  /**
   * Selects the keys that get a write intent: the changed keys, and the locked keys that share
   * another node's slot with one of them. Intents on the latter join the same write, whereas
   * validating those keys would take a round trip.
   */
  private Predicate<UsedKey> needingIntent(List<UsedKey> used) {
    if (!inputs.areLocked() || Lists.all(used, UsedKey::isChanged)) {
      return UsedKey::isChanged;
    }
    Set<Integer> slots =
        used.stream()
            .filter(UsedKey::isChanged)
            .map(changed -> changed.key().slot())
            .filter(slot -> !isOwn(slot))
            .collect(Collectors.toSet());
    return key -> key.isChanged() || slots.contains(key.key().slot());
  }

  private boolean isOwn(int slot) {
    return state.self().equals(leaseholders.leaseholderOf(slot, lockOwner.level()));
  }

  /**
   * Sets the intents, validates, and writes the transaction record (steps 3 to 5). After a success
   * no later write can come before this transaction, and {@link #apply} must follow.
   *
   * @param fence must be open after the last intent is set, so that a client that gets TIMEOUT
   *     later finds the intents
   */
  void decide(Fence fence, Completion<Done> done) {
    Completion<Done> awaited =
        Completions.of(
            _ -> enter(done), cause -> abort(ClusterException.beforeEffects(cause), done));
    Completion<Done> valid =
        Completions.then(
            awaited, _ -> fence.await(local.continuingByKeys(entry.keys().size(), awaited)));
    // Validate only after all intents are set. Otherwise a reader could see a later write of a
    // validated key, and then a changed key that has no intent yet.
    leaseholders.<UsedKey>atEach(
        entry.keys(),
        UsedKey::key,
        lockOwner.level(),
        this::setIntents,
        Completions.then(valid, _ -> validate(valid)));
  }

  /**
   * Validates the keys that were only read. The transaction takes effect with its last intent, so
   * no key with an intent may have expired by now either.
   */
  private void validate(Completion<Done> done) {
    long nowMillis = local.nowMillis();
    if (Lists.any(entry.keys(), used -> nowMillis > used.validUntilMillis())) {
      done.failure(new ConflictException(null));
    } else {
      time.whenDue(onlyRead, read -> inputs.validate(read, true, done));
    }
  }

  private void setIntents(NodeId leaseholder, List<UsedKey> keys, Completion<Done> done) {
    attempt.holds(leaseholder, UsedKey.keysOf(keys));
    boolean addsData = Lists.any(keys, UsedKey::addsData);
    leaseholders.ask(
        leaseholder,
        new LeaseholderRequest.SetIntents(
            lockOwner, intent, entry.nowMillis(), withoutEffects(keys), addsData),
        TransactionClient.NONE,
        LeaseholderReply.required(done));
  }

  private void enter(Completion<Done> done) {
    leaseholders.atTable(
        intent,
        new LeaseholderRequest.Enter(lockOwner, intent, entry.encode()),
        Completions.of(
            reply -> {
              if (reply.isDone()) {
                done.success(Done.DONE);
              } else {
                local.observe(new FieldReader(reply.bytes()).i64());
                abort(new ConflictException(null), done);
              }
            },
            cause -> {
              if (WriteOutcome.of(cause) == WriteOutcome.NOT_APPLIED) {
                abort(cause, done);
              } else {
                findOut(cause, done);
              }
            }));
  }

  /**
   * Asks the transaction table for the outcome after the commit's answer was lost. A missing record
   * leaves the outcome unknown, because a resolver may have finished the transaction, so the work
   * must not run again.
   */
  private void findOut(Throwable cause, Completion<Done> done) {
    Throwable unknown = ClusterException.unknownOutcome("the transaction may have run", cause);
    resolver.decide(
        intent,
        Completions.of(
            found ->
                found.ifPresentOrElse(_ -> done.success(Done.DONE), () -> abort(unknown, done)),
            _ -> done.failure(unknown)));
  }

  /**
   * Removes the intents and fails. An intent that remains is resolved when the attempt is closed.
   */
  private void abort(Throwable cause, Completion<Done> done) {
    local.runByKeys(
        entry.keys().size(),
        () ->
            endIntents(
                lockOwner.at(Level.Named.QUORUM),
                withoutEffects(entry.keys()),
                Completions.always(() -> done.failure(cause))));
  }

  /** Whether the level asks for more copies of the effects than readers at a majority need. */
  boolean needsMoreThanAMajority() {
    int replicas = state.replicas(intent.recordSlot()).size();
    return lockOwner.level() == Level.Named.EACH_QUORUM
        || lockOwner.level().required(replicas) > replicas / 2 + 1;
  }

  /**
   * Applies the effects and ends the intents (step 6). After a failure, the resolver finishes the
   * transaction. At a majority level it can still succeed at once, because readers at that level
   * wait at the intents.
   */
  void apply(Completion<Done> done) {
    endIntents(
        lockOwner,
        entry.keys(),
        Completions.of(
            _ -> {
              resolver.forget(intent);
              done.success(Done.DONE);
            },
            cause -> {
              Runnable fail =
                  () ->
                      done.failure(
                          ClusterException.unknownOutcome(
                              "the transaction has too few copies", cause));
              if (needsMoreThanAMajority()) {
                resolver.finish(intent, entry);
                fail.run();
              } else if (isExported(state)) {
                resolver.finish(intent, entry, Completions.orElse(done, fail));
              } else {
                resolver.finish(intent, entry);
                done.success(Done.DONE);
              }
            }));
  }

  /**
   * Whether other regions need the effects. Those regions do not wait at write intents, and their
   * lag covers only what was applied before its acknowledgement.
   */
  static boolean isExported(ClusterState state) {
    return state.region() != 0 || state.hasRegions();
  }

  private void endIntents(LockOwner by, List<UsedKey> keys, Completion<Done> done) {
    leaseholders.<UsedKey>atEach(
        keys,
        UsedKey::key,
        by.level(),
        Parts.AfterFailure.CONTINUE,
        (leaseholder, some, ended) ->
            attempt.finish(
                leaseholder,
                UsedKey.keysOf(some),
                new LeaseholderRequest.EndIntents(by, intent, entry.nowMillis(), some),
                ended),
        done);
  }

  private static List<UsedKey> withoutEffects(List<UsedKey> keys) {
    return Lists.map(keys, UsedKey::asRead);
  }
}
