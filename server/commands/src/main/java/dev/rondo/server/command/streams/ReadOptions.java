package dev.rondo.server.command.streams;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.table.KeyUse;
import dev.rondo.server.command.waiting.WaitTimeout;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.List;
import java.util.stream.IntStream;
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
    Arguments in = new Arguments(arguments, 1);
    while (!in.take("STREAMS", 1)) {
      if (in.take("BLOCK")) {
        timeoutMillis = WaitTimeout.wholeMillis(in.next());
      } else if (in.take("COUNT")) {
        count = Math.max(0, in.nextLong());
      } else if (in.take("CLAIM", 1)) {
        requireGroup(ofGroup, "CLAIM");
        claimIdleMillis = minIdleMillis(in.next());
      } else if (in.take("NOACK")) {
        requireGroup(ofGroup, "NOACK");
        acknowledged = true;
      } else {
        Arguments.require(in.take("GROUP", 2));
        requireGroup(ofGroup, "GROUP");
        reader = new Reader(in.next(), in.next());
      }
    }
    if (in.remaining() % 2 != 0) {
      throw CommandException.refusal(
          "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be"
              + " specified.");
    }
    if (ofGroup && reader == null) {
      throw CommandException.refusal("ERR Missing GROUP option for XREADGROUP");
    }
    return new ReadOptions(
        count,
        timeoutMillis,
        reader,
        acknowledged,
        claimIdleMillis,
        in.position(),
        in.remaining() / 2);
  }

  /**
   * The keys of a call, found as {@link #parse} finds them: a group or consumer may be called
   * STREAMS.
   */
  static List<KeyUse> keyUses(byte[][] arguments) {
    Arguments in = new Arguments(arguments, 1);
    while (in.hasNext() && !in.take("STREAMS")) {
      switch (in.nextWord()) {
        case "BLOCK", "CLAIM", "COUNT" -> in.skip(1);
        case "GROUP" -> in.skip(2);
        default -> {}
      }
    }
    return IntStream.range(0, in.remaining() / 2)
        .mapToObj(i -> new KeyUse(in.position() + i, USE))
        .toList();
  }

  private static long minIdleMillis(byte[] text) {
    long millis = Numbers.parseLong(text, "ERR min-idle-time is not an integer or out of range");
    return Numbers.atLeast(0, millis, "ERR min-idle-time must be a positive integer");
  }

  private static void requireGroup(boolean ofGroup, String option) {
    if (!ofGroup) {
      throw CommandException.refusal(
          "ERR The "
              + option
              + " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }
}
