package dev.rondo.server.simulation;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and changes a store for a test, at once and without its node noticing. */
record StoreProbe(DiskStore store, SimThreads threads) {
  /** A row with its contents, or the entry that stands for an unreadable one. */
  @Nullable Entry row(Key key) {
    return transact(
            rows -> {
              try {
                return Optional.ofNullable(rows.read(key)).map(Entry::inMemory);
              } catch (StoreException e) {
                if (e.kind() != StoreException.Kind.UNREADABLE) {
                  throw e;
                }
                return Optional.of(StoredRow.UNREADABLE.entry());
              }
            })
        .orElse(null);
  }

  /** All rows, without their contents; empty while the scan would wait for a commit. */
  Optional<NavigableMap<Key, Entry>> rows() {
    CompletableFuture<ScanChunk> chunk = new CompletableFuture<>();
    threads.atOnce(() ->
        store.scanSlots(0, Slots.COUNT - 1, ScanChunk.END, Integer.MAX_VALUE, completing(chunk)));
    if (!chunk.isDone()) {
      return Optional.empty();
    }
    NavigableMap<Key, Entry> rows = new TreeMap<>(RowKey.ORDER);
    chunk.join().rows().forEach(row -> rows.put(row.key(), row.entry()));
    return Optional.of(rows);
  }

  /** Replaces a row by any other, or removes it. */
  void alter(Key key, @Nullable Entry entry) {
    change(rows -> {
      rows.mutate(key, _ -> Mutation.Outcome.purge(true));
      if (entry != null) {
        rows.mutate(key, _ -> Mutation.Outcome.put(true, entry));
      }
    });
  }

  /** Deletes everything up to an event permanently. */
  void flush(long upTo) {
    change(rows -> rows.flush(0, upTo));
  }

  private void change(Consumer<StoreTransaction.Rows> work) {
    var _ =
        transact(rows -> {
          work.accept(rows);
          return true;
        });
    threads.catchUp(); // with the commit
  }

  /** The result is taken before the commit, which may end later. */
  private <T> T transact(StoreTransaction<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    threads.atOnce(() ->
        store.transactExclusively(
            rows -> result.complete(work.run(rows)),
            Completions.of(_ -> {}, result::obtrudeException)));
    if (!result.isDone()) {
      throw new IllegalStateException("the store has not answered at once");
    }
    return result.join();
  }

  private static <T> Completion<T> completing(CompletableFuture<T> result) {
    return Completions.of(result::complete, result::completeExceptionally);
  }
}
