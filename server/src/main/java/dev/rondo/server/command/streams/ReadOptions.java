package dev.rondo.server.command.streams;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Counts;
import dev.rondo.server.command.KeyUse;
import dev.rondo.server.text.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of XREAD and XREADGROUP.
 *
 * @param count how many entries of a stream at most; 0 for all
 * @param timeoutMillis for how long the client waits, 0 forever; -1 when it does not
 * @param reader for which group and consumer; null for XREAD
 * @param acknowledged NOACK: whether returned entries do not become pending
 * @param claimIdleMillis CLAIM: the idle time from which pending entries are taken over; -1 without
 * @param firstKey the position of the first key
 * @param streams the number of keys; the same number of ids follows them
 */
record ReadOptions(
    long count,
    long timeoutMillis,
    @Nullable Reader reader,
    boolean acknowledged,
    long claimIdleMillis,
    int firstKey,
    int streams) {
  private static final long NO_WAIT = -1;
  private static final long NO_CLAIM = -1;
  private static final List<String> USE = List.of("RO", "access");

  /** A consumer of a group; the arrays are not to be changed. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Reader(byte[] group, byte[] consumer) {}

  /** Whether the client blocks if there are no entries. */
  boolean waits() {
    return timeoutMillis != NO_WAIT;
  }

  /** Whether pending entries of other consumers are taken over. */
  boolean claims() {
    return claimIdleMillis != NO_CLAIM;
  }

  /** The position of a stream's id. */
  int idAt(int stream) {
    return firstKey + streams + stream;
  }

  /**
   * Reads the arguments.
   *
   * @param ofGroup whether they are those of XREADGROUP
   * @throws CommandException if they are malformed
   */
  static ReadOptions parse(byte[][] arguments, boolean ofGroup) {
    long count = 0;
    long timeoutMillis = NO_WAIT;
    Reader reader = null;
    boolean acknowledged = false;
    long claimIdleMillis = NO_CLAIM;
    int firstKey = 0;
    for (int i = 1; i < arguments.length && firstKey == 0; i++) {
      int more = arguments.length - i - 1;
      String option = more < 1 && !is(arguments[i], "NOACK") ? "" : word(arguments[i]);
      switch (option) {
        case "BLOCK" -> timeoutMillis = timeout(arguments[++i]);
        case "COUNT" -> count = Math.max(0, Numbers.parseLong(arguments[++i]));
        case "STREAMS" -> firstKey = i + 1;
        case "CLAIM" -> {
          requireGroup(ofGroup, "CLAIM");
          claimIdleMillis = minIdleMillis(arguments[++i]);
        }
        case "NOACK" -> {
          requireGroup(ofGroup, "NOACK");
          acknowledged = true;
        }
        case "GROUP" -> {
          if (more < 2) {
            throw CommandException.syntaxError();
          }
          requireGroup(ofGroup, "GROUP");
          reader = new Reader(arguments[++i], arguments[++i]);
        }
        default -> throw CommandException.syntaxError();
      }
    }
    int streams = streams(arguments, firstKey);
    if (ofGroup && reader == null) {
      throw new CommandException("ERR Missing GROUP option for XREADGROUP");
    }
    return new ReadOptions(
        count, timeoutMillis, reader, acknowledged, claimIdleMillis, firstKey, streams);
  }

  /**
   * The keys of a call, found as {@link #parse} finds them: a group or consumer may be called
   * STREAMS.
   */
  static List<KeyUse> keyUses(byte[][] arguments) {
    int firstKey = arguments.length;
    for (int i = 1; i < arguments.length && firstKey == arguments.length; i++) {
      switch (word(arguments[i])) {
        case "BLOCK", "CLAIM", "COUNT" -> i++;
        case "GROUP" -> i += 2;
        case "STREAMS" -> firstKey = i + 1;
        default -> {}
      }
    }
    List<KeyUse> uses = new ArrayList<>();
    for (int i = 0; i < (arguments.length - firstKey) / 2; i++) {
      uses.add(new KeyUse(firstKey + i, USE));
    }
    return uses;
  }

  private static int streams(byte[][] arguments, int firstKey) {
    if (firstKey == 0) {
      throw CommandException.syntaxError();
    }
    int keysAndIds = arguments.length - firstKey;
    if (keysAndIds % 2 != 0) {
      throw new CommandException(
          "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be"
              + " specified.");
    }
    return keysAndIds / 2;
  }

  private static long timeout(byte[] text) {
    if (!Numbers.isLong(text)) {
      throw new CommandException("ERR timeout is not an integer or out of range");
    }
    long millis = Numbers.parseLong(text);
    if (millis < 0) {
      throw new CommandException("ERR timeout is negative");
    }
    return millis;
  }

  private static long minIdleMillis(byte[] text) {
    if (!Numbers.isLong(text)) {
      throw new CommandException("ERR min-idle-time is not an integer or out of range");
    }
    return Counts.atLeast(0, text, "min-idle-time must be a positive integer");
  }

  private static void requireGroup(boolean ofGroup, String option) {
    if (!ofGroup) {
      throw new CommandException(
          "ERR The "
              + option
              + " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }

  private static String word(byte[] argument) {
    return Bytes.text(argument).toUpperCase(Locale.ROOT);
  }

  private static boolean is(byte[] argument, String word) {
    return word(argument).equals(word);
  }
}
