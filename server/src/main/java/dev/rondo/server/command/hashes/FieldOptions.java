package dev.rondo.server.command.hashes;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Counts;
import dev.rondo.server.command.Invocation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of HGETEX and HSETEX after the key: options and {@code FIELDS count ...}, in any
 * order.
 */
final class FieldOptions {
  private final Invocation call;
  private final boolean sets;
  private @Nullable List<byte[]> block;
  private OptionalLong expireAtMillis = OptionalLong.empty();

  /** PERSIST for HGETEX, KEEPTTL for HSETEX. */
  private boolean hasTimelessOption;

  private boolean needsAbsent;
  private boolean needsPresent;

  /** Reads {@code [expiry | PERSIST] FIELDS count field...}. */
  static FieldOptions ofGet(Invocation call, long nowMillis) {
    return new FieldOptions(call, false).parse(nowMillis);
  }

  /** Reads {@code [FNX | FXX] [expiry | KEEPTTL] FIELDS count field value...}. */
  static FieldOptions ofSet(Invocation call, long nowMillis) {
    return new FieldOptions(call, true).parse(nowMillis);
  }

  private FieldOptions(Invocation call, boolean sets) {
    this.call = call;
    this.sets = sets;
  }

  /** The fields; for HSETEX each is followed by its value. */
  List<byte[]> block() {
    if (block == null) {
      throw new CommandException("ERR missing FIELDS argument");
    }
    return block;
  }

  /** The expiry that was asked for; it may have passed. */
  OptionalLong expireAtMillis() {
    return expireAtMillis;
  }

  boolean persists() {
    return hasTimelessOption && !sets;
  }

  boolean keepsExpiry() {
    return hasTimelessOption && sets;
  }

  /** Whether FNX and FXX allow a field to be set. */
  boolean allows(boolean exists) {
    return exists ? !needsAbsent : !needsPresent;
  }

  private FieldOptions parse(long nowMillis) {
    for (int i = 2; i < call.argumentCount(); i++) {
      String word = call.text(i).toUpperCase(Locale.ROOT);
      switch (word) {
        case "FIELDS" -> i = parseBlock(i + 1);
        case "EX", "PX", "EXAT", "PXAT" -> {
          requireFirstExpiry();
          if (++i == call.argumentCount()) {
            throw new CommandException("ERR missing expire time");
          }
          long baseMillis = word.endsWith("AT") ? 0 : nowMillis;
          int unitMillis = word.startsWith("P") ? 1 : 1000;
          expireAtMillis = OptionalLong.of(FieldExpiry.time(call, i, baseMillis, unitMillis));
        }
        case "PERSIST", "KEEPTTL" -> {
          if (!word.equals(timelessOption())) {
            throw unknown(i);
          }
          requireFirstExpiry();
          hasTimelessOption = true;
        }
        case "FNX", "FXX" -> {
          if (!sets) {
            throw unknown(i);
          }
          if (needsAbsent || needsPresent) {
            throw new CommandException("ERR Only one of FXX or FNX arguments can be specified");
          }
          needsAbsent = word.equals("FNX");
          needsPresent = !needsAbsent;
        }
        default -> throw unknown(i);
      }
    }
    var unused = block();
    return this;
  }

  /** Returns the position of the block's last argument. */
  private int parseBlock(int countAt) {
    if (block != null) {
      throw new CommandException("ERR FIELDS keyword specified multiple times");
    }
    if (countAt == call.argumentCount()) {
      throw CommandException.wrongArity(call.spec().name());
    }
    long words =
        Counts.positiveInt(call.argument(countAt), "invalid number of fields") * (sets ? 2L : 1L);
    if (countAt + words >= call.argumentCount()) {
      throw new CommandException("ERR wrong number of arguments");
    }
    int last = countAt + (int) words;
    block = Arrays.asList(call.arguments()).subList(countAt + 1, last + 1);
    return last;
  }

  private String timelessOption() {
    return sets ? "KEEPTTL" : "PERSIST";
  }

  private CommandException unknown(int at) {
    return new CommandException("ERR unknown argument: " + Bytes.textUntilZero(call.argument(at)));
  }

  private void requireFirstExpiry() {
    if (hasTimelessOption || expireAtMillis.isPresent()) {
      throw new CommandException(
          "ERR Only one of EX, PX, EXAT, PXAT or "
              + timelessOption()
              + " arguments can be specified");
    }
  }
}
