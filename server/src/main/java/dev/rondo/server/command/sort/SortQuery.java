package dev.rondo.server.command.sort;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.text.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
    for (int i = 2; i < arguments.length; i++) {
      int values = arguments.length - i - 1;
      switch (Bytes.text(arguments[i]).toUpperCase(Locale.ROOT)) {
        case "ASC" -> descending = false;
        case "DESC" -> descending = true;
        case "ALPHA" -> alphabetic = true;
        case "LIMIT" -> {
          require(values >= 2);
          offset = Numbers.parseLong(arguments[++i]);
          count = Numbers.parseLong(arguments[++i]);
        }
        case "STORE" -> {
          require(mayStore && values >= 1);
          target = ++i;
        }
        case "BY" -> {
          require(values >= 1);
          by = new SortPattern(arguments[++i]);
          keepsOrder |= !by.hasStar();
        }
        case "GET" -> {
          require(values >= 1);
          get.add(new SortPattern(arguments[++i]));
        }
        default -> throw CommandException.syntaxError();
      }
    }
    return new SortQuery(
        descending, alphabetic, offset, count, by, keepsOrder, List.copyOf(get), target);
  }

  private static void require(boolean isRight) {
    if (!isRight) {
      throw CommandException.syntaxError();
    }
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
