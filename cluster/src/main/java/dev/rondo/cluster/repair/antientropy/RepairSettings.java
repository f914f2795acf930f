package dev.rondo.cluster.repair.antientropy;

import java.util.function.LongSupplier;

/**
 * The settings of anti-entropy.
 *
 * @param bytesPerSecond how much repair may send and receive; read regularly; 0 for nothing
 * @param passMillis how long a normal pass over all slots takes
 * @param firstPassMillis how long after its start a node begins
 * @param recheckMillis keys that were written within this time are checked again after the same
 *     time before they count as different
 * @param settleAgeMillis only older events are settled: much longer than a request takes, and than
 *     clocks differ. Ranges with many tombstones are settled once in this time
 * @param timeoutMillis how long another node may take for a reply
 */
public record RepairSettings(
    LongSupplier bytesPerSecond,
    long passMillis,
    long firstPassMillis,
    long recheckMillis,
    long settleAgeMillis,
    long timeoutMillis) {
  /** The default: 16 MB a second, once an hour. */
  public static final RepairSettings DEFAULT =
      new RepairSettings(() -> 16L << 20, 3_600_000, 60_000, 1000, 60_000, 30_000);

  public RepairSettings {
    if (passMillis <= 0 || firstPassMillis < 0 || recheckMillis <= 0 || timeoutMillis <= 0) {
      throw new IllegalArgumentException("times must be positive");
    }
    if (settleAgeMillis < recheckMillis) {
      throw new IllegalArgumentException("writes that are still in progress cannot be settled");
    }
  }
}
