package dev.rondo.storage.background;

/**
 * How many CPUs background work may use beside clients. The rate falls quickly while clients are
 * delayed, and rises slowly while work waits for it. Not thread-safe.
 */
final class BudgetRate {
  /** The share of all CPUs with which a new job begins. */
  private static final double FIRST_SHARE = 0.05;

  /** The share of all CPUs that a window without a delay adds. */
  private static final double STEP_SHARE = 0.01;

  private static final double DECREASE = 0.7;

  /** Single delays also occur without background work, such as in a garbage collection. */
  private static final int TOLERATED_DELAYS = 1;

  /** Most probes of a window. */
  private static final int MANY_DELAYS = 7;

  private final int allCpus;
  private double cpus;

  BudgetRate(int allCpus) {
    this.allCpus = allCpus;
    reset();
  }

  double cpus() {
    return cpus;
  }

  void reset() {
    cpus = FIRST_SHARE * allCpus;
  }

  /**
   * A window has ended.
   *
   * @param delays how many of its probes were late
   * @param hasWaited whether a job has waited in it
   */
  void adapt(int delays, boolean hasWaited) {
    if (delays >= MANY_DELAYS) {
      cpus *= DECREASE * DECREASE;
    } else if (delays > TOLERATED_DELAYS) {
      cpus *= DECREASE;
    } else if (delays == 0 && hasWaited) {
      cpus = Math.min(allCpus, cpus + STEP_SHARE * allCpus);
    }
  }
}
