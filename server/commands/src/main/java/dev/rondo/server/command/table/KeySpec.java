package dev.rondo.server.command.table;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The positions of some of a command's keys, and how they are accessed (Redis manual, "Key
 * specifications"). Positions count from 0, the command's name.
 *
 * @param flags what happens to the keys, in Redis's words and order: RO, RW, OW, RM, access,
 *     update, insert, delete, and about the specification: not_key, incomplete, variable_flags
 * @param begin where the search for keys begins
 * @param find which arguments from there on are keys
 * @param notes a sentence about the specification, or null
 */
public record KeySpec(List<String> flags, Begin begin, Find find, @Nullable String notes) {
  /** All flags, in the order Redis shows them. */
  public static final List<String> FLAGS =
      List.of(
          "RO",
          "RW",
          "OW",
          "RM",
          "access",
          "update",
          "insert",
          "delete",
          "not_key",
          "incomplete",
          "variable_flags");

  /** Where the search for keys begins. */
  public sealed interface Begin permits Index, Keyword, Unknown {
    /** The position where the search starts, or -1 if there is none. */
    int position(byte[][] arguments);
  }

  /** Which arguments are keys. */
  public sealed interface Find permits Range, KeyCount, Unknown {
    /** The positions of the keys. */
    List<Integer> positions(byte[][] arguments, int begin);
  }

  /** A fixed position. */
  public record Index(int position) implements Begin {
    @Override
    public int position(byte[][] arguments) {
      return position;
    }
  }

  /**
   * After a keyword, matched case-insensitively.
   *
   * @param startFrom where the word is looked for first; a negative one counts from the end, and
   *     the search goes backwards from there
   * @param lastCounts whether the last occurrence found counts, instead of the first
   */
  public record Keyword(String word, int startFrom, boolean lastCounts) implements Begin {
    public Keyword(String word, int startFrom) {
      this(word, startFrom, false);
    }

    @Override
    public int position(byte[][] arguments) {
      int step = startFrom > 0 ? 1 : -1;
      int at = startFrom > 0 ? startFrom : arguments.length + startFrom;
      int found = -1;
      for (; at > 0 && at < arguments.length && (lastCounts || found < 0); at += step) {
        if (Bytes.text(arguments[at]).equalsIgnoreCase(word)) {
          found = at + 1;
          at += step; // skip the key, even if it is spelled like the keyword
        }
      }
      return found;
    }
  }

  /**
   * A range of arguments, starting at the begin position.
   *
   * @param last the last key relative to the first; negative counts from the end, -1 being the last
   *     argument
   * @param step the distance between keys
   * @param limit if above 1 and {@code last} is negative, only the first 1/limit of the remaining
   *     arguments are keys
   */
  public record Range(int last, int step, int limit) implements Find {
    @Override
    public List<Integer> positions(byte[][] arguments, int begin) {
      int end;
      if (last >= 0) {
        end = begin + last;
      } else if (limit <= 1) {
        end = arguments.length + last;
      } else {
        end = begin + (arguments.length - begin) / limit + last;
      }
      return between(begin, Math.min(end, arguments.length - 1), step);
    }
  }

  /**
   * Keys whose number is given by an argument.
   *
   * @param countIndex the position of the count, relative to the beginning
   * @param first the position of the first key, relative to the beginning
   * @param step the distance between keys
   */
  public record KeyCount(int countIndex, int first, int step) implements Find {
    @Override
    public List<Integer> positions(byte[][] arguments, int begin) {
      int countAt = begin + countIndex;
      int count = countAt < arguments.length ? count(arguments[countAt]) : 0;
      int firstAt = begin + first;
      long end = firstAt + (count - 1L) * step;
      return end < arguments.length ? between(firstAt, (int) end, step) : List.of();
    }
  }

  /** Keys that only the command itself can find. */
  public record Unknown() implements Begin, Find {
    @Override
    public int position(byte[][] arguments) {
      return -1;
    }

    @Override
    public List<Integer> positions(byte[][] arguments, int begin) {
      return List.of();
    }
  }

  public KeySpec {
    for (String flag : flags) {
      if (!FLAGS.contains(flag)) {
        throw new IllegalArgumentException("not a Redis flag: " + flag);
      }
    }
    flags = FLAGS.stream().filter(flags::contains).toList();
  }

  /** Accepts the flags in any order. */
  public KeySpec(Set<String> flags, Begin begin, Find find, @Nullable String notes) {
    this(List.copyOf(flags), begin, find, notes);
  }

  /** Keys from a fixed position to another, which is relative to the first. */
  public KeySpec(Set<String> flags, int begin, int last, int step) {
    this(flags, new Index(begin), new Range(last, step, 0), null);
  }

  /** One key at position 1. */
  public static KeySpec one(String... flags) {
    return at(1, flags);
  }

  /** One key at a position. */
  public static KeySpec at(int position, String... flags) {
    return new KeySpec(Set.of(flags), position, 0, 1);
  }

  /** Keys from a position to the end, each {@code step} arguments. */
  public static KeySpec allFrom(int position, int step, String... flags) {
    return new KeySpec(Set.of(flags), position, -1, step);
  }

  /** A copy with the given notes. */
  public KeySpec withNotes(String text) {
    return new KeySpec(flags, begin, find, text);
  }

  /** Whether it has a flag. */
  public boolean is(String flag) {
    return flags.contains(flag);
  }

  /** Whether a call must give the number of these keys, and gives none that fits. */
  public boolean isMiscounted(byte[][] arguments) {
    return find instanceof KeyCount && positions(arguments).isEmpty();
  }

  /** The positions of this spec's keys in a call. */
  List<Integer> positions(byte[][] arguments) {
    int first = begin.position(arguments);
    return first < 0 ? List.of() : find.positions(arguments, first);
  }

  private static List<Integer> between(int first, int last, int step) {
    return new LazyList<>(last < first ? 0 : (last - first) / step + 1, i -> first + i * step);
  }

  /** Parses a key count; 0 if it is invalid. */
  private static int count(byte[] argument) {
    long count = Numbers.isLong(argument) ? Numbers.parseLong(argument) : 0;
    return count > 0 && count < Integer.MAX_VALUE ? (int) count : 0;
  }
}
