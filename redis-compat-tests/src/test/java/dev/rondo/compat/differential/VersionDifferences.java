package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Normalization.names;
import static dev.rondo.compat.differential.Normalization.rule;
import static dev.rondo.compat.differential.Normalization.same;
import static dev.rondo.compat.differential.Normalization.withoutPairs;
import static dev.rondo.compat.differential.Normalization.words;

import dev.rondo.compat.differential.Normalization.Rule;
import dev.rondo.compat.support.Reply;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rules of {@link Normalization} that depend on the reference's version. Rondo has the commands
 * of Redis 8, and keeps the replies of Redis 7 where they were changed.
 * docs/reference/COMPATIBILITY.md lists the same differences.
 */
record VersionDifferences(double redisVersion) {
  private static final String ZERO_CHECKSUM = "\0".repeat(8);
  private static final String FRACTION = "-?\\d+\\.\\d+([eE]-\\d)?";
  private static final String LOWEST_INTEGER = Long.toString(Long.MIN_VALUE);

  /** The error lists the eviction policies, of which older releases of Redis have fewer. */
  private static final Rule POLICIES =
      reworded(
          words("CONFIG", "SET"),
          "ERR CONFIG SET failed (possibly related to argument 'maxmemory-policy')");

  private static final List<Rule> BEFORE_7_4 =
      List.of(
          POLICIES,
          rule(
              "The id + is new in Redis 7.4.",
              command -> command.name().startsWith("XREAD") && command.words().contains("+"),
              (redis, _) -> says(redis, "Invalid stream ID")),
          rule(
              "Redis 7.0 miscounts what a group has read after entries were trimmed or deleted.",
              names("XINFO"),
              same(reply -> Streams.withoutProgress(Streams.withoutTimes(reply)))));

  private static final List<Rule> SINCE_7_4 =
      List.of(
          rule(
              "Redis 8 checks the range before it looks at the key.",
              names("BITCOUNT", "BITPOS"),
              (redis, _) -> says(redis, "syntax error") || says(redis, "not an integer")),
          rule(
              "Redis 8 comes with modules.",
              names("HELLO"),
              same(reply -> withoutPairs(reply, Set.of("version", "id", "mode", "modules")))),
          rule(
              "Help texts are worded differently.",
              command -> command.word(1).equals("HELP"),
              (a, b) -> a.type() == '*' && b.type() == '*'),
          rule(
              "Redis 8 has more tips, flags and subcommands; name, arity and keys are compared.",
              words("COMMAND", "INFO"),
              same(reply -> reply.mapChildren(VersionDifferences::nameArityAndKeys))),
          rule(
              "Redis 8 writes a coordinate with as few digits as it needs.",
              VersionDifferences::returnsCoordinates,
              VersionDifferences::haveSameNumbers),
          rule(
              "A distance that STOREDIST made a score may differ in its last digits.",
              command -> command.name().startsWith("Z"),
              VersionDifferences::haveSameNumbers),
          rule(
              "Redis 8 refuses an empty or negative cursor, and takes one after a blank.",
              names("SCAN", "HSCAN", "SSCAN", "ZSCAN").and(VersionDifferences::hasOddCursor),
              (a, b) -> says(a, "invalid cursor") || says(b, "invalid cursor")),
          rule(
              "Redis 8.6 has more fields, about producers that repeat themselves.",
              words("XINFO", "STREAM"),
              same(reply -> Streams.withoutTimes(Streams.withoutProducers(reply)))),
          rule(
              "Redis 8 refuses the lowest integer as a rank.",
              names("LPOS").and(command -> command.words().contains(LOWEST_INTEGER)),
              (redis, _) -> says(redis, "out of range")),
          reworded(names("HELLO"), "NOAUTH HELLO must be called "),
          reworded(names("XREAD", "XREADGROUP"), "ERR Unbalanced "),
          POLICIES,
          reworded(command -> command.words().size() == 1, "ERR unknown command "));

  List<Rule> rules() {
    return isNew() ? SINCE_7_4 : BEFORE_7_4;
  }

  private boolean isNew() {
    return redisVersion >= 7.4;
  }

  /**
   * Whether a command may leave different data in the two servers, and so is not sent. Redis 8
   * restores a payload whose checksum is zero, treats the lowest integer differently in lists, and
   * takes a client's name with a zero byte. Some versions before 8.8 keep an ENTRIESREAD that is
   * too high. Redis 8.8 breaks the protocol when an error of FUNCTION quotes a line break.
   */
  boolean diverges(Command command) {
    if (redisVersion >= 8.0 && redisVersion < 8.8 && meetsFaultOfEarly8(command)) {
      return true;
    }
    return isNew()
        && switch (command.name()) {
          case "RESTORE" -> command.word(3).endsWith(ZERO_CHECKSUM);
          case "LREM", "LINDEX" -> command.word(2).equals(LOWEST_INTEGER);
          case "LSET" ->
              Set.of(LOWEST_INTEGER, Long.toString(Long.MAX_VALUE)).contains(command.word(2));
          case "CLIENT", "HELLO" -> command.words().stream().anyMatch(word -> word.contains("\0"));
          case "XGROUP" ->
              redisVersion < 8.8
                  && command.words().stream().anyMatch("ENTRIESREAD"::equalsIgnoreCase);
          case "FUNCTION" -> command.words().stream().anyMatch(word -> word.contains("\r\n"));
          default -> false;
        };
  }

  /**
   * Before 8.8, Redis 8 refuses hexadecimal numbers, and HGETEX and HSETEX take each other's
   * options.
   */
  private static boolean meetsFaultOfEarly8(Command command) {
    String words =
        switch (command.name()) {
          case "HGETEX" -> "(?i)FNX|FXX|KEEPTTL";
          case "HSETEX" -> "(?i)PERSIST";
          default -> "(?i)0x.*";
        };
    return command.words().stream().anyMatch(word -> word.matches(words));
  }

  /** Redis 8.8 leaves a failed login out of the reply of EXEC, which then never ends. */
  boolean breaksTransaction(Command command) {
    return isNew() && command.words().stream().anyMatch("AUTH"::equalsIgnoreCase);
  }

  /**
   * Whether the reference refused what Rondo does, so that the rest of a sequence means nothing.
   */
  boolean hasDiverged(Reply reference) {
    return says(reference, "XSETID is smaller than current max_deleted_entry_id")
        || reference.children().stream().anyMatch(this::hasDiverged);
  }

  /** The grammar's scripts take the command that they call as an argument. */
  private static boolean returnsCoordinates(Command command) {
    return command.name().startsWith("GEO")
        || (command.name().equals("EVAL")
            && command.words().stream().anyMatch("GEOPOS"::equalsIgnoreCase));
  }

  private static boolean haveSameNumbers(Reply a, Reply b) {
    if (a.equals(b)) {
      return true;
    }
    if (a.isNull() || b.isNull() || a.type() != b.type()) {
      return false;
    }
    if (a.isAggregate()) {
      return a.children().size() == b.children().size()
          && IntStream.range(0, a.children().size())
              .allMatch(i -> haveSameNumbers(a.children().get(i), b.children().get(i)));
    }
    if (!a.string().matches(FRACTION) || !b.string().matches(FRACTION)) {
      return false;
    }
    double number = Double.parseDouble(a.string());
    return Math.abs(number - Double.parseDouble(b.string())) < 1e-17 + 4 * Math.ulp(number);
  }

  private static Rule reworded(Predicate<Command> applies, String beginning) {
    return rule(
        "The error that begins with " + beginning + " ends differently.",
        applies,
        (a, b) -> says(a, beginning) && says(b, beginning));
  }

  private static boolean says(Reply reply, String text) {
    return reply.isError() && reply.string().contains(text);
  }

  private static boolean hasOddCursor(Command command) {
    return !command.word(command.name().equals("SCAN") ? 1 : 2).matches("\\d+");
  }

  private static Reply nameArityAndKeys(Reply info) {
    List<Reply> parts = info.children();
    return parts.isEmpty()
        ? info
        : info.withChildren(Stream.of(0, 1, 3, 4, 5).map(parts::get).toList());
  }
}
