package dev.rondo.server.command;

/**
 * The options of LMPOP, ZMPOP and their blocking forms.
 *
 * @param first true for LEFT or MIN, false for RIGHT or MAX
 * @param count the maximum number of elements, at least 1
 */
public record PopOptions(boolean first, long count) {
  /**
   * Reads {@code end [COUNT count]}.
   *
   * @param at the position of the {@code end} argument
   * @param firstEnd LEFT or MIN
   * @param lastEnd RIGHT or MAX
   */
  public static PopOptions parse(Invocation call, int at, String firstEnd, String lastEnd) {
    if (at >= call.argumentCount()) {
      throw CommandException.syntaxError();
    }
    boolean first = call.argumentIs(at, firstEnd);
    if (!first && !call.argumentIs(at, lastEnd)) {
      throw CommandException.syntaxError();
    }
    if (call.argumentCount() == at + 1) {
      return new PopOptions(first, 1);
    }
    if (!call.argumentIs(at + 1, "COUNT") || call.argumentCount() == at + 2) {
      throw CommandException.syntaxError();
    }
    long count = Counts.atLeast(1, call.argument(at + 2), "count should be greater than 0");
    if (call.argumentCount() > at + 3) {
      throw CommandException.syntaxError();
    }
    return new PopOptions(first, count);
  }
}
