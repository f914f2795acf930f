package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the changes that this node has and another copy lacks. Thread-safe. */
final class MissedChanges {
  private final Replica local;

  MissedChanges(Replica local) {
    this.local = local;
  }

  /**
   * Finds the changes that a copy lacks.
   *
   * @param seen the version of that copy; empty if it has no entry
   * @param done receives the latest changes as one delta if they are known and few, otherwise the
   *     whole entry, encoded; empty when nothing is missing
   */
  void since(Key key, RowVersion seen, Completion<Optional<byte[]>> done) {
    withVersion(
        key,
        done,
        present -> {
          EntryDelta missed = local.recent().since(key, seen, present);
          if (seen.covers(present)) {
            done.success(Optional.empty());
          } else if (missed != null) {
            done.success(Optional.of(EntryDeltaCodec.encode(missed)));
          } else {
            local.encoding().encoded(key, done);
          }
        });
  }

  /**
   * Finds the changes that a copy lacks if it is far behind, on a thread of the store.
   *
   * @param done receives encoded deltas, the oldest first; none if the changes are not known
   */
  void partsSince(Key key, RowVersion seen, Completion<List<byte[]>> done) {
    withVersion(
        key,
        done,
        present ->
            local.store().execute(() -> local.recent().partsSince(key, seen, present), done));
  }

  /** Passes this node's version of a key to {@code next}, or fails {@code done}. */
  private void withVersion(Key key, Completion<?> done, Consumer<RowVersion> next) {
    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(done, mine -> next.accept(Entry.versionOf(mine))));
  }
}
