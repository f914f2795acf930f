package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.dispatch.Dispatcher;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks "Pipeline ordering" of {@code docs/reference/CONSISTENCY.md} for one connection. Only that
 * connection writes its keys, and each write stores its position in the pipeline, from 1 on. So a
 * reply shows which writes have taken effect.
 *
 * <p>A command must see the acknowledged writes that precede it, and no later write. Once a command
 * is known to have taken effect, other clients must see those writes, too.
 */
final class OrderCheck {

  /**
   * A command and its keys.
   *
   * @param read the keys whose former values begin its reply
   */
  record Use(List<String> read, List<String> written, Exchange exchange) {
    Stream<String> keys() {
      return Stream.concat(read.stream(), written.stream());
    }

    /** The position of the write that it saw in each key; 0 for none. */
    Map<String, Integer> seen() {
      Map<String, Integer> seen = new TreeMap<>();
      String[] values = exchange.reply().replace(Answer.NIL, "0").split(", ", -1);
      for (int i = 0; exchange.isDone() && i < read.size(); i++) {
        seen.put(read.get(i), Integer.valueOf(values[i]));
      }
      return seen;
    }
  }

  private static final long COMMIT_NANOS = 200_000_000;

  /** The connection's commands, in the order in which they were sent. */
  final List<Use> pipeline = new ArrayList<>();

  /** The reads of other clients. */
  final List<Use> observations = new ArrayList<>();

  /**
   * Whether a command may be retried after a later one of its batch has ended. The reply to that
   * one then shows nothing until the connection can send it, after all earlier replies.
   */
  boolean mayRestoreLocks;

  private final boolean ordersAcrossSlots;
  private final boolean hasOneLeaseholder;

  /**
   * @param ordersAcrossSlots false for {@code cluster-pipeline-order slot}
   * @param hasOneLeaseholder whether no command may succeed in the batch of a failed one
   */
  OrderCheck(boolean ordersAcrossSlots, boolean hasOneLeaseholder) {
    this.ordersAcrossSlots = ordersAcrossSlots;
    this.hasOneLeaseholder = hasOneLeaseholder;
  }

  /** The documented rule. */
  boolean isOrdered(Use earlier, Use later) {
    return ordersAcrossSlots || share(earlier, later, key -> CommitScene.key(key).slot());
  }

  private static boolean share(Use one, Use other, Function<String, Object> part) {
    return one.keys().map(part).anyMatch(other.keys().map(part).toList()::contains);
  }

  /** Throws if the replies contradict the order. */
  void check() {
    List<Map<String, Integer>> implied = new ArrayList<>();
    for (Use use : pipeline) {
      int position = implied.size() + 1;
      Map<String, Integer> writes = new TreeMap<>();
      for (int i = 0; i < implied.size(); i++) {
        if (pipeline.get(i).exchange.isDone() && isOrdered(pipeline.get(i), use)) {
          implied.get(i).forEach((key, write) -> writes.merge(key, write, Math::max));
        }
      }
      checkSees(use, writes, position);
      use.seen().forEach((_, write) -> require(write < position, use, "sees a later write", write));
      use.written.forEach(key -> writes.put(key, position));
      implied.add(writes);
    }
    checkFailures();
    long[] knownNanos = knownNanos();
    for (Use observation : observations) {
      Collection<Integer> seen = observation.seen().values();
      for (int position = 1; position <= pipeline.size(); position++) {
        if (seen.contains(position) || knownNanos[position] < observation.exchange.beganNanos) {
          checkSees(observation, implied.get(position - 1), position);
        }
      }
    }
  }

  /** A command that was sent before an earlier one failed must not have begun after that. */
  private void checkFailures() {
    for (int i = 0; i < pipeline.size() && ordersAcrossSlots && hasOneLeaseholder; i++) {
      Exchange failed = pipeline.get(i).exchange;
      boolean cancels =
          failed.reply().matches("(TIMEOUT|CLUSTERDOWN) .*")
              && !failed.reply().equals(Dispatcher.CANCELLED);
      for (int later = i + 1; cancels && later < pipeline.size(); later++) {
        Use use = pipeline.get(later);
        // a reply may wait a moment for its commit
        boolean hadArrived = use.exchange.beganNanos < failed.endedNanos() - COMMIT_NANOS;
        require(
            !hadArrived || !use.exchange.isDone(), use, "overtakes a failed command", later + 1);
      }
    }
  }

  /** For each position, when a reply first showed that its command had taken effect. */
  private long[] knownNanos() {
    long[] known = new long[pipeline.size() + 1];
    Arrays.fill(known, Long.MAX_VALUE);
    long sentNanos = 0;
    for (int i = 0; i < pipeline.size(); i++) {
      Use use = pipeline.get(i);
      sentNanos = Math.max(mayRestoreLocks ? sentNanos : 0, use.exchange.endedNanos());
      if (use.exchange.isDone()) {
        known[i + 1] = sentNanos;
      }
      noteSeen(use, sentNanos, known);
    }
    observations.forEach(use -> noteSeen(use, use.exchange.endedNanos(), known));
    return known;
  }

  private void noteSeen(Use use, long nanos, long[] known) {
    for (int write : use.seen().values()) {
      require(
          write == 0 || !pipeline.get(write - 1).exchange.isRefused(),
          use,
          "sees a refused write",
          write);
      known[write] = Math.min(known[write], nanos);
    }
  }

  private void checkSees(Use use, Map<String, Integer> writes, int position) {
    use.seen()
        .forEach((key, seen) ->
            require(
                seen >= writes.getOrDefault(key, 0),
                use,
                "lacks write " + writes.get(key),
                position));
  }

  /** A list must have each acknowledged push once, in order, and no refused one. */
  void checkList(String key, List<Integer> items) {
    List<Integer> expected = new ArrayList<>();
    for (int position = 1; position <= pipeline.size(); position++) {
      Use use = pipeline.get(position - 1);
      if (use.written.contains(key)
          && !use.exchange.isRefused()
          && (use.exchange.isDone() || items.contains(position))) {
        expected.add(position);
      }
    }
    assertThat(items).as(() -> key + " after" + upTo(pipeline.size())).isEqualTo(expected);
  }

  private void require(boolean holds, Use use, String mistake, int position) {
    if (!holds) {
      throw new AssertionError(
          "%s %s; the pipeline, backwards:%s".formatted(use.exchange, mistake, upTo(position)));
    }
  }

  private String upTo(int position) {
    return IntStream.iterate(position, i -> i > 0, i -> i - 1)
        .mapToObj(i -> "%n%4d %s".formatted(i, pipeline.get(i - 1).exchange))
        .collect(Collectors.joining());
  }
}
