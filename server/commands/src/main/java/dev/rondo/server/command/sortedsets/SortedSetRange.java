package dev.rondo.server.command.sortedsets;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.redis.syntax.Ranges;
import java.util.Arrays;

/** A contiguous range of a sorted set, as a command specifies it. */
sealed interface SortedSetRange {
  /** Where a range lies in a sorted set. */
  RankSpan in(SortedSet set);

  /**
   * Members by their ranks, both ends included.
   *
   * @param start the first rank; a negative one counts from the end
   * @param end the last one
   * @param reverse whether ranks count from the highest score
   */
  record ByRank(long start, long end, boolean reverse) implements SortedSetRange {
    /**
     * Parses the bounds.
     *
     * @throws dev.rondo.server.redis.syntax.InvalidValueException when one is not an integer
     */
    static ByRank parse(byte[] start, byte[] end, boolean reverse) {
      return new ByRank(Numbers.parseLong(start), Numbers.parseLong(end), reverse);
    }

    @Override
    public RankSpan in(SortedSet set) {
      Ranges.Span span = Ranges.within(start, end, set.size());
      int from = (int) span.from();
      int to = (int) span.toExclusive();
      return reverse ? RankSpan.of(set.size() - to, set.size() - from) : RankSpan.of(from, to);
    }
  }

  /** Members by their scores. */
  record ByScore(double min, boolean withoutMin, double max, boolean withoutMax)
      implements SortedSetRange {
    /**
     * Parses the bounds: numbers, prefixed with {@code (} if exclusive.
     *
     * @throws CommandException when one is not a number
     */
    static ByScore parse(byte[] min, byte[] max) {
      return new ByScore(number(min), isOpen(min), number(max), isOpen(max));
    }

    private static boolean isOpen(byte[] end) {
      return end.length > 0 && end[0] == '(';
    }

    private static double number(byte[] end) {
      byte[] text = isOpen(end) ? Arrays.copyOfRange(end, 1, end.length) : end;
      return Numbers.parseDoubleLeniently(text)
          .orElseThrow(() -> CommandException.refusal("ERR min or max is not a float"));
    }

    @Override
    public RankSpan in(SortedSet set) {
      int from = withoutMin ? set.firstRankAbove(min) : set.firstRankFrom(min);
      int to = withoutMax ? set.firstRankFrom(max) : set.firstRankAbove(max);
      return RankSpan.of(from, to);
    }
  }

  /** Members by their bytes, in a sorted set whose scores are all the same. */
  record ByMember(End min, End max) implements SortedSetRange {
    /** A bound of a range: a member or an infinity. */
    sealed interface End {}

    /** Before or after all members. */
    enum Infinity implements End {
      LOWEST,
      HIGHEST
    }

    /** A bound at a member; exclusive if {@code without} is true. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Member(byte[] bytes, boolean without) implements End {}

    /**
     * Parses the bounds: {@code -}, {@code +}, or a member prefixed with {@code [} or {@code (}.
     *
     * @throws CommandException for anything else
     */
    static ByMember parse(byte[] min, byte[] max) {
      return new ByMember(end(min), end(max));
    }

    private static End end(byte[] text) {
      char first = text.length == 0 ? 0 : (char) text[0];
      return switch (first) {
        case '-' -> infinity(text, Infinity.LOWEST);
        case '+' -> infinity(text, Infinity.HIGHEST);
        case '[', '(' -> new Member(Arrays.copyOfRange(text, 1, text.length), first == '(');
        default -> throw notValid();
      };
    }

    private static End infinity(byte[] text, Infinity which) {
      // Redis reads this as a C string, which ends at a zero byte.
      if (text.length > 1 && text[1] != 0) {
        throw notValid();
      }
      return which;
    }

    private static CommandException notValid() {
      return CommandException.refusal("ERR min or max not valid string range item");
    }

    @Override
    public RankSpan in(SortedSet set) {
      int from = set.firstRank(rank -> isReached(min, set.member(rank)));
      int to = set.firstRank(rank -> isPassed(max, set.member(rank)));
      return RankSpan.of(from, to);
    }

    private static boolean isReached(End min, byte[] member) {
      if (min instanceof Member end) {
        int order = Arrays.compareUnsigned(member, end.bytes);
        return end.without ? order > 0 : order >= 0;
      }
      return min == Infinity.LOWEST;
    }

    private static boolean isPassed(End max, byte[] member) {
      if (max instanceof Member end) {
        int order = Arrays.compareUnsigned(member, end.bytes);
        return end.without ? order >= 0 : order > 0;
      }
      return max == Infinity.LOWEST;
    }
  }
}
