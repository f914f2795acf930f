package dev.rondo.server.command.strings;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The options of SET: {@code [NX | XX | IFEQ v | IFNE v | IFDEQ digest | IFDNE digest] [GET] [EX s
 * | PX ms | EXAT s | PXAT ms | KEEPTTL]}, in any order. An option may be repeated; its last value
 * wins.
 *
 * @param condition the condition for writing
 * @param returnOld GET: return the old value
 * @param keepTtl KEEPTTL: the expiry stays as it is
 * @param expiry the new expiry, or null
 */
record SetOptions(
    Condition condition, boolean returnOld, boolean keepTtl, @Nullable Expiry expiry) {
  /**
   * Reads the options of SET.
   *
   * @throws CommandException "ERR syntax error" for anything unknown, incomplete or contradictory
   */
  static SetOptions ofSet(Invocation call) {
    SetOptions options = parse(call, 3);
    if (options.condition.compares()) {
      call.usesNewOption();
    }
    return options;
  }

  /** Reads the options of MSETEX, which has neither GET nor comparisons. */
  static SetOptions ofSeveral(Invocation call, int from) {
    SetOptions options = parse(call, from);
    if (options.returnOld || options.condition.compares()) {
      throw CommandException.syntaxError();
    }
    return options;
  }

  private static SetOptions parse(Invocation call, int from) {
    Condition condition = Condition.ALWAYS;
    boolean returnOld = false;
    boolean keepTtl = false;
    Expiry expiry = null;
    for (int i = from; i < call.argumentCount(); i++) {
      Condition named = conditionAt(call, i);
      if (named != null && named.mayFollow(condition)) {
        condition = named;
        i += named.compares() ? 1 : 0;
      } else if (call.argumentIs(i, "GET")) {
        returnOld = true;
      } else if (call.argumentIs(i, "KEEPTTL") && expiry == null) {
        keepTtl = true;
      } else if (!keepTtl) {
        expiry = Expiry.parse(call, i++, expiry);
      } else {
        throw CommandException.syntaxError();
      }
    }
    return new SetOptions(condition, returnOld, keepTtl, expiry);
  }

  private static @Nullable Condition conditionAt(Invocation call, int at) {
    if (call.argumentIs(at, "NX")) {
      return Condition.IF_ABSENT;
    }
    return call.argumentIs(at, "XX") ? Condition.IF_PRESENT : Condition.comparison(call, at);
  }

  /**
   * The expiry of the value to be written, in milliseconds since 1970.
   *
   * @param command the name an error mentions
   * @throws CommandException if the expiry time is invalid
   */
  long expireAtMillis(@Nullable Entry current, long nowMillis, String command) {
    if (expiry != null) {
      return expiry.atMillis(nowMillis, command);
    }
    return keepTtl ? Strings.expiryOf(current) : Entry.NO_EXPIRY;
  }
}
