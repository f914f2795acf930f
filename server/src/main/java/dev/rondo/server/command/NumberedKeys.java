package dev.rondo.server.command;

import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys preceded by their count: {@code numkeys key [key ...]}.
 *
 * @param keys in the given order
 * @param next the position of the first argument after them
 */
public record NumberedKeys(List<Key> keys, int next) {
  public NumberedKeys {
    keys = List.copyOf(keys);
  }

  /**
   * Parses numkeys and the keys as LMPOP and ZMPOP do.
   *
   * @param at the position of numkeys
   * @throws CommandException if it is not a positive number, or there are too few arguments
   */
  public static NumberedKeys ofPop(Invocation call, int at) {
    return of(call, at, Counts.atLeast(1, call.argument(at), "numkeys should be greater than 0"));
  }

  /**
   * Reads {@code count} keys after position {@code at}.
   *
   * @throws CommandException a syntax error if there are too few arguments
   */
  public static NumberedKeys of(Invocation call, int at, long count) {
    if (count > call.argumentCount() - at - 1) {
      throw CommandException.syntaxError();
    }
    int next = at + 1 + (int) count;
    List<Key> keys = new ArrayList<>((int) count);
    for (int i = at + 1; i < next; i++) {
      keys.add(call.key(i));
    }
    return new NumberedKeys(keys, next);
  }
}
