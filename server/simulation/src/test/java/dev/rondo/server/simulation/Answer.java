package dev.rondo.server.simulation;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a client learns of a command.
 *
 * @param text as redis-cli shows a reply, without quotes and types, and arrays in one line
 */
record Answer(Outcome outcome, String text) {
  /** How a command ended. */
  enum Outcome {
    UNDER_WAY,
    DONE,
    /** Certainly not done. */
    REFUSED,
    /** May have been done. */
    UNKNOWN
  }

  static final String NIL = "(nil)";

  /** The process that should have answered is gone. */
  static final Answer BROKEN_OFF = new Answer(Outcome.UNKNOWN, "no reply");

  /** Errors that a single Redis server gives, too. */
  private static final Pattern OF_REDIS = Pattern.compile("ERR no such key|WRONGTYPE .*");

  private static final Pattern NOTHING_DONE =
      Pattern.compile(
          "(EXECABORT .*: )?(CLUSTERDOWN|BUSY|MISCONF|CROSSSLOT) .*|ERR .* needs .*|.*node-memory has no room .*");

  /** Reads a reply in RESP2. */
  static Answer of(byte[] reply) {
    String text = shown(linesOf(SimCommand.text(reply)));
    if (reply[0] != '-' || OF_REDIS.matcher(text).matches()) {
      return new Answer(Outcome.DONE, text);
    }
    if (text.startsWith("TIMEOUT ")) {
      return new Answer(Outcome.UNKNOWN, text);
    }
    if (NOTHING_DONE.matcher(text).matches()) {
      return new Answer(Outcome.REFUSED, text);
    }
    throw new AssertionError("an error that no client expects: " + text);
  }

  /** Without a regular expression, which would take a hundredth of a simulation's time. */
  private static Iterator<String> linesOf(String reply) {
    List<String> lines = new ArrayList<>();
    for (int start = 0, end; (end = reply.indexOf("\r\n", start)) >= 0; start = end + 2) {
      lines.add(reply.substring(start, end));
    }
    return lines.iterator();
  }

  private static String shown(Iterator<String> lines) {
    String line = lines.next();
    String rest = line.substring(1);
    return switch (line.charAt(0)) {
      case '$' -> rest.equals("-1") ? NIL : lines.next();
      case '*' ->
          rest.equals("-1")
              ? NIL
              : IntStream.range(0, Integer.parseInt(rest))
                  .mapToObj(_ -> shown(lines))
                  .collect(Collectors.joining(", "));
      default -> rest;
    };
  }

  boolean isDone() {
    return outcome == Outcome.DONE;
  }
}
