package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.storage.entry.Entry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The time at which the work of an attempt runs. Usually that is the present, and the attempt fails
 * if one of its keys expires before the commit. With many keys that could happen to every attempt.
 * So the next attempt runs at a time in the near future, sets its write intents before that time,
 * and waits for it. It then takes effect exactly at its time.
 */
final class AttemptTime {
  /**
   * The most slack that is added to the lead. It bounds how long readers wait at the intents, if
   * the attempt is as fast as the last one.
   */
  private static final long MAX_SLACK_MILLIS = 1000;

  private final Timers timers;
  private final LongSupplier clock;
  private final long leadMillis;
  private final long millis;
  private volatile boolean hasWaited;

  /**
   * Chooses the time of an attempt.
   *
   * @param clock the time of the cluster, in milliseconds
   * @param leadMillis how far the attempt's time is ahead of the present
   */
  AttemptTime(Timers timers, LongSupplier clock, long leadMillis) {
    this.timers = timers;
    this.clock = clock;
    this.leadMillis = leadMillis;
    this.millis = clock.getAsLong() + leadMillis;
  }

  long millis() {
    return millis;
  }

  /** Runs a task when the time has come. */
  void whenDue(Runnable task) {
    whenDue(List.of(), _ -> task.run());
  }

  /**
   * Continues when the time has come.
   *
   * @param next receives the keys as they are to be validated. After a wait, they were read before
   *     the time and are validated after it, so that a later expiry does not matter
   */
  void whenDue(List<UsedKey> read, Consumer<List<UsedKey>> next) {
    long earlyMillis = Math.min(leadMillis, millis - clock.getAsLong());
    if (earlyMillis <= 0) {
      next.accept(read);
      return;
    }
    hasWaited = true;
    timers.later(
        earlyMillis, () -> next.accept(read.stream().map(UsedKey::withoutExpiry).toList()));
  }

  /**
   * Returns how far ahead the next attempt's time should be, after this attempt has failed with the
   * keys {@code used}.
   */
  long nextLeadMillis(List<UsedKey> used) {
    long nowMillis = clock.getAsLong();
    boolean wasOvertaken = used.stream().anyMatch(key -> key.validUntilMillis() < nowMillis);
    boolean mayRecur =
        used.stream()
            .anyMatch(key ->
                key.validUntilMillis() >= nowMillis && key.validUntilMillis() != Entry.NO_EXPIRY);
    if (hasWaited || !wasOvertaken || !mayRecur) {
      return leadMillis;
    }
    long tookMillis = nowMillis - (millis - leadMillis);
    return tookMillis + Math.min(tookMillis, MAX_SLACK_MILLIS);
  }
}
