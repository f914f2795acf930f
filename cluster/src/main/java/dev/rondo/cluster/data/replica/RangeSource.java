package dev.rondo.cluster.data.replica;

import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.ElementRange;
import dev.rondo.storage.entry.Entry;
import java.util.List;

/** A copy of an entry that is read in ranges, from a snapshot. For one caller at a time. */
public interface RangeSource {
  /**
   * Takes a snapshot of the copy as it is now; fails if there is no entry.
   *
   * @param done receives the entry; only its version if it has to be {@linkplain #read read}
   */
  void open(Completion<Entry> done);

  /**
   * Answers range requests from the snapshot; see {@link
   * dev.rondo.storage.entry.RangeReader#answer}.
   */
  default void read(List<ElementRange> asked, Completion<List<ElementRange>> done) {
    done.failure(new IllegalStateException("the entry is loaded"));
  }

  /** Whether all its elements are new, so that an older copy is of no use for reading it. */
  default boolean isNew() {
    return false;
  }

  /** Whether each step takes a round trip to another data centre. */
  default boolean isFar() {
    return false;
  }

  /** Releases the snapshot, if there is one. The source may be opened again. */
  default void close() {}

  /** An entry in memory. */
  static RangeSource of(Entry entry) {
    return done -> done.success(entry);
  }
}
