package dev.rondo.server.command.hashes;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of HGETEX and HSETEX after the key: options and {@code FIELDS count ...}, in any
 * order.
 */
final class FieldOptions {
  private static final Set<String> TIMES = Set.of("EX", "PX", "EXAT", "PXAT");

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
      throw CommandException.refusal("ERR missing FIELDS argument");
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
    for (Arguments in = new Arguments(call.arguments(), 2); in.hasNext(); ) {
      if (in.take("FIELDS")) {
        parseBlock(in);
      } else if (in.take(timelessOption())) {
        requireFirstExpiry();
        hasTimelessOption = true;
      } else {
        parseOption(in, nowMillis);
      }
    }
    var _ = block();
    return this;
  }

  private void parseOption(Arguments in, long nowMillis) {
    int at = in.position();
    String word = in.nextWord();
    if (TIMES.contains(word)) {
      requireFirstExpiry();
      if (!in.hasNext()) {
        throw CommandException.refusal("ERR missing expire time");
      }
      long baseMillis = word.endsWith("AT") ? 0 : nowMillis;
      int unitMillis = word.startsWith("P") ? 1 : 1000;
      expireAtMillis = OptionalLong.of(FieldExpiry.time(call, in, baseMillis, unitMillis));
    } else if (sets && (word.equals("FNX") || word.equals("FXX"))) {
      if (needsAbsent || needsPresent) {
        throw CommandException.refusal("ERR Only one of FXX or FNX arguments can be specified");
      }
      needsAbsent = word.equals("FNX");
      needsPresent = !needsAbsent;
    } else {
      throw CommandException.refusal(
          "ERR unknown argument: " + Bytes.textUntilZero(call.argument(at)));
    }
  }

  private void parseBlock(Arguments in) {
    if (block != null) {
      throw CommandException.refusal("ERR FIELDS keyword specified multiple times");
    }
    if (!in.hasNext()) {
      throw CommandException.wrongArity(call.spec().name());
    }
    int fields =
        Numbers.parseWithin(1, Integer.MAX_VALUE, in.next(), "ERR invalid number of fields");
    long words = fields * (sets ? 2L : 1L);
    if (words > in.remaining()) {
      throw CommandException.refusal("ERR wrong number of arguments");
    }
    block = in.next(words);
  }

  private String timelessOption() {
    return sets ? "KEEPTTL" : "PERSIST";
  }

  private void requireFirstExpiry() {
    if (hasTimelessOption || expireAtMillis.isPresent()) {
      throw CommandException.refusal(
          "ERR Only one of EX, PX, EXAT, PXAT or "
              + timelessOption()
              + " arguments can be specified");
    }
  }
}
