package dev.rondo.cluster.replica;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Invariants;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.RefusedException;
import dev.rondo.cluster.keyspace.RetryGuard;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.keyspace.WriteIntentException;
import dev.rondo.cluster.keyspace.WritePermit;
import dev.rondo.cluster.vectorclock.ConcurrentEffect;
import dev.rondo.cluster.vectorclock.Deletions;
import dev.rondo.cluster.vectorclock.Versioning;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HeadFields;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies an update to a row of the store: hides deleted and expired entries from it, and decides
 * whether the row is kept, written back, deleted, or replaced by one of {@link NewEntries}.
 */
final class VersionedUpdate<T extends @Nullable Object> extends RowWrite<T> {
  private final Versioning versioning;
  private final NewEntries entries;
  private final Update<T> update;

  private boolean effective;
  private boolean writesBack;
  private boolean addsNotes;
  private boolean onlyNotes;
  private boolean keepsRefusal;
  private boolean isRetry;
  private boolean stopsAtIntent;
  private ExpiryDoubt doubt = ExpiryDoubt.NONE;
  private @Nullable RefusedException refusal;

  private final boolean isOnlyCopy;
  private final Key key;
  private final WritePermit permit;
  private final @Nullable RetryGuard retryGuard;

  private List<KeyEvent> events = List.of();
  private int expiredFields;

  /**
   * @param observed whether {@link #publish} will be called
   * @param isOnlyCopy whether no other node has versions that the new one must follow
   * @param permit decides which hybrid times the new version may have, and when a row is written
   *     back
   * @param retryGuard see {@link Update#retryGuard}
   */
  VersionedUpdate(
      Versioning versioning,
      Key key,
      Update<T> update,
      long nowMillis,
      boolean observed,
      boolean isOnlyCopy,
      WritePermit permit,
      @Nullable RetryGuard retryGuard) {
    super(nowMillis, observed);
    this.versioning = versioning;
    this.entries = new NewEntries(key, versioning, permit, nowMillis);
    this.key = key;
    this.update = update;

    this.isOnlyCopy = isOnlyCopy;
    this.permit = permit;
    this.retryGuard = retryGuard;
    this.isRetry = retryGuard != null && !retryGuard.isLater();
  }

  @Override
  public boolean needsElements() {
    return update.needsElements() || retryGuard != null;
  }

  @Override
  public boolean keepsContents() {
    return update.keepsContents();
  }

  @Override
  public boolean needsVersion() {
    return update.needsVersion() || !isOnlyCopy || retryGuard != null;
  }

  @Override
  Outcome<T> computeOutcome(@Nullable Entry stored) {
    requireNoIntent(stored);
    doubt.check(stored, nowMillis);
    Entry current = stored != null && stored.isLive(nowMillis) ? stored : null;
    Change<T> change = change(stored, current);
    doubt.check(update, current, change, nowMillis);
    Outcome<T> outcome = outcome(stored, current, change);
    boolean removesExpired = current == null ? effective : change.effect() instanceof Change.Edit;
    expiredFields = stored != null && removesExpired ? stored.expiredFields(nowMillis) : 0;
    if (observed) {
      events = ChangeEvents.of(current, change, outcome.entry(), nowMillis);
    }
    if (isUndoable()) {
      outcome = withNotes(stored, change.effect(), outcome);
    }
    checkBallot(stored, outcome.entry());
    return outcome;
  }

  private boolean isUndoable() {
    return versioning.isUndoable().test(key.database());
  }

  /** Notes what the effect removes, even if the key or the element is absent since a flush. */
  private Outcome<T> withNotes(@Nullable Entry stored, Change.Effect effect, Outcome<T> outcome) {
    Entry written = outcome.entry();
    RowVersion seen = Entry.versionOf(written == null ? stored : written);
    addsNotes = !Removals.noted(seen, effect, stored, nowMillis).equals(seen);
    if (!addsNotes) {
      return outcome;
    }
    if (written == null) {
      written = unchanged(stored);
      effective = true;
      onlyNotes = true;
    }
    RowVersion noted = Removals.noted(written.version(), effect, stored, nowMillis);
    return Outcome.put(outcome.result(), written.with(noted));
  }

  /** A version that only carries notes. WATCH and retried commands see no change in it. */
  private Entry unchanged(@Nullable Entry stored) {
    if (stored == null) {
      return permit.isLeased()
          ? withIntent(null, new Change.SetIntent(null, permit.flushedUpTo(key)))
          : absence(entries.tombstone(StoredRow.ABSENT.entry()));
    }
    return versioning.deletions() == Deletions.PURGE ? stored : writtenBack(stored);
  }

  /** The update is a part of a transaction whose first attempt may have run. */
  VersionedUpdate<T> asRetry() {
    isRetry = true;
    return this;
  }

  /** Lets the update fail if its result depends on which node's clock is right. */
  VersionedUpdate<T> doubting(ExpiryDoubt expiry) {
    doubt = expiry;
    return this;
  }

  /** Lets the update fail with a {@link WriteIntentException}. */
  VersionedUpdate<T> stoppingAtIntent(boolean stops) {
    stopsAtIntent = stops;
    return this;
  }

  private void requireNoIntent(@Nullable Entry stored) {
    WriteIntentException blocked =
        stopsAtIntent
            ? WriteIntentException.at(key, Entry.versionOf(stored), permit::decides)
            : null;
    if (blocked != null) {
      throw blocked;
    }
  }

  /** Lets a refusal of the update count as a result that changes nothing. */
  VersionedUpdate<T> keepingRefusal() {
    keepsRefusal = true;
    return this;
  }

  @Override
  public @Nullable RefusedException refusal() {
    return refusal;
  }

  @SuppressWarnings("NullAway") // a refusal has no result
  private Change<T> change(@Nullable Entry stored, @Nullable Entry current) {
    writesBack = false;
    addsNotes = false;
    onlyNotes = false;
    refusal = null;
    try {
      Change<T> change = update.applyToRow(stored, current, nowMillis);
      long millisAgo =
          retryGuard == null
              ? 0
              : retryGuard.millisSinceFirst(current, change.effect(), versioning.clock().now());
      return millisAgo == 0 ? change : update.applyToRow(stored, current, nowMillis - millisAgo);
    } catch (RefusedException refused) {
      if (!keepsRefusal) {
        throw refused;
      }
      refusal = refused;
      return Change.keep(null);
    }
  }

  /** Other fields that have expired stay, and the sweeper removes and publishes them. */
  @Override
  boolean mayUseHead() {
    return !update.fields().isEmpty() && retryGuard == null && !doubt.exists();
  }

  @Override
  @Nullable Outcome<T> computeOutcomeFromHead(Entry head) {
    requireNoIntent(head);
    Entry view = head.isLive(nowMillis) ? HeadFields.view(head, update.fields()) : null;
    if (view == null) {
      return null;
    }
    Change<T> change = change(view, view);
    if (!(change.effect() instanceof Change.Edit edit) || edit.type() != DataType.HASH) {
      return null;
    }
    long time = entries.timeAfter(head);
    RowVersion next = versioning.advance(Entry.versionOf(head), time, nowMillis);
    Elements edited = HeadFields.edit(head, view, edit.edits(), entries.dotOf(next, time));
    if (edited == null) {
      return null;
    }
    effective = true;
    expiredFields = 0;
    Entry written =
        NewEntries.withContents(
            head, isUndoable() ? Removals.noted(next, edit, head, nowMillis) : next, edited);
    if (versioning.generations().applyTo(head)) {
      written = withGenerations(head, edit, written);
    }
    checkBallot(head, written);
    if (observed) {
      events = ChangeEvents.of(view, change, written, nowMillis);
    }
    return Outcome.put(change.result(), written);
  }

  /** Rule 1: a leased write replaces the row only if its ballot is the latest event of both. */
  private void checkBallot(@Nullable Entry stored, @Nullable Entry written) {
    if (written == null || !permit.isLeased()) {
      return;
    }
    long ballot = written.version().ballot(versioning.actor());
    if (ballot <= Entry.versionOf(stored).latest() || ballot < permit.since()) {
      Invariants.violated(
          "the ballot of %s does not exceed the row's %s and the term %d",
          written.version(), Entry.versionOf(stored), permit.since());
      throw ClusterException.unavailable("the write got no valid ballot");
    }
  }

  private Outcome<T> outcome(@Nullable Entry stored, @Nullable Entry current, Change<T> change) {
    Change.Effect effect = change.effect();
    if (effect instanceof Change.SetIntent set) {
      return withIntent(stored, set, change.result());
    }
    if (effect instanceof Change.Concurrent late) {
      if (stored != null && yieldsToDeletion(stored, late.effect())) {
        return outcome(stored, null, Change.keep(change.result()));
      }
      Outcome<T> alone = outcome(stored, current, new Change<>(change.result(), late.effect()));
      Entry written = alone.entry();
      return stored == null || written == null || writesBack
          ? alone
          : Outcome.put(
              change.result(),
              ConcurrentEffect.merged(stored, written, late.seen(), versioning.actor()));
    }
    effective = !(effect instanceof Change.Keep);
    if (refusal != null) {
      return keep(stored, change.result());
    }
    if (!effective) {
      checkOtherAttempt(stored, current, current);
      return keep(stored, change.result());
    }
    if (effect instanceof Change.Release) {
      return Outcome.purge(change.result());
    }
    Entry written = entries.written(stored, current, effect);
    checkOtherAttempt(stored, current, written);
    if (effect instanceof Change.Delete && versioning.notesDeletions().getAsBoolean()) {
      Entry deleted = entries.tombstone(stored == null ? StoredRow.ABSENT.entry() : stored);
      return Outcome.put(change.result(), deleted.with(deleted.version().notingDeletion()));
    }
    Outcome<T> outcome =
        written == null
            ? delete(stored, effect, change.result())
            : Outcome.put(change.result(), written);
    Entry made = outcome.entry();
    return made == null || writesBack || !versioning.generations().applyTo(stored)
        ? outcome
        : Outcome.put(change.result(), withGenerations(stored, effect, made));
  }

  private Entry withGenerations(@Nullable Entry stored, Change.Effect effect, Entry written) {
    return versioning
        .generations()
        .noted(
            key,
            stored,
            Removals.kindOf(effect, written.isTombstone()),
            written,
            versioning.actor(),
            nowMillis);
  }

  /** Whether another region has deleted a key since a transaction decided to update it. */
  private boolean yieldsToDeletion(Entry stored, Change.Effect effect) {
    boolean needsKey =
        effect instanceof Change.PutString put
            ? put.ifExists()
            : effect instanceof Change.Edit && !isUndoable();
    return needsKey
        && stored.isTombstone()
        && !stored.hasLapsed()
        && stored.version().generations().deleted() != 0
        && versioning.generations().yields(key, Removals.kindOf(effect, false));
  }

  private void checkOtherAttempt(
      @Nullable Entry stored, @Nullable Entry current, @Nullable Entry written) {
    if (retryGuard != null) {
      retryGuard.check(stored, current, written, versioning.clock().now());
    }
  }

  /** Whether the last application changed something. */
  boolean hasEffect() {
    return effective;
  }

  @Override
  public boolean isWriteBack() {
    return writesBack;
  }

  @Override
  boolean onlyNotes() {
    return onlyNotes;
  }

  @Override
  public boolean addsNotes() {
    return addsNotes;
  }

  @Override
  int expiredFields() {
    return expiredFields;
  }

  @Override
  List<KeyEvent> events() {
    return events;
  }

  /**
   * The reply is based on the stored entry, so no failed write must replace that later. An expired
   * entry becomes a tombstone.
   */
  private Outcome<T> keep(@Nullable Entry stored, T result) {
    boolean needsWriteBack =
        permit.needsWriteBack(key, Entry.versionOf(stored))
            || (isRetry && Entry.versionOf(stored).isForeignTo(versioning.actor()));
    if (stored == null && isRetry && permit.isLeased()) {
      // the first attempt may be a failed write, which must not take effect after this reply
      writesBack = true;
      return Outcome.put(result, absence(entries.tombstone(StoredRow.ABSENT.entry())));
    } else if (!needsWriteBack) {
      return Outcome.keep(result);
    } else if (stored == null) {
      return withIntent(null, new Change.SetIntent(null, permit.flushedUpTo(key)), result);
    }
    writesBack = true;
    return Outcome.put(result, writtenBack(stored));
  }

  private Entry writtenBack(Entry stored) {
    long time = entries.timeAfter(stored);
    RowVersion next = stored.version().writtenBack(versioning.actor(), time);
    boolean ends = stored.isExpired(nowMillis) && !stored.hasIntent();
    Entry written = (ends ? stored.asTombstone() : stored).with(next);
    return LeaseActors.isLease(versioning.actor())
        ? written
        : versioning.generations().notedWriteBack(stored, written, versioning.actor());
  }

  private Outcome<T> withIntent(@Nullable Entry stored, Change.SetIntent set, T result) {
    effective = false;
    writesBack = true;
    return Outcome.put(result, withIntent(stored, set));
  }

  private Entry withIntent(@Nullable Entry stored, Change.SetIntent set) {
    Entry row = stored == null ? StoredRow.ABSENT.entry() : stored;
    RowVersion seen = row.version();
    if (stored == null) {
      // replicas drop a row whose last change is not after the last flush
      seen = seen.advance(versioning.actor(), set.flushedUpTo() + 1);
    }
    RowVersion next =
        seen.withIntent(
            versioning.actor(), entries.timeAfter(row.with(seen)), set.intent(), permit::decides);
    Entry written = (row.isExpired(nowMillis) ? row.asTombstone() : row).with(next);
    return stored == null ? absence(written) : written;
  }

  private Entry absence(Entry written) {
    return versioning.generations().notedWriteBack(null, written, versioning.actor());
  }

  private Outcome<T> delete(@Nullable Entry stored, Change.Effect effect, T result) {
    if (stored == null) {
      return keep(null, result);
    }
    if (versioning.deletions() == Deletions.PURGE && !isUndoable()) {
      return Outcome.purge(result);
    }
    // another region may have renewed a key that has expired here
    boolean endsRenewals = stored.hasLapsed() && effect instanceof Change.Delete;
    return stored.isTombstone() && !endsRenewals
        ? keep(stored, result)
        : Outcome.put(result, entries.tombstone(stored));
  }
}
