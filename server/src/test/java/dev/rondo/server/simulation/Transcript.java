package dev.rondo.server.simulation;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Command;
import dev.rondo.cluster.linearizability.Linearizability;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.time.ClockComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the clients of one {@link Story} have sent and received. */
final class Transcript {
  /** A command and its answer. Times count from the first step; keys are as the story has them. */
  static final class Request {
    final char node;
    final Level level;
    final String line;
    final long beganNanos;
    long endedNanos = Long.MAX_VALUE;
    Answer answer = new Answer(Answer.Outcome.UNDER_WAY, "no answer");

    Request(char node, Level level, String line, long beganNanos) {
      this.node = node;
      this.level = level;
      this.line = line;
      this.beganNanos = beganNanos;
    }

    String word(int i) {
      return line.split(" ", -1)[i];
    }

    boolean isRefused() {
      return answer.outcome() == Answer.Outcome.REFUSED;
    }

    private boolean isRead() {
      return word(0).matches("M?GET|H?PTTL|SMEMBERS|HGETALL|LRANGE");
    }

    private boolean overlaps(Request other) {
      return beganNanos <= other.endedNanos && other.beganNanos <= endedNanos;
    }

    private Call asCall() {
      // a repeated HSET finds no new field
      boolean isQuiet = word(0).equals("HSET");
      Command command = isQuiet ? Model.quiet(line) : Model.command(line);
      String reply = isQuiet ? "" : answer.text();
      return answer.isDone()
          ? Call.answered(toString(), command, beganNanos, endedNanos, reply)
          : Call.unanswered(toString(), command, beganNanos);
    }

    @Override
    public String toString() {
      return "%c: %s%s -> %s (%.1f ms)"
          .formatted(
              node,
              level == Level.Named.QUORUM ? "" : "AT " + level + " ",
              line,
              answer.text().isEmpty() ? "(empty)" : answer.text(),
              endedNanos == Long.MAX_VALUE ? Double.NaN : (endedNanos - beganNanos) / 1e6)
          .replace('@', 'k');
    }
  }

  private static final Linearizability CHECK =
      new Linearizability(Duration.ofMillis(ClockComparison.TOLERANCE_MILLIS));

  final Story story;
  final Plot plot;

  /** The hash tag of its keys. */
  final String tag;

  final List<Request> requests = new ArrayList<>();

  Transcript(Story story, Plot plot, String tag) {
    this.story = story;
    this.plot = plot;
    this.tag = tag;
  }

  /** A line or a key of the story, with the real names. */
  String named(String text) {
    return text.replace("@", tag).replace("&", prefix());
  }

  boolean hasKey(String name) {
    return name.startsWith(tag) || name.startsWith(prefix());
  }

  private String prefix() {
    return tag.substring(1, tag.length() - 1) + ":";
  }

  /**
   * Why no single node could have given these replies; null if one could.
   *
   * <p>A FLUSHDB that has failed is not atomic: a read beside it may see either state, and a write
   * may remain.
   */
  @Nullable String unlikeOneNode() {
    List<Request> possible = requests.stream().filter(request -> !request.isRefused()).toList();
    List<Request> flushes =
        possible.stream()
            .filter(each -> each.line.equals("FLUSHDB") && !each.answer.isDone())
            .toList();
    List<Call> calls = new ArrayList<>();
    for (Request request : possible) {
      if (flushes.stream().noneMatch(flush -> flush != request && flush.overlaps(request))) {
        calls.add(request.asCall());
      } else if (!request.isRead()) {
        return null;
      }
    }
    Call unexplained = CHECK.firstUnexplained(calls);
    return unexplained == null ? null : "no single node would reply " + unexplained.client();
  }

  /** The faults and the commands, in the order of their times. */
  @Override
  public String toString() {
    Stream<Map.Entry<Long, String>> steps =
        IntStream.range(0, plot.steps().size())
            .mapToObj(i -> Map.entry(plot.beginNanos(i), "-- " + plot.steps().get(i)));
    Stream<Map.Entry<Long, String>> commands =
        requests.stream().map(request -> Map.entry(request.beganNanos, request.toString()));
    return Stream.concat(steps, commands)
        .sorted(Comparator.comparingLong(Map.Entry::getKey))
        .map(line -> "%12.1f ms  %s%n".formatted(line.getKey() / 1e6, line.getValue()))
        .collect(Collectors.joining());
  }
}
