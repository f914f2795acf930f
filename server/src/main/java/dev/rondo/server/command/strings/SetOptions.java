package dev.rondo.server.command.strings;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * The options of SET: {@code [NX | XX] [GET] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]}, in any
 * order. An option may be repeated; its last value wins.
 *
 * @param condition the condition for writing
 * @param returnOld GET: return the old value
 * @param keepTtl KEEPTTL: the expiry stays as it is
 * @param expiry the new expiry, or null
 */
record SetOptions(
    Condition condition, boolean returnOld, boolean keepTtl, @Nullable Expiry expiry) {
  /** When a value is written. */
  enum Condition {
    ALWAYS,
    /** NX: only a new key. */
    IF_ABSENT,
    /** XX: only a key that exists. */
    IF_PRESENT;

    boolean holds(boolean present) {
      return this == ALWAYS || (this == IF_PRESENT) == present;
    }
  }

  /**
   * Reads the options of a call from argument 3 on.
   *
   * @throws CommandException "ERR syntax error" for anything unknown, incomplete or contradictory
   */
  static SetOptions parse(Invocation call) {
    Condition condition = Condition.ALWAYS;
    boolean returnOld = false;
    boolean keepTtl = false;
    Expiry expiry = null;
    for (int i = 3; i < call.argumentCount(); i++) {
      if (call.argumentIs(i, "NX") && condition != Condition.IF_PRESENT) {
        condition = Condition.IF_ABSENT;
      } else if (call.argumentIs(i, "XX") && condition != Condition.IF_ABSENT) {
        condition = Condition.IF_PRESENT;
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
