package dev.rondo.cluster.model;

import static dev.rondo.cluster.model.EntryRow.LEASE;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.version.Format10Notes;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Other ways to merge rows with different ballots, made from the product's merge. */
final class Alternatives {
  /** The actor of the mark; see storage/FORMAT.md. */
  static final long VARIANT = LeaseActors.ofCluster(0) | 3;

  private Alternatives() {}

  /** The higher ballot replaces the whole row, also one with weak writes. */
  static Entry byBallotAlone(Entry one, Entry other) {
    long lead = one.version().clock().counterOf(LEASE) - other.version().clock().counterOf(LEASE);
    return lead == 0 ? one.merge(other) : lead > 0 ? one : other;
  }

  static Entry withoutVariants(Entry one, Entry other) {
    Entry merged = one.merge(other);
    VectorClock clock = merged.version().counters();
    int[] kept = IntStream.range(0, clock.size()).filter(i -> clock.actor(i) != VARIANT).toArray();
    return merged.with(
        Format10Notes.versionOf(
            VectorClock.of(
                Arrays.stream(kept).mapToLong(clock::actor).toArray(),
                Arrays.stream(kept).mapToLong(clock::counter).toArray())));
  }

  /** In place of the mark, the merging node adds an event. Each such merge is by another node. */
  static Entry withEventOfMergingNode(Entry one, Entry other) {
    RowVersion version = one.merge(other).version();
    long mark = version.isVariant() ? version.counters().counterOf(VARIANT) : 0;
    Entry merged = withoutVariants(one, other);
    return mark == 0 ? merged : merged.with(merged.version().increment(SplitMix.mix(mark)));
  }

  /** Strings merge by their dots alone, so both values may be removed. */
  static Entry withoutValueThatStays(Entry one, Entry other) {
    Entry merged = one.merge(other);
    return one.version().compare(other.version()) == VectorClock.Order.CONCURRENT
            && isRemovedBy(one, other)
            && isRemovedBy(other, one)
        ? merged.asTombstone()
        : merged;
  }

  private static boolean isRemovedBy(Entry string, Entry other) {
    SingleElement mine = (SingleElement) string.elements();
    SingleElement theirs = (SingleElement) other.elements();
    return IntStream.range(0, mine.siblings())
        .mapToObj(mine::dot)
        .allMatch(dot ->
            other.version().clock().includes(dot)
                && IntStream.range(0, theirs.siblings())
                    .mapToObj(theirs::dot)
                    .noneMatch(dot::equals));
  }
}
