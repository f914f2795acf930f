package dev.rondo.server.command.lists;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.WorkMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The options of LPOS.
 *
 * @param rank the first match to return, from 1; negative counts from the end
 * @param count the number of matches to return, 0 for all; -1 without COUNT (a single value)
 * @param maxCompared the maximum number of items to compare, 0 for all
 */
record PositionQuery(long rank, long count, long maxCompared) {
  static PositionQuery parse(byte[][] arguments, int from) {
    long rank = 1;
    long count = -1;
    long maxCompared = 0;
    for (Arguments in = new Arguments(arguments, from); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "RANK" -> rank = rank(in.next());
        case "COUNT" -> count = Numbers.parseAtLeast(0, in.next(), "ERR COUNT can't be negative");
        case "MAXLEN" ->
            maxCompared = Numbers.parseAtLeast(0, in.next(), "ERR MAXLEN can't be negative");
        default -> throw CommandException.syntaxError();
      }
    }
    return new PositionQuery(rank, count, maxCompared);
  }

  private static long rank(byte[] text) {
    long rank = Numbers.parseNegatable(text);
    if (rank == 0) {
      throw CommandException.refusal(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or"
              + " use negative to start from the end of the list");
    }
    return rank;
  }

  /** Whether the reply is an array. */
  boolean wantsAll() {
    return count >= 0;
  }

  /** The indexes of the matches that the options select. */
  List<Integer> in(ListItems list, byte[] value) {
    List<Integer> found = new ArrayList<>();
    long most = count == 0 ? Long.MAX_VALUE : Math.abs(count);
    long compared = maxCompared == 0 ? list.size() : Math.min(maxCompared, list.size());
    long matches = 0;
    for (int i = 0; i < compared && found.size() < most; i++) {
      int item = rank < 0 ? list.size() - 1 - i : i;
      if (Arrays.equals(list.get(item), value) && ++matches >= Math.abs(rank)) {
        WorkMemory.current().addElements(1, 0);
        found.add(item);
      }
    }
    return found;
  }
}
