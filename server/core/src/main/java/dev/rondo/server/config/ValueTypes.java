package dev.rondo.server.config;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The plain types of settings. The composed ones have a file each. */
final class ValueTypes {
  private ValueTypes() {}

  /** A one-word type, defined by its parser and formatters. */
  private record Scalar<T>(
      Parser<T> parser,
      Function<T, String> formatter,
      Function<T, String> documenter,
      String allowed)
      implements ValueType<T> {
    Scalar(Parser<T> parser, Function<T, String> formatter, String allowed) {
      this(parser, formatter, formatter, allowed);
    }

    @Override
    public T parse(List<String> words, T current) throws InvalidSettingException {
      if (words.size() != 1) {
        throw new InvalidSettingException("wrong number of arguments");
      }
      return parser.parse(words.getFirst());
    }

    @Override
    public String format(T value) {
      return formatter.apply(value);
    }

    @Override
    public String document(T value) {
      return documenter.apply(value);
    }
  }

  @FunctionalInterface
  private interface Parser<T> {
    T parse(String word) throws InvalidSettingException;
  }

  static ValueType<Boolean> yesNo() {
    return new Scalar<>(
        word -> {
          if (word.equalsIgnoreCase("yes")) {
            return true;
          }
          if (word.equalsIgnoreCase("no")) {
            return false;
          }
          throw new InvalidSettingException("argument must be 'yes' or 'no'");
        },
        value -> value ? "yes" : "no",
        "yes | no");
  }

  static ValueType<Integer> integer(int min, int max) {
    return new Scalar<>(word -> (int) parseLong(word, min, max), String::valueOf, min + ".." + max);
  }

  /** A number that is clamped to a range, as Redis does for a few settings. */
  static ValueType<Integer> clamped(int min, int max) {
    return new Scalar<>(
        word -> Math.clamp(parseLong(word, 0, Integer.MAX_VALUE), min, max),
        String::valueOf,
        min + ".." + max);
  }

  /** The permissions of a file as octal digits; 0 leaves them to the system. */
  static ValueType<Integer> permissions() {
    return new Scalar<>(
        word -> {
          if (!word.matches("0*[0-7]{1,3}")) {
            throw new InvalidSettingException("argument must be between 0 and 777 inclusive");
          }
          return Integer.parseInt(word, 8);
        },
        Integer::toOctalString,
        "octal digits, such as 770");
  }

  static ValueType<Long> number(long min, long max) {
    String allowed = max == Long.MAX_VALUE ? min + " or more" : min + ".." + max;
    return new Scalar<>(word -> parseLong(word, min, max), String::valueOf, allowed);
  }

  /** An amount of memory in bytes, as {@link MemorySize} reads it. */
  static ValueType<Long> memory(long minBytes, long maxBytes) {
    String range =
        (minBytes > 0 ? " from " + MemorySize.format(minBytes) : "")
            + (maxBytes < Long.MAX_VALUE ? " to " + MemorySize.format(maxBytes) : "");
    return new Scalar<>(
        word -> inRange(MemorySize.parse(word), minBytes, maxBytes),
        String::valueOf,
        MemorySize::format,
        "bytes, such as 1048576, 512mb or 1gb" + (range.isEmpty() ? "" : "," + range));
  }

  /**
   * An amount of memory in bytes of at least {@code minBytes}, or 0, which leaves the choice to the
   * server.
   */
  static ValueType<Long> memoryOrZero(long minBytes) {
    return new Scalar<>(
        word -> {
          long bytes = MemorySize.parse(word);
          return bytes == 0 ? bytes : inRange(bytes, minBytes, Long.MAX_VALUE);
        },
        String::valueOf,
        MemorySize::format,
        "0, or bytes from " + MemorySize.format(minBytes) + ", such as 4gb");
  }

  /** One of some enum constants, written in lower case and with dashes. */
  static <E extends Enum<E>> ValueType<E> choice(List<E> values) {
    Function<E, String> text = value -> value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return oneOf(text, values);
  }

  /** One of some texts. */
  static ValueType<String> choice(String... values) {
    return oneOf(Function.identity(), List.of(values));
  }

  private static <T> ValueType<T> oneOf(Function<T, String> text, List<T> choices) {
    return new Scalar<>(
        word ->
            choices.stream()
                .filter(value -> text.apply(value).equalsIgnoreCase(word))
                .findFirst()
                .orElseThrow(() ->
                    new InvalidSettingException(
                        "argument(s) must be one of the following: "
                            + choices.stream().map(text).collect(Collectors.joining(", ")))),
        text,
        choices.stream()
            .map(text)
            .map(t -> t.isEmpty() ? "\"\"" : t)
            .collect(Collectors.joining(" | ")));
  }

  static ValueType<String> text() {
    return new Scalar<>(word -> word, Function.identity(), "any text");
  }

  /** {@code host:port}, one word, or nothing. */
  static ValueType<String> addressOr(String keyword) {
    return new Scalar<>(
        word -> {
          if (word.isEmpty() || word.equalsIgnoreCase(keyword)) {
            return word.isEmpty() ? word : keyword;
          }
          try {
            return NodeAddress.parse(word).toString();
          } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(String.valueOf(e.getMessage()));
          }
        },
        Function.identity(),
        "\"\" | " + keyword + " | host:port");
  }

  /** Accepts only the default, because Redis's other values require unsupported features. */
  static ValueType<String> only(String value, String otherwise) {
    return new Scalar<>(
        word -> {
          if (!word.equalsIgnoreCase(value)) {
            throw new InvalidSettingException(otherwise);
          }
          return value;
        },
        Function.identity(),
        value.isEmpty() ? "\"\" only" : value + " only");
  }

  /** Accepts only an empty value, because any other requires an unsupported feature. */
  static ValueType<List<String>> none(String otherwise) {
    return new WordList(0, "\"\" only", otherwise);
  }

  /** A path, made absolute against the directory the process was started in. */
  static ValueType<Path> path() {
    return new Scalar<>(
        word -> {
          if (word.isEmpty()) {
            throw new InvalidSettingException("argument must be a path");
          }
          try {
            return Path.of(word).toAbsolutePath().normalize();
          } catch (InvalidPathException e) {
            throw new InvalidSettingException("argument must be a path: " + e.getReason());
          }
        },
        path -> path.toAbsolutePath().normalize().toString(),
        Path::toString,
        "a path");
  }

  /** A consistency level: a name of {@link Level.Named} or a plain number of replicas. */
  static ValueType<Level> level() {
    String names =
        Arrays.stream(Level.Named.values())
            .map(level -> level.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(" | "));
    return new Scalar<>(
        word -> {
          try {
            return Level.parse(word);
          } catch (IllegalArgumentException _) {
            throw new InvalidSettingException("argument must be a consistency level");
          }
        },
        level -> level.toString().toLowerCase(Locale.ROOT),
        names + " | 1.." + Level.Count.MAX);
  }

  /** A list of words with a maximum length; {@code ""} is the empty list. */
  static ValueType<List<String>> words(int maxWords, String allowed) {
    return new WordList(maxWords, allowed, "wrong number of arguments");
  }

  /**
   * @param otherwise why more words are refused
   */
  private record WordList(int maxWords, String allowed, String otherwise)
      implements ValueType<List<String>> {
    @Override
    public List<String> parse(List<String> words, List<String> current)
        throws InvalidSettingException {
      List<String> value = words.stream().filter(word -> !word.isEmpty()).toList();
      if (value.size() > maxWords) {
        throw new InvalidSettingException(otherwise);
      }
      return value;
    }

    @Override
    public String format(List<String> value) {
      return String.join(" ", value);
    }

    @Override
    public List<List<String>> fileLines(List<String> value) {
      return List.of(value.isEmpty() ? List.of("") : value);
    }

    @Override
    public boolean takesManyWords() {
      return true;
    }
  }

  private static long parseLong(String word, long min, long max) throws InvalidSettingException {
    try {
      if (word.startsWith("+")) {
        throw new NumberFormatException(word);
      }
      return inRange(Long.parseLong(word), min, max);
    } catch (NumberFormatException _) {
      throw new InvalidSettingException("argument couldn't be parsed into an integer");
    }
  }

  private static long inRange(long value, long min, long max) throws InvalidSettingException {
    if (value < min || value > max) {
      throw new InvalidSettingException(
          "argument must be between " + min + " and " + max + " inclusive");
    }
    return value;
  }

  /** The words of a text that CONFIG SET or the environment gave, split at blanks. */
  static List<String> splitAtBlanks(String text) {
    List<String> words = Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    return words.isEmpty() ? List.of("") : words;
  }

  /** A number of bytes, or a percentage, as the text that CONFIG GET shows. */
  static ValueType<String> memoryOrPercent() {
    return new Scalar<>(
        ValueTypes::memoryOrPercent,
        Function.identity(),
        "bytes, such as 1gb, or a percentage, such as 5%");
  }

  private static String memoryOrPercent(String word) throws InvalidSettingException {
    if (word.matches("[0-9]{1,18}%")) {
      long percent = Long.parseLong(word.substring(0, word.length() - 1));
      if (percent > 100) {
        throw new InvalidSettingException("percentage argument must be less or equal to 100");
      }
      return percent == 0 ? "0" : percent + "%";
    }
    try {
      return String.valueOf(inRange(MemorySize.parse(word), 0, Long.MAX_VALUE));
    } catch (InvalidSettingException _) {
      throw new InvalidSettingException("argument must be a memory or percent value");
    }
  }
}
