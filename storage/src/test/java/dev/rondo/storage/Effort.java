package dev.rondo.storage;

/** How long the tests of all modules search: briefly in an ordinary build, fully with -Pslow. */
public final class Effort {

  public static final boolean IS_FULL = Boolean.getBoolean("rondo.slow");

  private Effort() {}

  /** A number of rounds, steps or keys. */
  public static int of(int ordinary, int full) {
    return IS_FULL ? full : ordinary;
  }
}
