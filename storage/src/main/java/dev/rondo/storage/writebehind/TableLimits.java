package dev.rondo.storage.writebehind;

import dev.rondo.storage.memory.EndedGeneration;
import dev.rondo.storage.memory.Generation;
import dev.rondo.storage.memory.RowMemory;

/**
 * Decides when changed rows are written to the table, and when changes have to wait for that.
 *
 * <p>Changed rows are written to the table after 160 MB of log. A short row or a head counts half,
 * because replay copies it to the memory without decoding it or reading the table. Any other record
 * counts 256 bytes more, and a body an eighth of its length. While the table is written, the next
 * changes may take that limit less half of what is being written. Then writers wait. Within 15 s of
 * such waiting, this limit and that of memory grow by a quarter in small steps, so writes are slow
 * and do not time out.
 *
 * <p>This bounds the time of a start after a crash. A generation lasts for four million touches, so
 * RocksDB gets the head of a busy session seldom. The cost: the log takes up to 500 MB of the disk,
 * if that has the room. After a crash, the table's writer looks up each row that was in the log.
 *
 * @param maxBytes memory for changed rows; beyond it, changes wait
 */
public record TableLimits(long maxBytes) {
  /** The log of one generation. After a crash, reading it takes two seconds or so. */
  private static final long MAX_REPLAY_COST = 160L << 20;

  /** The bytes of the log that take about as long to read as a record takes to apply. */
  private static final long RECORD_COST = 256;

  private static final int COPIED_BYTES_PER_COST = 2;

  /** Bodies are only checked, and only those that were not forced. */
  private static final int BODY_BYTES_PER_COST = 8;

  private static final long MIN_BYTES = 1 << 20;

  /** The limits of a store that keeps {@code keptBytes} of memory for rows. */
  public static TableLimits of(long keptBytes) {
    return new TableLimits(Math.max(MIN_BYTES, keptBytes / 3));
  }

  /**
   * The work of reading a part of the log after a crash, in bytes.
   *
   * @param decodedBytes of the records that are decoded and applied, and of the frames around them
   * @param copiedBytes of the records that are only copied to their rows
   */
  public static long replayCost(
      long decodedBytes, int decodedRecords, long copiedBytes, long bodyBytes) {
    return decodedBytes
        + RECORD_COST * decodedRecords
        + copiedBytes / COPIED_BYTES_PER_COST
        + bodyBytes / BODY_BYTES_PER_COST;
  }

  /**
   * Whether a generation is to be ended. A growing collection ends it early, because its pages also
   * take room in the next one while they are written.
   */
  boolean isDue(Generation generation) {
    return generation.weightBytes() >= maxBytes / 2
        || generation.heaviestTreeBytes() >= maxBytes / 5
        || generation.replayCost() >= MAX_REPLAY_COST;
  }

  /**
   * Whether changes have to wait for the table, because a start would take too long otherwise.
   *
   * @param overdraft the share by which the limit may be exceeded
   */
  static boolean isLogFull(RowMemory rows, double overdraft) {
    return rows.generations().beingWritten() != null
        && logRoom(rows) + overdraft * MAX_REPLAY_COST <= 0;
  }

  /**
   * A start reads one and a half generations at most, and the overdraft. Other clients still have
   * room while the table gets a value that is longer than a generation.
   */
  private static long logRoom(RowMemory rows) {
    EndedGeneration ended = rows.generations().beingWritten();
    long endedCost = ended == null ? 0 : Math.min(ended.generation().replayCost(), MAX_REPLAY_COST);
    return MAX_REPLAY_COST - endedCost / 2 - rows.generations().current().replayCost();
  }

  /** Whether changes have to wait for memory; with an overdraft as above. */
  boolean isFull(RowMemory rows, double overdraft) {
    return rows.generations().changedBytes() >= (1 + overdraft) * maxBytes;
  }

  /** About how many bytes may be added before changes have to wait for memory or for the table. */
  public long roomBytes(RowMemory rows) {
    return Math.min(maxBytes - rows.generations().changedBytes(), logRoom(rows));
  }
}
