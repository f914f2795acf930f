package dev.rondo.cluster.data.vectorclock;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;

/** Makes a {@link Change.Concurrent} effect spare what its transaction has not seen. Pure. */
public final class ConcurrentEffect {
  private ConcurrentEffect() {}

  /**
   * The result of the effect.
   *
   * @param written what it would make of the stored entry if it had seen all of that
   * @param seen the version on which it was decided
   * @param actor of the write
   */
  public static Entry merged(Entry stored, Entry written, VectorClock seen, long actor) {
    RowVersion version = written.version();
    RowVersion alone =
        RowVersion.of(seen.advance(actor, version.clock().counterOf(actor)))
            .with(version.generations());
    EntryDelta delta = EntryDelta.between(stored, written);
    Entry merged =
        delta == null
            ? stored.merge(written.with(alone))
            : new EntryDelta(
                    delta.type(),
                    RowVersion.of(seen),
                    alone,
                    delta.expireAtMillis(),
                    delta.expiryHybridTime(),
                    delta.changed())
                .mergeInto(stored);
    return merged.with(version.with(merged.version().generations()));
  }
}
