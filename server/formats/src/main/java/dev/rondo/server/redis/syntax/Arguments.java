package dev.rondo.server.redis.syntax;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the arguments of a command. Words match in any case. A missing argument is a syntax
 * error, as an unknown option is. The {@code take} methods advance only if they match. The
 * arguments are not copied, and must not be changed.
 */
public final class Arguments {
  private final byte[][] all;
  private int at;

  /**
   * @param from the position of the first argument to read; 0 is the command's name
   */
  public Arguments(byte[][] all, int from) {
    this.all = all;
    this.at = from;
  }

  /** Refuses with a syntax error what is not allowed. */
  public static void require(boolean isAllowed) {
    if (!isAllowed) {
      throw new InvalidValueException(InvalidValueException.SYNTAX);
    }
  }

  /** Whether an argument is this word. */
  public static boolean is(byte[] argument, String word) {
    if (argument.length != word.length()) {
      return false;
    }
    for (int i = 0; i < argument.length; i++) {
      if (Character.toUpperCase(argument[i] & 0xFF) != Character.toUpperCase(word.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  public boolean hasNext() {
    return at < all.length;
  }

  public int remaining() {
    return all.length - at;
  }

  /** The position of the next argument. */
  public int position() {
    return at;
  }

  /** Passes over some arguments, or all that remain, and returns the position of the first. */
  public int skip(int count) {
    int first = at;
    at += Math.min(count, remaining());
    return first;
  }

  public byte[] next() {
    require(hasNext());
    return all[at++];
  }

  public List<byte[]> next(long count) {
    require(count <= remaining());
    int first = skip((int) count);
    return Arrays.asList(all).subList(first, at);
  }

  public List<byte[]> rest() {
    return next(remaining());
  }

  /** The next argument, with one character for each byte. */
  public String nextText() {
    return new String(next(), StandardCharsets.ISO_8859_1);
  }

  /** The next argument in upper case, for a switch. */
  public String nextWord() {
    return nextText().toUpperCase(Locale.ROOT);
  }

  public long nextLong() {
    return Numbers.parseLong(next());
  }

  /** Reads one of two words, and returns whether it is the first. */
  public boolean nextIs(String one, String other) {
    boolean isFirst = take(one);
    require(isFirst || take(other));
    return isFirst;
  }

  public boolean take(String word) {
    return take(word, 0);
  }

  /** Takes an option, but not its values, if at least this many values follow. */
  public boolean take(String word, int values) {
    boolean matches = remaining() > values && is(all[at], word);
    at += matches ? 1 : 0;
    return matches;
  }

  /** Takes the name of one of these constants. */
  public <E extends Enum<E>> @Nullable E take(E[] options) {
    for (E option : options) {
      if (take(option.name())) {
        return option;
      }
    }
    return null;
  }

  /** Takes these flags, in any order and number, and returns those that were found. */
  public Set<String> takeFlags(String... flags) {
    Set<String> found = new HashSet<>();
    for (int before = -1; before != at; ) {
      before = at;
      for (String flag : flags) {
        if (take(flag)) {
          found.add(flag);
        }
      }
    }
    return found;
  }

  /** Takes a flag that may end the arguments; anything else is a syntax error. */
  public boolean takeLast(String flag) {
    boolean found = take(flag);
    require(!hasNext());
    return found;
  }
}
