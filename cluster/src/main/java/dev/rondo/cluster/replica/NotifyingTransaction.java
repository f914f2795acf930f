package dev.rondo.cluster.replica;

import dev.rondo.cluster.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that notifies a listener of its changed keys before it completes. If a row cannot
 * be read and other replicas have it, the row is recovered first, and then everything is done
 * again.
 */
final class NotifyingTransaction<T extends @Nullable Object>
    implements StoreTransaction<T>, Completion<T> {
  private final RowRecovery lost;
  private final PutListener listener;
  private final StoreTransaction<T> work;
  private final Completion<T> done;
  private final long origin;
  private Map<Key, Optional<Entry>> put = Map.of();
  private Set<Key> changed = Set.of();
  private boolean swapped;
  private boolean flushed;
  private Set<Key> recovered = Set.of();
  private Runnable begin = () -> {};

  NotifyingTransaction(
      RowRecovery lost,
      PutListener listener,
      StoreTransaction<T> work,
      Completion<T> done,
      long origin) {
    this.lost = lost;
    this.origin = origin;
    this.listener = listener;
    this.work = work;
    this.done = done;
  }

  /**
   * Runs the transaction.
   *
   * @param how passes it to the store; may be called again
   */
  void begin(Runnable how) {
    begin = how;
    how.run();
  }

  @Override
  public T run(Rows rows) {
    put = Map.of();
    changed = Set.of();
    swapped = false;
    flushed = false;
    return work.run(listener.isListening() ? new NotingRows(rows) : rows);
  }

  @Override
  public void success(T value) {
    put.forEach(
        (key, entry) ->
            entry.ifPresentOrElse(held -> listener.put(key, held), () -> listener.removed(key)));
    changed.forEach(key -> listener.changed(key, origin));
    if (flushed) {
      listener.flushed();
    }
    if (swapped) {
      listener.swapped();
    }
    done.success(value);
  }

  @Override
  public void failure(Throwable cause) {
    Key key = lost.lostBy(cause);
    if (key == null || recovered.contains(key)) {
      done.failure(cause);
      return;
    }
    Set<Key> more = new HashSet<>(recovered);
    more.add(key);
    recovered = more;
    lost.recover(key, Completions.then(done, replaced -> begin.run()));
  }

  /** Rows that record the final content of each changed key. */
  private final class NotingRows implements Rows {
    private final Rows rows;
    private final Map<Key, Optional<Entry>> noted = new LinkedHashMap<>();
    private final Set<Key> touched = new LinkedHashSet<>();

    NotingRows(Rows rows) {
      this.rows = rows;
      put = noted;
      changed = touched;
    }

    @Override
    public @Nullable Entry read(Key key) {
      return rows.read(key);
    }

    @Override
    public StoreTransaction.Held hold(Key key) {
      return rows.hold(key);
    }

    @Override
    public <R extends @Nullable Object> R mutate(Key key, Mutation<R> mutation) {
      return rows.mutate(
          key,
          new Mutation<R>() {
            @Override
            public boolean needsElements() {
              return mutation.needsElements();
            }

            @Override
            public boolean needsVersion() {
              return mutation.needsVersion();
            }

            @Override
            public Outcome<R> apply(@Nullable Entry stored) {
              Outcome<R> outcome = mutation.apply(stored);
              note(key, outcome);
              return outcome;
            }
          });
    }

    private void note(Key key, Mutation.Outcome<?> outcome) {
      Entry entry = outcome.entry();
      if (outcome.action() != Mutation.Action.KEEP) {
        touched.add(key);
      }
      if (outcome.action() == Mutation.Action.PURGE) {
        noted.put(key, Optional.empty());
      } else if (entry != null) {
        noted.put(key, Optional.of(entry));
      }
    }

    @Override
    public void flush(int database, long upTo) {
      noted.keySet().removeIf(key -> key.database() == database);
      flushed = true;
      rows.flush(database, upTo);
    }

    @Override
    public void swap(int one, int other) {
      swapped = true;
      rows.swap(one, other);
    }

    @Override
    public long size(int database) {
      return rows.size(database);
    }

    @Override
    public ScanPage scan(int database, long cursor, int maxRows) {
      return rows.scan(database, cursor, maxRows);
    }
  }
}
