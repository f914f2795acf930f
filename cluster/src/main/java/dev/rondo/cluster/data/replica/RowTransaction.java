package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores several {@link RowWrite}s together, and notifies listeners once all have succeeded.
 *
 * <p>If a row is unreadable and other replicas have it, the row is recovered and the whole
 * transaction is retried.
 */
final class RowTransaction<T extends @Nullable Object>
    implements StoreTransaction<T>, Completion<T> {
  private final Replica replica;
  private final @Nullable Iterable<Key> keys;
  private final Function<Attempt, T> work;
  private final long origin;
  private final Completion<T> done;
  private final Set<Key> recovered = new HashSet<>();
  private @Nullable Attempt last;
  private boolean isRestartable;

  /** Answers the readers of the records that were withdrawn. */
  private List<Runnable> answers = List.of();

  /** The transaction's element in the {@link EventQueue}; null if it has no events. */
  private @Nullable Runnable publication;

  /**
   * @param keys the keys to lock; null for all
   * @param origin the client, as in {@link PutListener#changed}
   */
  RowTransaction(
      Replica replica,
      @Nullable Iterable<Key> keys,
      Function<Attempt, T> work,
      long origin,
      Completion<T> done) {
    this.replica = replica;
    this.keys = keys;
    this.work = work;
    this.origin = origin;
    this.done = done;
  }

  RowTransaction<T> restartable(boolean restartable) {
    isRestartable = restartable;
    return this;
  }

  @Override
  public boolean isRestartable() {
    return isRestartable;
  }

  void start() {
    if (keys == null) {
      replica.store().transactExclusively(this, this);
    } else {
      replica.store().transact(keys, this, this);
    }
  }

  @Override
  public T run(Rows rows) {
    last = new Attempt(replica, rows);
    return work.apply(last);
  }

  @Override
  public void applied() {

    RecordedEvents events = Objects.requireNonNull(last).events;
    if (events != null && !events.isEmpty()) {
      publication = () -> events.publish(replica.events());
      replica.eventQueue().add(publication);
    }
  }

  @Override
  public void discarded() {
    Doubt unstored = last == null ? null : last.doubt;
    if (unstored != null) {
      answers =
          Stream.concat(answers.stream(), replica.doubts().withdraw(unstored).stream()).toList();
    }
  }

  private void answerReaders() {
    answers.forEach(Runnable::run);
    answers = List.of();
  }

  @Override
  public void success(T result) {
    answerReaders();
    Objects.requireNonNull(last).report(replica.listener(), replica.events(), origin);
    if (publication != null) {
      replica.eventQueue().publish();
    }
    done.success(result);
  }

  @Override
  public void enters(Stage stage) {
    done.enters(stage);
  }

  @Override
  public void failure(Throwable cause) {
    answerReaders();
    if (publication != null) {
      replica.eventQueue().remove(publication);
    }
    Key key = replica.recovery().lostBy(cause);
    if (key != null && recovered.add(key)) {
      replica.recovery().recover(key, Completions.then(done, _ -> start()));
    } else {
      done.failure(cause);
    }
  }

  /** One run of the work: makes its changes, and records them for the listeners. */
  static final class Attempt {
    private final Replica replica;
    private final Rows rows;
    private final @Nullable RecordedEvents events;

    /** The last entry of each changed key; empty if it was purged or flushed. */
    private final Map<Key, Optional<Entry>> written = new LinkedHashMap<>();

    private boolean flushed;
    private boolean swapped;
    private int expiredFields;
    private @Nullable Doubt doubt;

    private Attempt(Replica replica, Rows rows) {
      this.replica = replica;
      this.rows = rows;
      this.events = replica.writes().recorder();
    }

    /** The rows, to be read only. */
    Rows rows() {
      return rows;
    }

    /** The changes are an atomic record. */
    void begun(Doubt record) {
      doubt = record;
    }

    /** Whether events are wanted. */
    boolean isObserved() {
      return events != null;
    }

    <R extends @Nullable Object> R write(Key key, RowWrite<R> write) {
      R result = rows.mutate(key, write);
      if (write.missedContents()) {
        result = rows.mutate(key, write);
      }
      if (key.isHidden()) {
        return result;
      }
      replica.stores(key, write);
      expiredFields += write.expiredFields();
      if (write.isVisible()) {
        written.put(key, Optional.ofNullable(write.written()));
      }
      if (events != null) {
        write.publish(key, events);
      }
      return result;
    }

    void happened(Key key, KeyEvent event) {
      if (events != null) {
        events.happened(key, event);
      }
    }

    void flush(int database, long upTo) {
      flush(database, upTo, upTo);
    }

    /** See {@link UndoWindow#flush}. */
    void flush(int database, long upTo, long time) {
      written.replaceAll((key, entry) -> key.database() == database ? Optional.empty() : entry);
      flushed = true;
      replica.ages().resetAll();
      replica.undoWindow().flush(rows, database, upTo, time);
    }

    void noteFlush(int database, long upTo) {
      flushed = true;
      replica.ages().resetAll();
      rows.noteFlush(database, upTo);
    }

    void noteOvertakenFlush(int database, long time) {
      flushed = true;
      replica.ages().resetAll();
      rows.noteOvertakenFlush(database, time);
    }

    void swap(int one, int other) {
      swapped = true;
      rows.swap(one, other);
    }

    private void report(PutListener listener, KeyEventListener eventListener, long origin) {
      if (listener.isListening()) {
        tell(listener, origin);
      }
      if (expiredFields > 0) {
        eventListener.fieldsExpired(expiredFields);
      }
    }

    private void tell(PutListener listener, long origin) {
      written.forEach((key, entry) -> listener.written(key, entry.orElse(null)));
      written.forEach((key, entry) -> listener.changed(key, origin, entry.orElse(null)));
      if (flushed) {
        listener.flushed();
      }
      if (swapped) {
        listener.swapped();
      }
    }
  }
}
