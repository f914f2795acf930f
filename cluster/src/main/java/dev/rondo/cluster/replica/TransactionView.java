package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a client's transaction sees of this node's rows: only live entries, and updates that get
 * their versions.
 */
final class TransactionView implements Transaction.View {
  private final StoreTransaction.Rows rows;
  private final long nowMillis;
  private final Replica replica;
  private final RowTransaction.Attempt attempt;
  private final @Nullable ChangedKeys changed;
  private final Authority authority;
  private Claims.@Nullable Claim claim;

  /** The rows that a repeated transaction has changed, as they were; null if it is the first. */
  private @Nullable Map<Key, Optional<Entry>> rowsBefore;

  /**
   * @param changed collects the changes for other replicas; null if there are none
   */
  TransactionView(
      Replica replica,
      RowTransaction.Attempt attempt,
      long nowMillis,
      Authority authority,
      @Nullable ChangedKeys changed) {
    this.replica = replica;
    this.attempt = attempt;
    this.rows = attempt.rows();
    this.nowMillis = nowMillis;
    this.changed = changed;
    this.authority = authority;
  }

  /** Does the work, and abandons it at its end if it has changed a key that is claimed. */
  <R extends @Nullable Object> R run(Transaction<R> work) {
    OtherAttempt other = work.otherAttempt();
    return other != null && other.mayHaveRun(nowMillis, authority)
        ? repeat(work, other)
        : runOnce(work);
  }

  /** Does the work again, and abandons it at its end if that could undo what others wrote. */
  private <R extends @Nullable Object> R repeat(Transaction<R> work, OtherAttempt otherAttempt) {
    Map<Key, Optional<Entry>> before = new HashMap<>();
    rowsBefore = before;
    R result = runOnce(work);
    before.forEach(
        (key, stored) -> {
          Entry old = stored.orElse(null);
          otherAttempt.check(old, Replica.live(old, nowMillis), read(key), nowMillis);
        });
    return result;
  }

  private <R extends @Nullable Object> R runOnce(Transaction<R> work) {
    R result = work.run(this);
    if (claim != null) {
      throw new Claims.ClaimedException(claim);
    }
    return result;
  }

  @Override
  public long nowMillis() {
    return nowMillis;
  }

  @Override
  public @Nullable Entry read(Key key) {
    return Replica.live(rows.read(key), nowMillis);
  }

  @Override
  public StoreTransaction.Held hold(Key key) {
    StoreTransaction.Held held = rows.hold(key);
    Entry entry = held.entry();
    if (entry == null || entry.isLive(nowMillis)) {
      return held;
    }
    held.close();
    return StoreTransaction.Held.of(null);
  }

  @Override
  public <R extends @Nullable Object> R update(Key key, Update<R> update) {
    if (rowsBefore != null) {
      rowsBefore.computeIfAbsent(key, same -> Optional.ofNullable(rows.read(same)));
    }
    if (changed != null) {
      changed.guard().beforeChange(key);
    }
    VersionedUpdate<R> write =
        replica.versioned(key, update, nowMillis, attempt.isObserved(), authority, null);
    R result = attempt.write(key, write);
    if (claim == null && write.hasEffect()) {
      claim = replica.claims().on(key);
    }
    if (changed != null) {
      changed.add(key, write);
    }
    return result;
  }

  @Override
  public boolean canMove(Entry entry) {
    return replica.isSingle() && rows.canMove(entry);
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    attempt.happened(key, event);
  }

  @Override
  public void flush(int database, long upTo) {
    long time = upTo;
    if (changed != null) {
      changed.guard().beforeFlush();
      time = upTo == 0 ? replica.nextHybridTime() : upTo;
      changed.flushed(database, time);
    }
    replica.observe(time);
    attempt.flush(database, time);
  }

  @Override
  public void swap(int one, int other) {
    attempt.swap(one, other);
  }

  @Override
  public long size(int database) {
    return rows.size(database);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return replica.sizeWithExpiry(database);
  }

  @Override
  public ScanPage scan(int database, long cursor, int maxKeys) {
    return Replica.liveRows(rows.scan(database, cursor, maxKeys), nowMillis);
  }
}
