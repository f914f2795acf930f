package dev.rondo.server.command.strings;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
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
    return parse(call, 3);
  }

  /** Reads the options of MSETEX, which has neither GET nor comparisons. */
  static SetOptions ofSeveral(Invocation call, int from) {
    SetOptions options = parse(call, from);
    Arguments.require(!options.returnOld && !options.condition.compares());
    return options;
  }

  private static SetOptions parse(Invocation call, int from) {
    Condition condition = Condition.ALWAYS;
    boolean returnOld = false;
    boolean keepTtl = false;
    Expiry expiry = null;
    for (Arguments in = new Arguments(call.arguments(), from); in.hasNext(); ) {
      Condition named = takeCondition(in);
      if (named != null) {
        Arguments.require(named.mayFollow(condition));
        condition = named;
      } else if (in.take("GET")) {
        returnOld = true;
      } else if (expiry == null && in.take("KEEPTTL")) {
        keepTtl = true;
      } else {
        Arguments.require(!keepTtl);
        expiry = Expiry.parse(in, expiry);
      }
    }
    return new SetOptions(condition, returnOld, keepTtl, expiry);
  }

  private static @Nullable Condition takeCondition(Arguments in) {
    if (in.take("NX")) {
      return Condition.IF_ABSENT;
    }
    return in.take("XX") ? Condition.IF_PRESENT : Condition.comparison(in);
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
    return keepTtl ? Entry.expiryOf(current) : Entry.NO_EXPIRY;
  }
}
