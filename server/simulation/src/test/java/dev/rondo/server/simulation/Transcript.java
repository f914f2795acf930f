package dev.rondo.server.simulation;

import dev.rondo.cluster.linearizability.Call;
import dev.rondo.cluster.linearizability.Linearizability;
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

/** What the clients of one {@link ClientScript} have sent and received. */
final class Transcript {

  private static final Linearizability CHECK =
      new Linearizability(Duration.ofMillis(ClockComparison.TOLERANCE_MILLIS));

  final ClientScript script;
  final FaultSchedule schedule;

  /** The hash tag of its keys. */
  final String tag;

  /** Times count from the first step; keys are as the script has them. */
  final List<Exchange> requests = new ArrayList<>();

  Transcript(ClientScript script, FaultSchedule schedule, String tag) {
    this.script = script;
    this.schedule = schedule;
    this.tag = tag;
  }

  /** A line or a key of the script, with the real names. */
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
    List<Exchange> possible = requests.stream().filter(request -> !request.isRefused()).toList();
    List<Exchange> flushes =
        possible.stream().filter(each -> each.line().equals("FLUSHDB") && !each.isDone()).toList();
    List<Call> calls = new ArrayList<>();
    for (Exchange request : possible) {
      if (flushes.stream().noneMatch(flush -> flush != request && overlap(flush, request))) {
        calls.add(request.asCall(request.toString()));
      } else if (!request.word(0).matches("M?GET|H?PTTL|SMEMBERS|HGETALL|LRANGE")) {
        return null;
      }
    }
    Call unexplained = CHECK.firstUnexplained(calls);
    return unexplained == null ? null : "no single node would reply " + unexplained.client();
  }

  private static boolean overlap(Exchange one, Exchange other) {
    return one.beganNanos <= other.endedNanos() && other.beganNanos <= one.endedNanos();
  }

  /** The faults and the commands, in the order of their times. */
  @Override
  public String toString() {
    Stream<Map.Entry<Long, String>> steps =
        IntStream.range(0, schedule.steps().size())
            .mapToObj(i -> Map.entry(schedule.beginNanos(i), "-- " + schedule.steps().get(i)));
    Stream<Map.Entry<Long, String>> commands =
        requests.stream().map(request -> Map.entry(request.beganNanos, request.toString()));
    return Stream.concat(steps, commands)
        .sorted(Comparator.comparingLong(Map.Entry::getKey))
        .map(line -> "%12.1f ms  %s%n".formatted(line.getKey() / 1e6, line.getValue()))
        .collect(Collectors.joining());
  }
}
