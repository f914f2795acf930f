package dev.rondo.server.command.keys;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.Entry;
import java.util.Set;

/**
 * The conditions of EXPIRE and its variants (Redis command page EXPIRE). A key without an expiry
 * counts as one that expires never.
 *
 * @param onlyWithout NX: the key must have no expiry
 * @param onlyWith XX: the key must have one
 * @param onlyLater GT: the new time must be later
 * @param onlyEarlier LT: the new time must be earlier
 */
record ExpireCondition(
    boolean onlyWithout, boolean onlyWith, boolean onlyLater, boolean onlyEarlier) {
  static final ExpireCondition ALWAYS = new ExpireCondition(false, false, false, false);

  /**
   * Reads options, in any order and case, from position {@code from} to the end.
   *
   * @throws CommandException for an unknown option first, then for options that exclude each other
   */
  static ExpireCondition parse(byte[][] arguments, int from) {
    Arguments in = new Arguments(arguments, from);
    if (!in.hasNext()) {
      return ALWAYS;
    }
    Set<String> flags = in.takeFlags("NX", "XX", "GT", "LT");
    if (in.hasNext()) {
      throw CommandException.refusal("ERR Unsupported option " + in.nextText());
    }
    if (flags.contains("NX") && flags.size() > 1) {
      throw CommandException.refusal(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (flags.contains("GT") && flags.contains("LT")) {
      throw CommandException.refusal("ERR GT and LT options at the same time are not compatible");
    }
    return new ExpireCondition(
        flags.contains("NX"), flags.contains("XX"), flags.contains("GT"), flags.contains("LT"));
  }

  /** Whether a key may get this expiry, in milliseconds since 1970. */
  boolean allows(Entry current, long expireAtMillis) {
    boolean has = current.hasExpiry();
    if ((onlyWithout && has) || (onlyWith && !has)) {
      return false;
    }
    if (onlyLater) {
      return has && expireAtMillis > current.expireAtMillis();
    }
    return !onlyEarlier || !has || expireAtMillis < current.expireAtMillis();
  }
}
