package dev.rondo.cluster.model;

/** The source of a write. */
enum Writer {
  /** The leaseholder of a new term; so its row may miss every write that has failed. */
  LEASEHOLDER('L'),
  WEAK_A('A'),
  WEAK_B('B'),
  /** A weak writer that replaces the counters of all other nodes by a floor. */
  WEAK_PRUNING('P');

  /** The id of its node, and its name in a counterexample. */
  final char letter;

  Writer(char letter) {
    this.letter = letter;
  }

  boolean isLeased() {
    return this == LEASEHOLDER;
  }
}
