package dev.rondo.cluster.transaction;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.UsedKey;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.cluster.transport.FieldReader;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.version.Mark;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Steps 3 to 7 of one attempt: it marks, validates, enters the ledger, and applies. */
final class Commit {
  private final ClusterState state;
  private final Replica local;
  private final Holders holders;
  private final Resolver resolver;
  private final Attempt attempt;
  private final Inputs inputs;
  private final AttemptTime time;
  private final Claimant claimant;
  private final LedgerEntry entry;
  private final List<UsedKey> onlyRead;
  private final Mark mark;

  /**
   * @param level a majority at least
   */
  Commit(
      ClusterState state,
      Replica local,
      Holders holders,
      LedgerChoice ledgers,
      Resolver resolver,
      Committer.Result result,
      Level level,
      List<UsedKey> used) {
    this.state = state;
    this.local = local;
    this.holders = holders;
    this.resolver = resolver;
    this.attempt = result.attempt();
    this.inputs = result.inputs();
    this.time = result.time();
    this.claimant = attempt.claimant.at(level);
    Predicate<UsedKey> getsMark = toMark(used);
    this.entry =
        new LedgerEntry(result.view().nowMillis(), used.stream().filter(getsMark).toList());
    this.onlyRead = used.stream().filter(getsMark.negate()).toList();
    int ledgerSlot = ledgers.slotFor(entry.keys(), onlyRead, level);
    this.mark =
        Mark.of(local.nextHybridTime(), state.self().actor(), ledgerSlot).in(state.region());
  }

  /**
   * The changed keys, and the claimed ones that share a slot of another node with them. Their marks
   * are part of the same write, whereas their validation would take a round trip.
   */
  private Predicate<UsedKey> toMark(List<UsedKey> used) {
    if (!inputs.areClaimed() || used.stream().allMatch(UsedKey::isChanged)) {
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
    return state.self().equals(holders.holderOf(slot, claimant.level()));
  }

  /**
   * Steps 3 to 5. If they succeed, no later write can come before this transaction, and {@link
   * #apply} must follow.
   *
   * @param fence must be open after the last mark. A client that gets TIMEOUT later finds the marks
   * @param done fails with an {@link UnknownOutcomeException} unless nothing was done
   */
  void decide(Fence fence, Completion<Done> done) {
    Completion<Done> awaited = Completions.of(all -> enter(done), cause -> abort(cause, done));
    Completion<Done> valid = Completions.then(awaited, all -> fence.await(awaited));
    // only after all marks: a reader could see a later write of a validated key, and then an
    // unmarked one
    holders.<UsedKey>atEach(
        entry.keys(),
        UsedKey::key,
        claimant.level(),
        this::setMarks,
        Completions.then(valid, marked -> validate(valid)));
  }

  /** The transaction takes effect with its last mark, so the keys before must have lasted. */
  private void validate(Completion<Done> done) {
    long nowMillis = local.nowMillis();
    if (entry.keys().stream().anyMatch(used -> nowMillis > used.validUntilMillis())) {
      done.failure(new ConflictException(null));
    } else {
      time.whenDue(onlyRead, read -> inputs.validate(read, true, done));
    }
  }

  private void setMarks(NodeId holder, List<UsedKey> keys, Completion<Done> done) {
    attempt.holds(holder, UsedKey.keysOf(keys));
    boolean addsData = keys.stream().anyMatch(UsedKey::addsData);
    holders.ask(
        holder,
        new HolderRequest.SetMarks(
            claimant, mark, entry.nowMillis(), withoutEffects(keys), addsData),
        Client.NONE,
        HolderReply.required(done));
  }

  private void enter(Completion<Done> done) {
    holders.atLedger(
        mark,
        new HolderRequest.Enter(claimant, mark, entry.encode()),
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
              if (UnknownOutcomeException.didNothing(cause)) {
                abort(cause, done);
              } else {
                findOut(cause, done);
              }
            }));
  }

  /** If the entry is missing, a resolver may have finished it. So it never runs again. */
  private void findOut(Throwable cause, Completion<Done> done) {
    Throwable unknown = new UnknownOutcomeException("the transaction may have run", cause);
    resolver.decide(
        mark,
        Completions.of(
            found ->
                found.ifPresentOrElse(same -> done.success(Done.DONE), () -> abort(unknown, done)),
            undecided -> done.failure(unknown)));
  }

  /** A mark that stays is resolved when the attempt is closed. */
  private void abort(Throwable cause, Completion<Done> done) {
    endMarks(
        claimant.at(Level.Named.QUORUM),
        withoutEffects(entry.keys()),
        Completions.always(() -> done.failure(cause)));
  }

  /** Whether the level asks for more copies of the effects than readers at a majority need. */
  boolean needsMoreThanAMajority() {
    int replicas = state.replicas(mark.ledgerSlot()).size();
    return claimant.level() == Level.Named.EACH_QUORUM
        || claimant.level().required(replicas) > replicas / 2 + 1;
  }

  /**
   * Readers at a majority wait at the marks, so a late end takes nothing from what that level
   * promises.
   */
  void apply(Completion<Done> done) {
    endMarks(
        claimant,
        entry.keys(),
        Completions.of(
            all -> {
              resolver.forget(mark);
              done.success(Done.DONE);
            },
            cause -> {
              resolver.finish(mark, entry);
              if (needsMoreThanAMajority()) {
                done.failure(
                    new UnknownOutcomeException("the transaction has too few copies", cause));
              } else {
                done.success(Done.DONE);
              }
            }));
  }

  private void endMarks(Claimant by, List<UsedKey> keys, Completion<Done> done) {
    holders.<UsedKey>atEach(
        keys,
        UsedKey::key,
        by.level(),
        (holder, some, ended) ->
            attempt.finish(
                holder,
                UsedKey.keysOf(some),
                new HolderRequest.EndMarks(by, mark, entry.nowMillis(), some),
                ended),
        done);
  }

  private static List<UsedKey> withoutEffects(List<UsedKey> keys) {
    return keys.stream().map(UsedKey::asRead).toList();
  }
}
