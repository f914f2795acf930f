package dev.rondo.cluster.vectorclock;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.GenerationNotes;
import dev.rondo.storage.version.RowVersion;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link GenerationNotes} of a write. Only a cluster with several regions begins to
 * keep them. Thread-safe.
 */
public final class GenerationRules {
  private volatile BooleanSupplier hasRegions = () -> false;
  private volatile Predicate<Key> hasFinalDeletion = key -> false;

  /** What a write does to the generation of its key. */
  public enum Write {
    /** It survives a concurrent deletion, unless the key's deletions are final. */
    UPDATE,
    /** It depends on the key's existence. */
    CONDITIONAL_UPDATE,
    DELETION,
    EVICTION
  }

  /** Sets the test for whether the cluster has several regions. */
  public void applyWhile(BooleanSupplier condition) {
    hasRegions = condition;
  }

  /** Sets the keys whose deletion beats all concurrent updates. */
  public void finalDeletionOf(Predicate<Key> keys) {
    hasFinalDeletion = keys;
  }

  /** Whether writes to a row get the notes. */
  public boolean applyTo(@Nullable Entry stored) {
    return hasRegions.getAsBoolean() || Entry.versionOf(stored).isRegional();
  }

  /** Whether a write to an existing key yields to a concurrent deletion. */
  public boolean yields(Key key, Write write) {
    return write != Write.UPDATE || (!key.isHidden() && hasFinalDeletion.test(key));
  }

  /**
   * A write-back with its notes, for those whose clock shows a change: a weak one, and that of a
   * missing row. It adds no contents that could survive a deletion.
   */
  public Entry notedWriteBack(@Nullable Entry stored, Entry written, long actor) {
    return applyTo(stored)
        ? written.with(
            written
                .version()
                .with(
                    written
                        .version()
                        .generations()
                        .withYieldingWrite(actor, Entry.versionOf(stored))))
        : written;
  }

  /**
   * A new version with its notes.
   *
   * @param nowMillis the cluster's time, because generations are compared with expiries
   */
  public Entry noted(
      Key key, @Nullable Entry stored, Write write, Entry written, long actor, long nowMillis) {
    RowVersion before = Entry.versionOf(stored);
    long generation = stored == null ? 0 : stored.createdMillis();
    long created = written.createdMillis();
    GenerationNotes notes = written.version().generations();
    if (write == Write.DELETION) {
      notes = notes.withDeleted(generation).withYieldingWrite(actor, before);
    } else if (stored != null && stored.isLive(nowMillis)) {
      notes =
          yields(key, write)
              ? notes.withYieldingWrite(actor, before)
              : notes.withFirmWrite(actor, written.version().clock().counterOf(actor));
      created = write == Write.EVICTION ? generation : created;
    } else {
      notes = generation == 0 ? notes : notes.withLapsed(generation);
      notes =
          written.isTombstone()
              ? notes.withYieldingWrite(actor, before)
              : notes.withFirmWrite(actor, written.version().clock().counterOf(actor));
      created = written.isTombstone() ? generation : notes.next(nowMillis);
    }
    return new Entry(
        written.type(),
        written.version().with(notes),
        written.expireAtMillis(),
        written.expiryHybridTime(),
        created,
        written.elements());
  }
}
