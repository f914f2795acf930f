package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.server.command.table.Command;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The slots in which a write of this node's clients has ended with {@code TIMEOUT} in the last
 * minute. Their reads at QUORUM run at SERIAL, and those at LOCAL_QUORUM at LOCAL_SERIAL, so that
 * they are final: replicas that answer in place of the leaseholder do not know its unconfirmed
 * writes. Thread-safe.
 */
final class TimedOutSlots {
  private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier nanoClock;

  /** For each slot, the time in nanoseconds at which it is forgotten. */
  private final Map<Integer, Long> slots = new ConcurrentHashMap<>();

  private volatile long lastEndNanos;

  TimedOutSlots(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  void add(List<Key> keys) {
    long endNanos = nanoClock.getAsLong() + REMEMBERED_NANOS;
    lastEndNanos = endNanos;
    keys.forEach(key -> slots.put(key.slot(), endNanos));
  }

  /** The levels at which a command runs. */
  Consistency levelsOf(Command command, int database, Consistency chosen) {
    boolean isLocal = chosen.read() == Level.Named.LOCAL_QUORUM;
    if (slots.isEmpty() || !(isLocal || chosen.read() == Level.Named.QUORUM)) {
      return chosen;
    }
    long nowNanos = nanoClock.getAsLong();
    if (nowNanos - lastEndNanos >= 0) {
      slots.values().removeIf(endNanos -> nowNanos - endNanos >= 0);
    }
    return command.keys(database).stream().anyMatch(key -> has(key.slot(), nowNanos))
        ? chosen.withRead(isLocal ? Level.Named.LOCAL_SERIAL : Level.Named.SERIAL)
        : chosen;
  }

  boolean has(int slot) {
    return !slots.isEmpty() && has(slot, nanoClock.getAsLong());
  }

  private boolean has(int slot, long nowNanos) {
    Long endNanos = slots.get(slot);
    return endNanos != null && nowNanos - endNanos < 0;
  }
}
