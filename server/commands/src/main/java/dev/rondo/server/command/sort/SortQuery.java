package dev.rondo.server.command.sort;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of SORT.
 *
 * @param descending DESC
 * @param alphabetic ALPHA: by bytes instead of numbers
 * @param offset how many are skipped
 * @param count how many are taken, negative for all
 * @param by BY: the pattern to sort by; null to sort by the items
 * @param keepsOrder whether sorting is skipped because a BY pattern has no star; a later BY does
 *     not change that
 * @param get GET: the patterns to return; empty to return the items
 * @param target the position of the STORE key among the arguments, 0 for none
 */
record SortQuery(
    boolean descending,
    boolean alphabetic,
    long offset,
    long count,
    @Nullable SortPattern by,
    boolean keepsOrder,
    List<SortPattern> get,
    int target) {
  /**
   * Reads the arguments after the key.
   *
   * @param mayStore whether STORE is allowed
   */
  static SortQuery parse(byte[][] arguments, boolean mayStore) {
    boolean descending = false;
    boolean alphabetic = false;
    long offset = 0;
    long count = -1;
    SortPattern by = null;
    boolean keepsOrder = false;
    List<SortPattern> get = new ArrayList<>();
    int target = 0;
    for (Arguments in = new Arguments(arguments, 2); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "ASC" -> descending = false;
        case "DESC" -> descending = true;
        case "ALPHA" -> alphabetic = true;
        case "LIMIT" -> {
          Arguments.require(in.remaining() >= 2);
          offset = in.nextLong();
          count = in.nextLong();
        }
        case "STORE" -> {
          Arguments.require(mayStore && in.hasNext());
          target = in.skip(1);
        }
        case "BY" -> {
          by = new SortPattern(in.next());
          keepsOrder |= !by.hasStar();
        }
        case "GET" -> get.add(new SortPattern(in.next()));
        default -> throw CommandException.syntaxError();
      }
    }
    return new SortQuery(
        descending, alphabetic, offset, count, by, keepsOrder, List.copyOf(get), target);
  }

  boolean isStored() {
    return target > 0;
  }

  /** The patterns whose keys must be read. */
  List<SortPattern> patterns() {
    List<SortPattern> patterns = new ArrayList<>(get);
    if (by != null && !keepsOrder) {
      patterns.add(by);
    }
    return patterns;
  }
}
