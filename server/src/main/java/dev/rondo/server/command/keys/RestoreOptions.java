package dev.rondo.server.command.keys;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.text.Numbers;
import java.util.Locale;

/**
 * The options of RESTORE.
 *
 * @param replace REPLACE: whether the key may replace an existing one
 * @param absoluteTime ABSTTL: whether the time to live is a moment rather than a duration
 * @param idleMillis IDLETIME in milliseconds; -1 without it
 * @param frequency FREQ; -1 without it
 */
record RestoreOptions(boolean replace, boolean absoluteTime, long idleMillis, int frequency) {
  private static final long MAX_FREQUENCY = 255;

  /** Reads options from position {@code from} to the end; IDLETIME and FREQ exclude each other. */
  static RestoreOptions parse(byte[][] arguments, int from) {
    boolean replace = false;
    boolean absoluteTime = false;
    long idleMillis = -1;
    int frequency = -1;
    for (int i = from; i < arguments.length; i++) {
      boolean hasValue = i + 1 < arguments.length;
      switch (Bytes.text(arguments[i]).toUpperCase(Locale.ROOT)) {
        case "REPLACE" -> replace = true;
        case "ABSTTL" -> absoluteTime = true;
        case "IDLETIME" -> {
          require(hasValue && frequency < 0);
          idleMillis = idleMillis(arguments[++i]);
        }
        case "FREQ" -> {
          require(hasValue && idleMillis < 0);
          frequency = frequency(arguments[++i]);
        }
        default -> throw CommandException.syntaxError();
      }
    }
    return new RestoreOptions(replace, absoluteTime, idleMillis, frequency);
  }

  private static void require(boolean allowed) {
    if (!allowed) {
      throw CommandException.syntaxError();
    }
  }

  private static long idleMillis(byte[] argument) {
    long seconds = Numbers.parseLong(argument);
    if (seconds < 0) {
      throw new CommandException("ERR Invalid IDLETIME value, must be >= 0");
    }
    return Math.min(seconds, Long.MAX_VALUE / 1000) * 1000;
  }

  private static int frequency(byte[] argument) {
    long frequency = Numbers.parseLong(argument);
    if (frequency < 0 || frequency > MAX_FREQUENCY) {
      throw new CommandException("ERR Invalid FREQ value, must be >= 0 and <= 255");
    }
    return (int) frequency;
  }
}
