package dev.rondo.cluster.linearizability;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the history of one key, which does not exist at first. A contradiction is described by the
 * fewest calls that show it.
 *
 * <p>They are found by making the check easier, as long as it still fails: calls that ended long
 * ago are left out, and the key may then hold anything that it ever held; other calls lose their
 * reply. What explains all calls also explains the easier history, so the contradiction is a real
 * one.
 */
public final class Linearizability {
  /** These take some seconds. */
  private static final int MAX_STEPS = 20_000_000;

  /** For each of the easier histories. */
  private static final int MAX_STEPS_OF_PART = 1_000_000;

  /** Most calls without a reply are carried out at once or never, so that is tried first. */
  private static final List<Duration> PATIENCE =
      List.of(Duration.ofMillis(300), Duration.ofSeconds(4), Duration.ofDays(1));

  /** Takes the place of a call that is left out, and never begins. */
  private static final Call NONE = Call.unanswered("", Command.get(), Window.NEVER_NANOS);

  private final long toleranceNanos;

  /**
   * @param tolerance how much earlier or later than due a key may expire
   */
  public Linearizability(Duration tolerance) {
    this.toleranceNanos = tolerance.toNanos();
  }

  /**
   * The first reply that no order of the calls explains; null if the history is linearizable. For
   * histories that are short enough to be shown whole.
   */
  public @Nullable Call firstUnexplained(List<Call> history) {
    return new Search(history, List.of(KeyState.ABSENT), toleranceNanos, MAX_STEPS)
        .firstUnexplained();
  }

  /**
   * Describes why a history is not linearizable; null if it is.
   *
   * @throws IllegalStateException if that cannot be decided in bounded time, because too many calls
   *     overlap or have no reply
   */
  public @Nullable String contradiction(List<Call> history) {
    List<KeyState> absent = List.of(KeyState.ABSENT);
    List<Call> likely = withoutUnseen(history);
    if (PATIENCE.stream().anyMatch(patience -> isExplained(likely, absent, patience))) {
      return null;
    }
    // a call may have run although no reply shows its value: INCR shows the next one
    if (PATIENCE.stream()
        .limit(PATIENCE.size() - 1L)
        .anyMatch(patience -> isExplained(history, absent, patience))) {
      return null;
    }
    Search search = new Search(history, absent, toleranceNanos, MAX_STEPS);
    Call unexplained = search.firstUnexplained();
    if (unexplained == null) {
      return null;
    }
    long endNanos = unexplained.time().toNanos();
    List<Call> concerned = new ArrayList<>(history);
    concerned.removeIf(call -> call.time().fromNanos() > endNanos);
    concerned.sort(Comparator.comparingLong(call -> call.time().toNanos()));
    List<KeyState> anything =
        Stream.concat(search.values().stream(), Stream.of("something=else"))
            .map(value -> value == null ? KeyState.ABSENT : KeyState.of(value, Window.ANY_TIME))
            .toList();
    long fromNanos = latestStart(concerned, anything);
    boolean isWhole = fromNanos == Long.MIN_VALUE;
    Collection<KeyState> before = isWhole ? absent : anything;
    List<Call> fewest = since(fromNanos, concerned);
    List<Call> simpler = fewest.stream().map(call -> simpler(call, anything)).toList();
    simplify(fewest, simpler, 0, fewest.size(), before);
    fewest.removeIf(NONE::equals);
    return Timeline.of(fewest, isWhole);
  }

  /**
   * The history without those calls that have no reply and whose value no other reply shows. They
   * were probably never carried out, and each of them doubles the time of the search.
   */
  private static List<Call> withoutUnseen(List<Call> history) {
    Set<String> replies = new HashSet<>();
    history.stream()
        .filter(Call::isAnswered)
        .forEach(call -> replies.addAll(List.of(call.shownReply().split(", "))));
    // the reply of a conditional write may show that the key held the value of its condition
    history.stream()
        .map(call -> call.command().compared())
        .filter(Objects::nonNull)
        .forEach(replies::add);
    return history.stream()
        .filter(call -> call.isAnswered() || isSeen(call.command().valueIfAbsent(), replies))
        .toList();
  }

  private static boolean isSeen(@Nullable String value, Set<String> replies) {
    return value == null || replies.contains(value);
  }

  private boolean isExplained(List<Call> calls, Collection<KeyState> before, Duration patience) {
    try {
      return new Search(calls, before, toleranceNanos, MAX_STEPS)
              .withPatience(patience)
              .firstUnexplained()
          == null;
    } catch (Search.UndecidedException _) {
      return false; // the whole history is searched for longer
    }
  }

  private boolean isContradiction(List<Call> calls, Collection<KeyState> before) {
    try {
      return new Search(calls, before, toleranceNanos, MAX_STEPS_OF_PART).firstUnexplained()
          != null;
    } catch (Search.UndecidedException _) {
      return false; // then the calls keep more of their replies than necessary
    }
  }

  /**
   * A late moment such that the calls after it contradict each other whatever the key held then;
   * {@link Long#MIN_VALUE} if they do so only because the key did not exist at first.
   */
  private long latestStart(List<Call> byEnd, Collection<KeyState> anything) {
    long[] ends = byEnd.stream().mapToLong(call -> call.time().toNanos()).toArray();
    int good = -1;
    int bad = ends.length;
    while (bad - good > 1) {
      int middle = (good + bad) >>> 1;
      if (isContradiction(since(ends[middle], byEnd), anything)) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    if (good < 0) {
      return Long.MIN_VALUE;
    }
    // a write that overlaps this moment explains more than the reads that saw it
    long latestNanos = ends[good];
    return byEnd.stream()
        .filter(call -> call.isAnswered() && call.time().toNanos() >= latestNanos)
        .mapToLong(call -> call.time().fromNanos())
        .min()
        .orElse(latestNanos);
  }

  /**
   * The calls that may have been carried out at some time or later; earlier ones lose their reply.
   */
  private static List<Call> since(long nanos, List<Call> calls) {
    List<Call> later = new ArrayList<>();
    for (Call call : calls) {
      if (call.time().toNanos() >= nanos) {
        later.add(call.time().fromNanos() < nanos ? call.withoutReply() : call);
      }
    }
    return later;
  }

  /** Puts simpler calls in the place of all that are not needed for the contradiction. */
  private void simplify(
      List<Call> calls, List<Call> simpler, int from, int to, Collection<KeyState> before) {
    List<Call> original = List.copyOf(calls.subList(from, to));
    if (original.equals(simpler.subList(from, to))) {
      return;
    }
    for (int i = from; i < to; i++) {
      calls.set(i, simpler.get(i));
    }
    if (isContradiction(calls, before)) {
      return;
    }
    for (int i = from; i < to; i++) {
      calls.set(i, original.get(i - from));
    }
    if (to - from > 1) {
      int middle = (from + to) >>> 1;
      simplify(calls, simpler, middle, to, before);
      simplify(calls, simpler, from, middle, before);
    }
  }

  /**
   * A call that demands less and can do the same: nothing if the reply says that the key did not
   * change, a SET or DEL if it says what the key held afterwards, and otherwise the same command
   * without a reply.
   *
   * @param possible what the key may have held before, with any expiry
   */
  private static Call simpler(Call call, Collection<KeyState> possible) {
    if (!call.isAnswered()) {
      return call;
    }
    Set<KeyState> after = new HashSet<>();
    boolean hasChanged = false;
    for (KeyState state : possible) {
      Command.Result result = call.command().apply(state, call.time());
      if (result.reply().equals(call.reply())) {
        after.add(result.after());
        hasChanged |= !result.after().equals(state);
      }
    }
    if (!after.isEmpty() && !hasChanged) {
      return NONE;
    }
    return after.size() == 1
        ? Call.unanswered(
            call.client(), Command.leaving(after.iterator().next()), call.time().fromNanos())
        : call.withoutReply();
  }
}
