package dev.rondo.storage.engine;

/**
 * What the machine knows about a store's last run, apart from the disk. It shows whether writes
 * that were not forced have survived.
 */
public interface Machine {
  /** Differs after each start of the operating system; empty if it is unknown. */
  String bootId();

  /**
   * Whether only a witness proves that a directory which was not closed is the latest, and no copy.
   */
  default boolean needsWitness() {
    return false;
  }

  /** The last position given to {@link #witness} since the machine started; 0 if it is unknown. */
  default long witnessed() {
    return 0;
  }

  /** Notes where the log ends. Called for each commit, by one thread at a time. */
  default void witness(long logEnd) {}
}
