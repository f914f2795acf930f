package dev.rondo.server.command.sortedsets;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;

/**
 * The options of ZUNION, ZINTER, ZDIFF and their variants.
 *
 * @param weights what the scores of each key are multiplied by
 * @param aggregate combines two scores
 * @param withScores whether scores are shown
 * @param limit how many members are counted at most, 0 for all
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record CombineOptions(
    double[] weights, DoubleBinaryOperator aggregate, boolean withScores, long limit) {
  /** Which options a command has. */
  enum Kind {
    /** ZUNION, ZINTER. */
    SHOW,
    /** ZDIFF. */
    SHOW_DIFFERENCE,
    /** ZUNIONSTORE, ZINTERSTORE. */
    STORE,
    /** ZDIFFSTORE. */
    STORE_DIFFERENCE,
    /** ZINTERCARD. */
    COUNT;

    boolean hasScores() {
      return this == SHOW || this == STORE;
    }

    boolean isShown() {
      return this == SHOW || this == SHOW_DIFFERENCE;
    }
  }

  /** Reads the options after the keys. */
  static CombineOptions parse(byte[][] arguments, int firstKey, int keys, Kind kind) {
    double[] weights = new double[keys];
    Arrays.fill(weights, 1);
    DoubleBinaryOperator aggregate = CombineOptions::sum;
    boolean withScores = false;
    long limit = 0;
    for (Arguments in = new Arguments(arguments, firstKey + keys); in.hasNext(); ) {
      if (kind.hasScores() && in.take("WEIGHTS", keys)) {
        Arrays.setAll(
            weights, _ -> Numbers.parseDouble(in.next(), "ERR weight value is not a float"));
      } else if (kind.hasScores() && in.take("AGGREGATE")) {
        aggregate = aggregate(in.nextWord());
      } else if (kind.isShown() && in.take("WITHSCORES")) {
        withScores = true;
      } else {
        Arguments.require(kind == Kind.COUNT && in.take("LIMIT"));
        limit = Numbers.parseAtLeast(0, in.next(), "ERR LIMIT can't be negative");
      }
    }
    return new CombineOptions(weights, aggregate, withScores, limit);
  }

  private static DoubleBinaryOperator aggregate(String word) {
    return switch (word) {
      case "SUM" -> CombineOptions::sum;
      case "MIN" -> (one, other) -> other < one ? other : one;
      case "MAX" -> (one, other) -> other > one ? other : one;
      default -> throw CommandException.syntaxError();
    };
  }

  /** Infinities of both signs sum up to zero (Redis command page ZUNIONSTORE). */
  private static double sum(double one, double other) {
    return orZero(one + other);
  }

  /** A score of the i-th key with its weight. */
  double weighted(int i, double score) {
    return orZero(weights[i] * score);
  }

  private static double orZero(double number) {
    return Double.isNaN(number) ? 0 : number;
  }
}
