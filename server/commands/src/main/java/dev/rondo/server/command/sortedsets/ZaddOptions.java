package dev.rondo.server.command.sortedsets;

import dev.rondo.server.command.CommandException;
import java.util.Set;

/**
 * The options of ZADD.
 *
 * @param onlyNew NX: members that exist stay as they are
 * @param onlyPresent XX: members that are missing are not added
 * @param onlyGreater GT: a score is replaced by greater ones only
 * @param onlyLess LT: a score is replaced by smaller ones only
 * @param countChanges CH: changed members are counted, not only added ones
 * @param increment INCR: the score is added to the present one
 */
public record ZaddOptions(
    boolean onlyNew,
    boolean onlyPresent,
    boolean onlyGreater,
    boolean onlyLess,
    boolean countChanges,
    boolean increment) {
  /** The options that ZINCRBY implies. */
  static final ZaddOptions ZINCRBY = new ZaddOptions(false, false, false, false, false, true);

  public ZaddOptions {
    if (onlyNew && onlyPresent) {
      throw CommandException.refusal("ERR XX and NX options at the same time are not compatible");
    }
    if ((onlyGreater && onlyNew) || (onlyLess && onlyNew) || (onlyGreater && onlyLess)) {
      throw CommandException.refusal(
          "ERR GT, LT, and/or NX options at the same time are not compatible");
    }
  }

  /** The options that these flags name. */
  public static ZaddOptions of(Set<String> flags) {
    return new ZaddOptions(
        flags.contains("NX"),
        flags.contains("XX"),
        flags.contains("GT"),
        flags.contains("LT"),
        flags.contains("CH"),
        flags.contains("INCR"));
  }
}
