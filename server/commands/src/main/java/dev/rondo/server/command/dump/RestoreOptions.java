package dev.rondo.server.command.dump;

import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;

/**
 * The options of RESTORE.
 *
 * @param replace REPLACE: whether the key may replace an existing one
 * @param absoluteTime ABSTTL: whether the time to live is a moment rather than a duration
 * @param idleMillis IDLETIME in milliseconds; -1 without it
 * @param frequency FREQ; -1 without it
 */
record RestoreOptions(boolean replace, boolean absoluteTime, long idleMillis, int frequency) {
  private static final int MAX_FREQUENCY = 255;

  /** Reads options from position {@code from} to the end; IDLETIME and FREQ exclude each other. */
  static RestoreOptions parse(byte[][] arguments, int from) {
    boolean replace = false;
    boolean absoluteTime = false;
    long idleMillis = -1;
    int frequency = -1;
    for (Arguments in = new Arguments(arguments, from); in.hasNext(); ) {
      if (in.take("REPLACE")) {
        replace = true;
      } else if (in.take("ABSTTL")) {
        absoluteTime = true;
      } else if (frequency < 0 && in.take("IDLETIME")) {
        long seconds =
            Numbers.atLeast(0, in.nextLong(), "ERR Invalid IDLETIME value, must be >= 0");
        idleMillis = Math.min(seconds, Long.MAX_VALUE / 1000) * 1000;
      } else {
        Arguments.require(idleMillis < 0 && in.take("FREQ"));
        frequency =
            Numbers.within(
                0, MAX_FREQUENCY, in.nextLong(), "ERR Invalid FREQ value, must be >= 0 and <= 255");
      }
    }
    return new RestoreOptions(replace, absoluteTime, idleMillis, frequency);
  }
}
