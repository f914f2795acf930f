package dev.rondo.cluster.repair.antientropy;

/**
 * What a comparison is for.
 *
 * @param promisedUpTo the event up to which it may settle slots; 0 for none
 * @param repairsAll whether it also repairs keys that differ only after that event
 */
record Goal(long promisedUpTo, boolean repairsAll) {
  /** Repairs everything, and settles nothing. */
  static final Goal REPAIR = new Goal(0, true);
}
