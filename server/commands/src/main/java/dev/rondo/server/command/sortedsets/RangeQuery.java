package dev.rondo.server.command.sortedsets;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;

/**
 * The parsed arguments of a command of the ZRANGE family.
 *
 * @param range which members
 * @param reverse whether the highest score comes first
 * @param offset how many of them are skipped
 * @param count how many are shown at most, negative for all
 * @param withScores whether scores are shown, too
 */
record RangeQuery(
    SortedSetRange range, boolean reverse, long offset, long count, boolean withScores) {
  /** The type of a range's bounds. */
  enum Kind {
    RANK,
    SCORE,
    MEMBER
  }

  /**
   * A form of the command.
   *
   * @param kind the default kind of range
   * @param reverse the default direction
   * @param isFixed whether no option changes these two
   * @param isStored whether WITHSCORES is refused
   */
  record Form(Kind kind, boolean reverse, boolean isFixed, boolean isStored) {
    static final Form ZRANGE = new Form(Kind.RANK, false, false, false);
    static final Form ZRANGESTORE = new Form(Kind.RANK, false, false, true);

    /** A legacy command with a fixed range kind and direction. */
    static Form fixed(Kind kind, boolean reverse) {
      return new Form(kind, reverse, true, false);
    }
  }

  /**
   * Parses the bounds and options.
   *
   * @param from the position of the first bound
   */
  static RangeQuery parse(byte[][] arguments, int from, Form form) {
    Kind kind = form.kind;
    boolean reverse = form.reverse;
    boolean withScores = false;
    long offset = 0;
    long count = -1;
    for (Arguments in = new Arguments(arguments, from + 2); in.hasNext(); ) {
      if (in.take("LIMIT", 2)) {
        offset = in.nextLong();
        count = in.nextLong();
      } else if (!form.isStored && in.take("WITHSCORES")) {
        withScores = true;
      } else if (!form.isFixed && !reverse && in.take("REV")) {
        reverse = true;
      } else {
        Arguments.require(!form.isFixed && kind == Kind.RANK);
        kind = in.nextIs("BYSCORE", "BYLEX") ? Kind.SCORE : Kind.MEMBER;
      }
    }
    if (count != -1 && kind == Kind.RANK) {
      throw CommandException.refusal(
          "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    }
    if (withScores && kind == Kind.MEMBER) {
      throw CommandException.refusal(
          "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
    }
    SortedSetRange range = range(kind, reverse, arguments[from], arguments[from + 1]);
    // For rank ranges Redis accepts LIMIT with an unlimited count, and ignores the offset.
    return new RangeQuery(range, reverse, kind == Kind.RANK ? 0 : offset, count, withScores);
  }

  private static SortedSetRange range(Kind kind, boolean reverse, byte[] first, byte[] second) {
    byte[] min = reverse ? second : first;
    byte[] max = reverse ? first : second;
    return switch (kind) {
      case RANK -> SortedSetRange.ByRank.parse(first, second, reverse);
      case SCORE -> SortedSetRange.ByScore.parse(min, max);
      case MEMBER -> SortedSetRange.ByMember.parse(min, max);
    };
  }

  /** The ranks that this query selects in a sorted set. */
  RankSpan in(SortedSet set) {
    return range.in(set).limited(reverse, offset, count);
  }
}
