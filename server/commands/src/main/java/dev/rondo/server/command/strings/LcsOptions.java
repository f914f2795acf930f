package dev.rondo.server.command.strings;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;

/**
 * What may follow the keys of LCS: {@code [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN]}, in any
 * order.
 *
 * @param lengthOnly LEN: return only the length
 * @param withMatches IDX: return the positions of the matching runs
 * @param minMatchBytes MINMATCHLEN: leave out shorter runs
 * @param withMatchLengths WITHMATCHLEN: add each run's length
 */
record LcsOptions(
    boolean lengthOnly, boolean withMatches, long minMatchBytes, boolean withMatchLengths) {
  /**
   * Reads the options of a call from argument 3 on.
   *
   * @throws CommandException for anything unknown or incomplete, and for LEN together with IDX
   */
  static LcsOptions parse(Invocation call) {
    boolean lengthOnly = false;
    boolean withMatches = false;
    boolean withMatchLengths = false;
    long minMatchBytes = 0;
    for (Arguments in = new Arguments(call.arguments(), 3); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "LEN" -> lengthOnly = true;
        case "IDX" -> withMatches = true;
        case "WITHMATCHLEN" -> withMatchLengths = true;
        case "MINMATCHLEN" -> minMatchBytes = in.nextLong();
        default -> throw CommandException.syntaxError();
      }
    }
    if (lengthOnly && withMatches) {
      throw CommandException.refusal(
          "ERR If you want both the length and indexes, please just use IDX.");
    }
    return new LcsOptions(lengthOnly, withMatches, minMatchBytes, withMatchLengths);
  }
}
