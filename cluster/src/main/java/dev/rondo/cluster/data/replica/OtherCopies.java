package dev.rondo.cluster.data.replica;

import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The other replicas' copies of this node's keys. Thread-safe. */
public interface OtherCopies {
  /** There are no other replicas. */
  OtherCopies NONE =
      new OtherCopies() {
        @Override
        public boolean exist(Key key) {
          return false;
        }

        @Override
        public void read(Key key, Completion<Found> done) {
          done.failure(new IllegalStateException("no other replica has " + key));
        }
      };

  /**
   * The merged copies of a key.
   *
   * @param merged all small copies merged; null when there is none
   * @param large the large copies, which are read in ranges
   * @param everywhere whether every replica that can read its row has one
   */
  record Found(@Nullable Entry merged, List<RangeSource> large, boolean everywhere) {}

  /** Whether other nodes should have copies of a key. */
  boolean exist(Key key);

  /**
   * Reads all other copies. Fails unless every other replica answers and at least one of them can
   * read its row: then every acknowledged write is on one of them.
   */
  void read(Key key, Completion<Found> done);
}
