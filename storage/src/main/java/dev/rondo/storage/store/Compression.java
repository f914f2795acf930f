package dev.rondo.storage.store;

import java.time.Duration;

/** Controls the dictionary compression of a store. No method waits. */
public interface Compression {
  /**
   * The statistics of compression.
   *
   * @param ratio the plain size of the values in the body log over their stored size
   * @param savedBytes the difference of these sizes, rounded
   * @param dictionaries how many are on the disk
   * @param currentDictionary the id of the one that new values use; 0 for none
   * @param isRewriting whether stored values are being compressed anew
   */
  record Stats(
      double ratio, long savedBytes, int dictionaries, int currentDictionary, boolean isRewriting) {
    /**
     * The ratio for all data of the store, given its plain size. It is at most that of the body
     * log, whose saved bytes include flushed values.
     */
    public double overallRatio(long dataBytes) {
      return Math.max(1, Math.min(ratio, (double) dataBytes / Math.max(1, dataBytes - savedBytes)));
    }
  }

  /**
   * Compresses new values, as soon as the store has the {@linkplain Store#upgradeFormat format} and
   * a dictionary for that.
   *
   * @param dictionaryLifetime for how long new values may use one dictionary
   */
  void enable(Duration dictionaryLifetime);

  /** Stores new values plain, as a store does when it opens. Compressed ones stay readable. */
  void disable();

  /** Begins to store all values anew, so that all present dictionaries are deleted. */
  void rewrite();

  Stats stats();
}
