package dev.rondo.cluster.data.vectorclock;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.CausalHistory;
import dev.rondo.storage.version.GenerationNotes;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link GenerationNotes} of a write: {@code cluster/REGIONS.md}. Only a cluster with
 * several regions begins to keep them. Thread-safe.
 */
public final class GenerationRules {
  private volatile BooleanSupplier hasRegions = () -> false;

  private volatile BooleanSupplier hasDefaults = () -> true;
  private volatile LongSupplier exchangeMillis = () -> Long.MAX_VALUE;
  private volatile Rule hasFinalDeletion = _ -> null;
  private volatile Rule hasCounterRule = _ -> null;

  /** An operator's choice between two ways in which regions merge keys. */
  public interface Rule {
    /** Whether a key has the first way; null if no rule matches it. */
    @Nullable Boolean of(Key key);
  }

  /** What a write does to its key. */
  public enum Kind {
    /** The write puts elements of a collection. */
    ADDITION,
    /** The write replaces the whole value. */
    REPLACEMENT,
    /** The write replaces the whole value only because the key exists, as SET XX does. */
    CONDITIONAL_REPLACEMENT,
    /** The write removes elements, or changes the TTL. */
    NO_ADDITION,
    DELETION,
    EVICTION,
    WRITE_BACK
  }

  /**
   * A write, as far as the notes depend on it.
   *
   * @param putsValues whether it writes a string or a hash, and increments nothing
   * @param keepsExpiry whether its command neither sets nor clears the TTL
   * @param term of its lease, if earlier terms may have left failed writes; otherwise 0
   * @param seen the changes on which it was decided; null for all of the stored row
   * @param nowMillis the cluster's time, because times of creation are compared with expiries
   */
  public record Write(
      Key key,
      Kind kind,
      boolean putsValues,
      boolean keepsExpiry,
      long actor,
      long term,
      @Nullable VectorClock seen,
      long nowMillis) {}

  /** Sets the test for whether the cluster has several regions, so that writes get notes. */
  public void applyWhile(BooleanSupplier regions) {
    hasRegions = regions;
  }

  /** Sets the test for whether all nodes know {@code Feature.MERGE_DEFAULTS}. */
  public void useDefaultsWhile(BooleanSupplier isUpgraded) {
    hasDefaults = isUpgraded;
  }

  public boolean isUpgraded() {
    return hasDefaults.getAsBoolean();
  }

  /**
   * Sets the source of the time within which a write reaches all regions, and their writes return.
   */
  public void exchangeTakes(LongSupplier millis) {
    exchangeMillis = millis;
  }

  /**
   * The hybrid time up to which every write that is yet to arrive has seen this region's writes; 0
   * if that is unknown.
   */
  public long seenEverywhere(long hybridTime) {
    long millis = exchangeMillis.getAsLong();
    return millis < HybridInstant.of(hybridTime).millisWithLead()
        ? HybridClock.plusMillis(hybridTime, -millis)
        : 0;
  }

  /** Sets the keys whose deletion beats all concurrent updates. */
  public void finalDeletionOf(Rule keys) {
    hasFinalDeletion = keys;
  }

  /** Sets the keys whose increments add up between regions. */
  public void sumCountersOf(Rule keys) {
    hasCounterRule = keys;
  }

  /** Whether the increments of a key merge as such. */
  public boolean sumsCounters(Key key) {
    return hasRegions.getAsBoolean()
        && Objects.requireNonNullElseGet(hasCounterRule.of(key), hasDefaults::getAsBoolean);
  }

  /**
   * Whether any row of a key may have counters. Under a rule the previous release has written them
   * without {@link CausalHistory#hasCounters}.
   */
  public boolean hasCounterRule(Key key) {
    return hasRegions.getAsBoolean() && Boolean.TRUE.equals(hasCounterRule.of(key));
  }

  /** Whether writes to a row get the notes. */
  public boolean applyTo(@Nullable Entry stored) {
    return hasRegions.getAsBoolean() || Entry.versionOf(stored).isRegional();
  }

  /** Whether a write that was decided on an existing key yields to the deletion that it finds. */
  public boolean loses(Key key, @Nullable Entry stored, Kind kind, boolean putsValues) {
    if (stored == null || !stored.isTombstone() || stored.hasLapsed()) {
      return false;
    }
    CausalHistory history = stored.version().history();
    boolean isDeleted =
        history.hasDeleted(history.firm())
            || (stored.version().generations().deleted() != 0 && history.emptied().size() == 0);
    return isDeleted && !isFirm(key, kind, putsValues);
  }

  /** Whether a write to an existing key survives a concurrent deletion. */
  private boolean isFirm(Key key, Kind kind, boolean putsValues) {
    return (kind == Kind.ADDITION || kind == Kind.REPLACEMENT)
        && (key.isHidden()
            || !Objects.requireNonNullElse(
                hasFinalDeletion.of(key), putsValues && hasDefaults.getAsBoolean()));
  }

  /** A new version with its notes, and with the time of creation of its generation. */
  public Entry noted(@Nullable Entry stored, Entry written, Write write) {

    boolean isLive = stored != null && stored.isLive(write.nowMillis());
    boolean creates = !isLive && !written.isTombstone() && write.kind() != Kind.WRITE_BACK;
    boolean isFirm = creates || (isLive && isFirm(write.key(), write.kind(), write.putsValues()));
    GenerationNotes notes =
        written.version().generations().with(historyAfter(stored, written, write, isFirm));
    long created = written.createdMillis();
    if (creates) {
      created = notes.next(write.nowMillis());
    } else if (stored != null && write.kind() == Kind.EVICTION) {
      created = stored.createdMillis();
    } else if (stored != null && !isLive && write.kind() != Kind.DELETION) {
      created = stored.createdMillis(); // the key stays lapsed
    }
    // with a history, no ended generation can leave its TTL, so a creation need not outbid that
    boolean hasNoTtl = creates && write.keepsExpiry() && !written.hasExpiry();
    return new Entry(
        written.type(),
        written.version().with(notes),
        written.expireAtMillis(),
        hasNoTtl ? 0 : written.expiryHybridTime(),
        created,
        written.elements());
  }

  private static CausalHistory historyAfter(
      @Nullable Entry stored, Entry written, Write write, boolean isFirm) {
    RowVersion before = Entry.versionOf(stored);
    long actor = write.actor();
    long counter = written.version().clock().counterOf(actor);
    CausalHistory history = before.history();
    long lastBallot = before.clock().counterOf(actor);
    if (LeaseActors.isLease(actor) && before.generations().history() == null) {
      // nothing shows which earlier ballots the row has seen
      history = history.withGaps(List.of(new CausalHistory.Gap(actor, counter, 0)));
    } else if (lastBallot < write.term()) {
      history = history.withGaps(List.of(new CausalHistory.Gap(actor, write.term(), lastBallot)));
    }
    if (write.kind() == Kind.WRITE_BACK) {
      return history;
    }
    boolean isLive = stored != null && stored.isLive(write.nowMillis());
    // the firm writes may include a failed one that a write-back has outbid
    VectorClock seen =
        Objects.requireNonNullElse(write.seen(), before.changes())
            .merge(history.firm().beyond(before.changes()));
    VectorClock seenAndOwn = seen.merge(VectorClock.EMPTY.advance(actor, counter));
    if (write.kind() == Kind.DELETION) {
      return history.changed(true).withDeleted(history.deleted().merge(seenAndOwn));
    } else if (write.kind() == Kind.EVICTION || (written.isTombstone() && !isLive)) {
      return history.changed(false);
    } else if (written.isTombstone()) {
      return history.changed(true).withEmptied(history.emptied().merge(seenAndOwn));
    }
    history =
        history.changed(
            !isLive
                || write.kind() == Kind.REPLACEMENT
                || write.kind() == Kind.CONDITIONAL_REPLACEMENT);
    if (stored != null && !isLive) {
      history =
          stored.createdMillis() == 0
              ? history.withEmptied(history.emptied().merge(seen))
              : history.withLapsed(history.lapsed().merge(seen), false);
    }
    if (isFirm) {
      // the writes of pruned nodes count as firm
      VectorClock firm = history.firm().withFloor(written.version().clock().floor());
      return history.withFirm(firm.merge(VectorClock.EMPTY.advance(actor, counter)));
    }
    return write.kind() == Kind.NO_ADDITION ? history : history.withYielding(actor, counter);
  }
}
