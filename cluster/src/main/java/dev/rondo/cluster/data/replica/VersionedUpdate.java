package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Invariants;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.RefusedException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WriteIntentException;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.vectorclock.GenerationRules;
import dev.rondo.storage.entry.CounterWrite;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HeadFields;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's write of one row, as a sequence of steps that each return their result:
 *
 * <ol>
 *   <li>The command {@linkplain #decide decides} on an effect, from what clients see of the row.
 *   <li>{@link NextRows} makes the row that the effect leaves.
 *   <li>{@link WriteNotes} adds what optional features note in its version; normally nothing.
 *   <li>The store gets the row, unless one of the {@link WriteChecks} has failed.
 * </ol>
 */
final class VersionedUpdate<T extends @Nullable Object> extends RowWrite<T> {
  private final NewEntries entries;
  private final Update<T> update;
  private final WriteChecks checks;
  private final boolean isOnlyCopy;

  /** The result of the latest application of the write by the store. */
  private @Nullable Applied applied;

  /** Whether the row's version has shown that its contents may have counters. */
  private boolean hasFoundCounters;

  /** The change that the command asks for, or the error that is its reply. */
  private record Decision<T extends @Nullable Object>(
      Change<T> change, @Nullable RefusedException refusal) {}

  private record Applied(
      Decision<?> decision, NextRow next, int expiredFields, List<KeyEvent> events) {}

  /**
   * @param entries has the key, the time and the lease of the write
   * @param observed whether {@link #publish} will be called
   * @param isOnlyCopy whether no other node has versions that the new one must follow
   */
  VersionedUpdate(
      NewEntries entries,
      Update<T> update,
      WriteChecks checks,
      boolean observed,
      boolean isOnlyCopy) {
    super(entries.nowMillis(), observed);
    this.entries = entries;
    this.update = update;
    this.checks = checks;
    this.isOnlyCopy = isOnlyCopy;
  }

  @Override
  @SuppressWarnings("NullAway") // the result of an attempt that misses the contents is never used
  Outcome<T> computeOutcome(@Nullable Entry stored) {
    if (stored != null
        && !stored.isLoaded()
        && stored.version().hasCounters()
        && !needsElements()) {
      hasFoundCounters = true;
      applied = null;
      return Outcome.keep(null);
    }
    requireNoIntent(stored);
    checks.doubt().check(stored, nowMillis);
    Entry current = Replica.live(stored, nowMillis);
    Decision<T> decision = decide(stored, current);
    Change.Effect effect = decision.change().effect();
    checks.doubt().check(update, current, decision.change(), nowMillis);
    NextRows rows = new NextRows(entries, checks.doubt(), checks.isRetry());
    NextRow next = rows.after(stored, current, WriteNotes.effectOn(stored, effect, entries));
    checkOtherAttempt(stored, current, decision, next);
    return finish(stored, current, decision, WriteNotes.addedTo(next, stored, effect, rows));
  }

  /**
   * Whether an update of some fields may be tried on the row's head alone. Other expired fields
   * then stay, and the sweeper removes them and publishes their events.
   */
  @Override
  boolean mayUseHead() {
    return !update.fields().isEmpty()
        && checks.retryGuard() == null
        && !checks.doubt().exists()
        && !hasCounterRule();
  }

  @Override
  @Nullable Outcome<T> computeOutcomeFromHead(Entry head) {
    requireNoIntent(head);
    Entry view = head.isLive(nowMillis) ? HeadFields.view(head, update.fields()) : null;
    if (CounterWrite.mayHaveCounters(view)) {
      return null;
    }
    Decision<T> decision = view == null ? null : decide(view, view);
    if (view == null
        || decision == null
        || !(decision.change().effect() instanceof Change.Edit edit)
        || edit.type() != DataType.HASH
        || (edit.edits().hasIncrements() && generations().sumsCounters(entries.key()))) {
      return null;
    }
    Entry written = entries.editedHead(head, view, edit);
    NextRows rows = new NextRows(entries, checks.doubt(), false);
    return written == null
        ? null
        : finish(
            head, view, decision, WriteNotes.addedTo(NextRow.changed(written), head, edit, rows));
  }

  private void requireNoIntent(@Nullable Entry stored) {
    WriteIntentException blocked =
        checks.stopsAtIntent()
            ? WriteIntentException.at(
                entries.key(), Entry.versionOf(stored), entries.permit()::decides)
            : null;
    if (blocked != null) {
      throw blocked;
    }
  }

  /** Runs the command. A retry counts a TTL from its first attempt. */
  @SuppressWarnings("NullAway") // a refusal has no result
  private Decision<T> decide(@Nullable Entry stored, @Nullable Entry current) {
    try {
      Change<T> change = update.applyToRow(stored, current, nowMillis);
      RetryGuard guard = checks.retryGuard();
      long millisAgo =
          guard == null
              ? 0
              : guard.millisSinceFirst(
                  current, change.effect(), entries.versioning().clock().now());
      return new Decision<>(
          millisAgo == 0 ? change : update.applyToRow(stored, current, nowMillis - millisAgo),
          null);
    } catch (RefusedException refused) {
      if (!checks.keepsRefusal()) {
        throw refused;
      }
      return new Decision<>(Change.keep(null), refused);
    }
  }

  private void checkOtherAttempt(
      @Nullable Entry stored, @Nullable Entry current, Decision<T> decision, NextRow next) {
    RetryGuard guard = checks.retryGuard();
    if (guard != null && decision.refusal() == null) {
      boolean keeps = decision.change().effect() instanceof Change.Keep;
      Entry after = keeps ? current : Replica.live(next.entry(), nowMillis);
      guard.check(stored, current, after, entries.versioning().clock().now());
      guard.checkReply(stored, after);
    }
  }

  private Outcome<T> finish(
      @Nullable Entry stored, @Nullable Entry current, Decision<T> decision, NextRow next) {
    checkBallot(stored, next.entry());
    Change<T> change = decision.change();
    boolean removesExpired =
        current == null ? changesKey(change) : change.effect() instanceof Change.Edit;
    applied =
        new Applied(
            decision,
            next,
            stored != null && removesExpired ? removedExpiredFields(stored, next.entry()) : 0,
            observed ? ChangeEvents.of(current, change, next.entry(), nowMillis) : List.of());
    return next.toOutcome(change.result());
  }

  /** One write removes only a part of very many expired fields. */
  private int removedExpiredFields(Entry stored, @Nullable Entry written) {
    int expired = stored.expiredFields(nowMillis);
    return expired == 0 || written == null
        ? expired
        : Math.max(0, expired - written.expiredFields(nowMillis));
  }

  /** Rule 1: a leased write replaces the row only if its ballot is the latest event of both. */
  private void checkBallot(@Nullable Entry stored, @Nullable Entry written) {
    WritePermit permit = entries.permit();
    if (written == null || !permit.isLeased()) {
      return;
    }
    long ballot = written.version().ballot(entries.versioning().actor());
    if (ballot <= Entry.versionOf(stored).latest() || ballot < permit.since()) {
      Invariants.violated(
          "the ballot of %s does not exceed the row's %s and the term %d",
          written.version(), Entry.versionOf(stored), permit.since());
      throw ClusterException.unavailable("the write got no valid ballot");
    }
  }

  private static boolean changesKey(Change<?> change) {
    return !(change.effect() instanceof Change.Keep || change.effect() instanceof Change.SetIntent);
  }

  /** SET and DEL need the contents of a counter, to know which increments they reset. */
  @Override
  public boolean needsElements() {
    return update.needsElements()
        || checks.retryGuard() != null
        || hasFoundCounters
        || hasCounterRule();
  }

  @Override
  boolean missedContents() {
    return hasFoundCounters && applied == null;
  }

  private boolean hasCounterRule() {
    return generations().hasCounterRule(entries.key());
  }

  private GenerationRules generations() {
    return entries.versioning().generations();
  }

  @Override
  public boolean keepsContents() {
    return update.keepsContents();
  }

  @Override
  public boolean needsVersion() {
    return update.needsVersion() || !isOnlyCopy || checks.retryGuard() != null;
  }

  /** Whether the command has asked for a change, or has added a note. */
  boolean hasEffect() {
    return changesKey(last().decision().change()) || onlyNotes();
  }

  /** Whether the row keeps its version, as a tombstone does that is deleted again. */
  boolean keepsRow() {
    return last().next().kind() == NextRow.Kind.KEPT;
  }

  @Override
  public @Nullable RefusedException refusal() {
    return last().decision().refusal();
  }

  @Override
  public boolean isWriteBack() {
    return last().next().kind() == NextRow.Kind.WRITTEN_BACK;
  }

  @Override
  public boolean isWriteBackForReply() {
    return isWriteBack() && !(last().decision().change().effect() instanceof Change.SetIntent);
  }

  @Override
  boolean onlyNotes() {
    return last().next().kind() == NextRow.Kind.NOTED;
  }

  @Override
  public boolean addsNotes() {
    return last().next().addsUndoNotes();
  }

  /** The effects of a transaction have no events. There, any removal from a list counts. */
  @Override
  Change.@Nullable Effect claim() {
    if (entries.permit().region() == 0) {
      return null;
    }
    Change<?> change = last().decision().change();
    if (change.events().isEmpty()) {
      Change.Effect effect =
          change.effect() instanceof Change.Concurrent late ? late.effect() : change.effect();
      return effect instanceof Change.Edit edit && edit.type() == DataType.LIST ? edit : null;
    }
    return Lists.all(change.events(), event -> !event.claims()) ? null : change.effect();
  }

  @Override
  int expiredFields() {
    return last().expiredFields();
  }

  @Override
  List<KeyEvent> events() {
    return last().events();
  }

  private Applied last() {
    return Objects.requireNonNull(applied, "the write was not applied");
  }
}
