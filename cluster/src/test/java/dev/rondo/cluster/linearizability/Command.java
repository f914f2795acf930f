package dev.rondo.cluster.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A command on one key that holds a string: what it replies and what it leaves, as in Redis.
 * Replies are written as redis-cli shows them, without quotes and types.
 */
public final class Command {
  /** The reply for an absent key. */
  public static final String NIL = "(nil)";

  /** The reply of INCR for a value that is not a number. */
  public static final String NO_INTEGER = "ERR value is not an integer or out of range";

  private static final String OK = "OK";
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

  /** A command as a function. */
  @FunctionalInterface
  interface Function {
    /**
     * Carries the command out.
     *
     * @param now when the command is carried out; an expiry counts from then
     * @param given the reply that the client got, for a command with many right replies
     */
    Result apply(KeyState before, Window now, @Nullable String given);
  }

  /** What a command replies, and what the key holds afterwards. */
  record Result(String reply, KeyState after) {}

  private final String text;
  private final boolean overwrites;
  private final Function function;
  private final @Nullable String compared;

  private Command(String text, boolean overwrites, Function function) {
    this(text, overwrites, null, function);
  }

  private Command(String text, boolean overwrites, @Nullable String compared, Function function) {
    this.compared = compared;
    this.text = text;
    this.overwrites = overwrites;
    this.function = function;
  }

  public static Command get() {
    return new Command("GET", false, (key, _, _) -> new Result(shown(key), key));
  }

  public static Command set(String value) {
    return new Command("SET " + value, true, (_, _, _) -> new Result(OK, KeyState.of(value)));
  }

  /** SET with an expiry. */
  public static Command set(String value, long expiryMillis) {
    return new Command(
        "SET %s PX %d".formatted(value, expiryMillis),
        true,
        (_, now, _) -> new Result(OK, KeyState.of(value, now.later(expiryMillis))));
  }

  /** SET with NX: only if there is no key. */
  public static Command ifAbsent(Command set) {
    return new Command(
        set.text + " NX",
        false,
        (key, now, _) -> key.value() == null ? set.apply(key, now) : new Result(NIL, key));
  }

  /** SET with IFEQ: only if the key holds this value. */
  public static Command setIfEqual(String value, Command set) {
    return conditional(set.text + " IFEQ " + value, value, true, set, NIL);
  }

  /** SET with IFNE: only if the key is absent or holds another value. */
  public static Command setIfNotEqual(String value, Command set) {
    return conditional(set.text + " IFNE " + value, value, false, set, NIL);
  }

  /** DELEX with IFEQ, or DELIFEQ. */
  public static Command delIfEqual(String value) {
    return conditional("DELEX IFEQ " + value, value, true, del(), "0");
  }

  /** DELEX with IFNE. */
  public static Command delIfNotEqual(String value) {
    return conditional("DELEX IFNE " + value, value, false, del(), "0");
  }

  private static Command conditional(
      String text, String value, boolean ifEqual, Command then, String otherwise) {
    return new Command(
        text,
        false,
        value,
        (key, now, _) ->
            value.equals(key.value()) == ifEqual
                ? then.apply(key, now)
                : new Result(otherwise, key));
  }

  public static Command incr() {
    return new Command(
        "INCR",
        false,
        (key, _, _) -> {
          String old = key.value() == null ? "0" : key.value();
          if (!INTEGER.matcher(old).matches()) {
            return new Result(NO_INTEGER, key);
          }
          String next = Long.toString(Long.parseLong(old) + 1);
          return new Result(next, new KeyState(next, key.expiries()));
        });
  }

  public static Command del() {
    return new Command("DEL", true, (key, _, _) -> new Result(oneIfPresent(key), KeyState.ABSENT));
  }

  /** PEXPIRE with a time above 0. */
  public static Command expire(long millis) {
    return new Command(
        "PEXPIRE " + millis,
        false,
        (key, now, _) ->
            new Result(
                oneIfPresent(key),
                key.value() == null ? key : KeyState.of(key.value(), now.later(millis))));
  }

  /** A script that runs a command if the key holds a value, and otherwise replies 0. */
  public static Command ifEqual(String value, Command then) {
    return conditional("if %s then %s".formatted(value, then.text), value, true, then, "0");
  }

  /** MULTI, some commands, EXEC. The reply is that of all, with commas. */
  public static Command transaction(Command... commands) {
    List<Command> all = List.of(commands);
    return new Command(
        all.stream().map(Command::toString).collect(Collectors.joining("; ", "MULTI ", " EXEC")),
        all.stream().anyMatch(Command::overwrites),
        (key, now, _) -> {
          List<String> replies = new ArrayList<>();
          KeyState state = key;
          for (Command command : all) {
            Result result = command.apply(state, now);
            replies.add(result.reply());
            state = result.after();
          }
          return new Result(String.join(", ", replies), state);
        });
  }

  /** Any other command. */
  static Command of(String text, Function function) {
    return new Command(text, false, function);
  }

  /** A command without a reply of its own that leaves this, but may forget when it expires. */
  static Command leaving(KeyState state) {
    if (state.value() == null) {
      return del();
    }
    return state.expiries().isEmpty() ? set(state.value()) : set(state.value(), 1);
  }

  private static String shown(KeyState key) {
    return key.value() == null ? NIL : key.value();
  }

  private static String oneIfPresent(KeyState key) {
    return key.value() == null ? "0" : "1";
  }

  Result apply(KeyState before, Window now) {
    return apply(before, now, null);
  }

  Result apply(KeyState before, Window now, @Nullable String given) {
    return function.apply(before, now, given);
  }

  /** Whether what the key holds afterwards does not depend on what it held before. */
  boolean overwrites() {
    return overwrites;
  }

  /** What an absent key holds after this; null for nothing. */
  @Nullable String valueIfAbsent() {
    return apply(KeyState.ABSENT, Window.ANY_TIME).after().value();
  }

  /** The value that this compares the key with; null for none. */
  @Nullable String compared() {
    return compared;
  }

  /** Whether this and another command do the same. */
  boolean isSameAs(Command other) {
    return text.equals(other.text);
  }

  @Override
  public String toString() {
    return text;
  }
}
