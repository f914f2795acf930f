package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HeadFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.entry.UnloadedElements;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies an update to a row of the store: hides deleted and expired entries from it, and gives the
 * new entry its version, as the rules of {@link Entry} demand.
 */
final class VersionedUpdate<T extends @Nullable Object> extends RowWrite<T> {
  private final Versioning versioning;
  private final Update<T> update;

  private boolean effective;

  private final boolean isOnlyCopy;
  private final Authority authority;
  private final @Nullable OtherAttempt otherAttempt;

  private List<KeyEvent> events = List.of();
  private int expiredFields;

  /** An update whose events are not published. */
  VersionedUpdate(Versioning versioning, Update<T> update, long nowMillis) {
    this(versioning, update, nowMillis, false, false, Authority.WITHOUT_LEASE, null);
  }

  /**
   * @param observed whether {@link #publish} will be called
   * @param isOnlyCopy whether no other node has versions that the new one must follow
   * @param authority decides which hybrid times the new version may have, and what it replaces
   * @param otherAttempt see {@link Update#otherAttempt}
   */
  VersionedUpdate(
      Versioning versioning,
      Update<T> update,
      long nowMillis,
      boolean observed,
      boolean isOnlyCopy,
      Authority authority,
      @Nullable OtherAttempt otherAttempt) {
    super(nowMillis, observed);
    this.versioning = versioning;
    this.update = update;

    this.isOnlyCopy = isOnlyCopy;
    this.authority = authority;
    this.otherAttempt = otherAttempt;
  }

  @Override
  public boolean needsElements() {
    return update.needsElements() || otherAttempt != null;
  }

  @Override
  public boolean keepsContents() {
    return update.keepsContents();
  }

  @Override
  public boolean needsVersion() {
    return update.needsVersion() || !isOnlyCopy || otherAttempt != null;
  }

  @Override
  Outcome<T> version(@Nullable Entry stored) {
    Entry current = stored != null && stored.isLive(nowMillis) ? stored : null;
    Change<T> change = update.apply(current, nowMillis);
    Outcome<T> outcome = outcome(stored, current, change);
    boolean removesExpired = current == null ? effective : change.effect() instanceof Change.Edit;
    expiredFields = stored != null && removesExpired ? stored.expiredFields(nowMillis) : 0;
    if (observed) {
      events = ChangeEvents.of(current, change, outcome.entry(), nowMillis);
    }
    return outcome;
  }

  /** The head does not show which other fields have expired, and that is an event. */
  @Override
  boolean mayUseHead() {
    return !update.fields().isEmpty() && otherAttempt == null && !observed;
  }

  @Override
  @Nullable Outcome<T> versionOfHead(Entry version) {
    Entry view = version.isLive(nowMillis) ? HeadFields.view(version, update.fields()) : null;
    if (view == null) {
      return null;
    }
    Change<T> change = update.apply(view, nowMillis);
    if (!(change.effect() instanceof Change.Edit edit) || edit.type() != DataType.HASH) {
      return null;
    }
    long time = timeAfter(version);
    VectorClock next = versioning.advance(superseding(version), time, nowMillis);
    Elements edited = HeadFields.edit(version, view, edit.edits(), dotOf(next, time));
    if (edited == null) {
      return null;
    }
    effective = true;
    expiredFields = 0;
    return Outcome.put(change.result(), withContents(version, next, edited));
  }

  private Outcome<T> outcome(@Nullable Entry stored, @Nullable Entry current, Change<T> change) {
    Change.Effect effect = change.effect();
    effective = !(effect instanceof Change.Keep);
    if (!effective) {
      checkOtherAttempt(stored, current, current);
      return keep(stored, change.result());
    }
    Entry written = written(stored, current, effect);
    checkOtherAttempt(stored, current, written);
    if (written == null) {
      return delete(stored, change.result());
    }
    return Outcome.put(change.result(), written);
  }

  private void checkOtherAttempt(
      @Nullable Entry stored, @Nullable Entry current, @Nullable Entry written) {
    if (otherAttempt != null) {
      otherAttempt.check(stored, current, written, nowMillis);
    }
  }

  /** Whether the last application changed something. */
  boolean hasEffect() {
    return effective;
  }

  @Override
  int expiredFields() {
    return expiredFields;
  }

  @Override
  List<KeyEvent> events() {
    return events;
  }

  /** The new entry after an effect other than {@link Change.Keep}; null for none. */
  private @Nullable Entry written(
      @Nullable Entry stored, @Nullable Entry current, Change.Effect effect) {
    if (effect instanceof Change.PutString put) {
      return newString(stored, current, put);
    }
    if (effect instanceof Change.Edit edit) {
      return edited(stored, current, edit);
    }
    if (effect instanceof Change.PutCollection put) {
      return newContents(
          stored,
          current,
          superseding(stored),
          put.expireAtMillis(),
          put.type(),
          dot -> MapElements.of(put.edits(), dot));
    }
    if (effect instanceof Change.Adopt adopt) {

      return versioning.deletions() == Deletions.PURGE
          ? moved(stored, current, adopt)
          : newContents(
              stored,
              current,
              Entry.clockOf(stored),
              adopt.expireAtMillis(),
              adopt.source().type(),
              dot -> UnloadedElements.ofCopy(adopt.source(), dot.hybridTime()));
    }
    if (effect instanceof Change.Expire expire && nowMillis <= expire.expireAtMillis()) {
      return withExpiry(current, expire);
    }
    return null;
  }

  /**
   * A client is about to learn that the key has expired. An earlier coordinator may have renewed it
   * in a write that failed, so a tombstone makes the expiry final.
   */
  private Outcome<T> keep(@Nullable Entry stored, T result) {
    return stored != null
            && stored.isExpired(nowMillis)
            && authority.mayMissFailedWrites(stored.clock())
        ? Outcome.put(result, tombstone(stored))
        : Outcome.keep(result);
  }

  private Outcome<T> delete(@Nullable Entry stored, T result) {
    if (stored == null) {
      return Outcome.keep(result);
    }
    if (versioning.deletions() == Deletions.PURGE) {
      return Outcome.purge(result);
    }
    return stored.isTombstone() ? keep(stored, result) : Outcome.put(result, tombstone(stored));
  }

  private Entry tombstone(Entry stored) {
    VectorClock seen = stored.clock().withFloor(authority.supersedesUpTo());
    return new Entry(
        DataType.STRING,
        versioning.advance(seen, timeAfter(stored), nowMillis),
        stored.expireAtMillis(),
        stored.expiryHybridTime(),
        Elements.NONE);
  }

  /** The latest string wins by its time, and earlier ones stay visible as siblings. */
  private @Nullable Entry newString(
      @Nullable Entry stored, @Nullable Entry current, Change.PutString put) {
    if (nowMillis > put.expireAtMillis()) {
      return null;
    }
    long time = timeAfter(stored);
    VectorClock next = versioning.advance(Entry.clockOf(stored), time, nowMillis);
    Elements value = SingleElement.of(dotOf(next, time), put.value());
    return replacing(stored, current, DataType.STRING, next, time, put.expireAtMillis(), value);
  }

  /** A new version with other contents and another expiry; null when it is empty or has expired. */
  private @Nullable Entry newContents(
      @Nullable Entry stored,
      @Nullable Entry current,
      VectorClock seen,
      long expireAtMillis,
      DataType type,
      Function<Dot, Elements> make) {
    if (nowMillis > expireAtMillis) {
      return null;
    }

    long time = timeAfter(stored);
    VectorClock next = versioning.advance(seen, time, nowMillis);
    Elements elements = make.apply(dotOf(next, time));
    if (elements.isEmpty()) {
      return null;
    }
    if (elements instanceof MapElements collection) {
      collection.requireFitsFrame(); // it is in memory as a whole
    }
    return replacing(stored, current, type, next, time, expireAtMillis, elements);
  }

  private static Entry replacing(
      @Nullable Entry stored,
      @Nullable Entry current,
      DataType type,
      VectorClock next,
      long time,
      long expireAtMillis,
      Elements elements) {
    boolean expirySet =
        expireAtMillis != Entry.NO_EXPIRY || (stored != null && stored.expiryHybridTime() != 0);
    long created = current == null ? HybridClock.millisOf(time) : current.createdMillis();
    return new Entry(type, next, expireAtMillis, expirySet ? time : 0, created, elements);
  }

  /** The elements keep their times, so the time of the expiry distinguishes the new version. */
  private Entry moved(@Nullable Entry stored, @Nullable Entry current, Change.Adopt adopt) {
    Entry source = adopt.source();
    VectorClock seen = stored == null ? source.clock() : stored.clock().merge(source.clock());
    versioning.clock().observe(source.latestHybridTime());
    long time = timeAfter(stored);
    long created = current == null ? HybridClock.millisOf(time) : current.createdMillis();
    return new Entry(
        source.type(),
        versioning.advance(seen, time, nowMillis),
        adopt.expireAtMillis(),
        time,
        created,
        source.elements());
  }

  private @Nullable Entry edited(
      @Nullable Entry stored, @Nullable Entry current, Change.Edit edit) {
    if (current == null
        || current.type() != edit.type()
        || !(current.shownElements() instanceof MapElements elements)) {
      return newContents(
          stored,
          current,
          superseding(stored),
          Entry.NO_EXPIRY,
          edit.type(),
          dot -> MapElements.of(edit.edits(), dot));
    }
    long time = timeAfter(current);
    VectorClock next = versioning.advance(superseding(current), time, nowMillis);
    Elements left = elements.edit(edit.edits(), dotOf(next, time));
    if (left instanceof MapElements larger && larger.weightBytes() > elements.weightBytes()) {
      requireFitsFrame(larger);
    }
    return left.isEmpty() ? null : withContents(current, next, left);
  }

  private static Entry withContents(Entry current, VectorClock next, Elements contents) {
    return new Entry(
        current.type(),
        next,
        current.expireAtMillis(),
        current.expiryHybridTime(),
        current.createdMillis(),
        contents);
  }

  /** Only trees are sent in ranges. */
  private void requireFitsFrame(MapElements collection) {
    if (versioning.deletions() == Deletions.KEEP_TOMBSTONE
        && !(collection instanceof TreeElements)) {
      collection.requireFitsFrame();
    }
  }

  private VectorClock superseding(@Nullable Entry stored) {
    return authority.superseding(Entry.clockOf(stored));
  }

  private Dot dotOf(VectorClock clock, long hybridTime) {
    return new Dot(versioning.actor(), clock.counterOf(versioning.actor()), hybridTime);
  }

  private Entry withExpiry(@Nullable Entry current, Change.Expire expire) {
    if (current == null) {
      throw new IllegalStateException("an absent key cannot get an expiry");
    }
    long time = timeAfter(current);
    return new Entry(
        current.type(),
        versioning.advance(current.clock(), time, nowMillis),
        expire.expireAtMillis(),
        time,
        current.createdMillis(),
        current.elements());
  }

  private long timeAfter(@Nullable Entry seen) {
    long after = seen == null ? 0 : seen.latestHybridTime();
    // a lease must hold at the present time
    long time =
        authority == Authority.WITHOUT_LEASE
            ? versioning.clock().nextAfter(after, nowMillis)
            : versioning.clock().nextAfter(after);
    if (!authority.allows(time)) {
      throw new LeaseEndedException();
    }
    return time;
  }
}
