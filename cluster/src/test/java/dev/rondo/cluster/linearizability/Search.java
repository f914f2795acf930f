package dev.rondo.cluster.linearizability;

import dev.rondo.cluster.linearizability.Configurations.Configuration;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for an order of calls that explains their replies. It goes through the replies as they
 * came, and keeps all configurations that explain those so far. For each reply, it continues each
 * configuration in all possible ways, until the call with this reply was carried out.
 */
final class Search {
  /** Too many calls overlap or have no reply. */
  static final class UndecidedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UndecidedException(String message) {
      super(message);
    }
  }

  private static final int NONE = -1;

  private final List<Call> calls;
  private final long toleranceNanos;

  /** For each unanswered call the one before it that does the same: the earlier is used first. */
  private final int[] sameBefore;

  private final Set<@Nullable String> values = new LinkedHashSet<>();

  /** Calls that have begun, without those whose replies have come. */
  private final BitSet inFlight = new BitSet();

  /** Unanswered calls whose effect does not depend on what was before. */
  private final BitSet overwriting = new BitSet();

  private Configurations possible = new Configurations();

  /** The latest start of a call whose reply has come. */
  private long passedNanos = Long.MIN_VALUE;

  private final int maxSteps;
  private int steps;
  private long patienceNanos = Long.MAX_VALUE;

  /**
   * @param unordered the calls, in any order
   * @param before what the key may hold at first
   * @param toleranceNanos how much earlier or later than due a key may expire
   * @param maxSteps after so many the search gives up
   */
  Search(List<Call> unordered, Collection<KeyState> before, long toleranceNanos, int maxSteps) {
    this.maxSteps = maxSteps;
    this.calls = new ArrayList<>(unordered);
    calls.sort(Comparator.comparingLong(call -> call.time().fromNanos()));
    this.toleranceNanos = toleranceNanos;
    this.sameBefore = IntStream.range(0, calls.size()).map(this::sameBefore).toArray();
    before.forEach(state -> possible.add(Configuration.of(state)));
    before.forEach(state -> values.add(state.value()));
    IntStream.range(0, calls.size())
        .filter(i -> !calls.get(i).isAnswered() && calls.get(i).command().overwrites())
        .forEach(overwriting::set);
  }

  private int sameBefore(int index) {
    Call call = calls.get(index);
    for (int i = index - 1; i >= 0 && !call.isAnswered(); i--) {
      Call earlier = calls.get(i);
      if (!earlier.isAnswered() && call.command().isSameAs(earlier.command())) {
        return i;
      }
    }
    return NONE;
  }

  /**
   * Looks only for orders in which a call without a reply is carried out soon or never. That takes
   * far fewer steps. An order that is found explains the calls; if none is found, there may be
   * another.
   */
  Search withPatience(Duration patience) {
    patienceNanos = patience.toNanos();
    return this;
  }

  /**
   * The first call with a reply that no order explains; null if there is none.
   *
   * @throws UndecidedException after too many steps
   */
  @Nullable Call firstUnexplained() {
    int[] byEnd =
        IntStream.range(0, calls.size())
            .filter(i -> calls.get(i).isAnswered())
            .boxed()
            .sorted(Comparator.comparingLong(i -> calls.get(i).time().toNanos()))
            .mapToInt(i -> i)
            .toArray();
    int begun = 0;
    for (int answered : byEnd) {
      Window time = calls.get(answered).time();
      while (begun < calls.size() && calls.get(begun).time().fromNanos() <= time.toNanos()) {
        inFlight.set(begun++);
      }
      possible = explaining(answered, time.toNanos());
      if (possible.isEmpty()) {
        return calls.get(answered);
      }
      inFlight.clear(answered);
      passedNanos = Math.max(passedNanos, time.fromNanos());
      giveUpOldCalls();
    }
    return null;
  }

  private void giveUpOldCalls() {
    for (int call = inFlight.nextSetBit(0); call >= 0; call = inFlight.nextSetBit(call + 1)) {
      if (!calls.get(call).isAnswered()
          && passedNanos - calls.get(call).time().fromNanos() > patienceNanos) {
        inFlight.clear(call);
        possible = possible.forgetting(call);
      }
    }
  }

  /** What the key may have held after each reply, null for nothing. */
  Set<@Nullable String> values() {
    return values;
  }

  /** All continuations of the possible configurations that end with a call whose reply came now. */
  private Configurations explaining(int answered, long nowNanos) {
    Configurations explaining = new Configurations();
    Configurations seen = new Configurations();
    ArrayDeque<Configuration> open = new ArrayDeque<>(possible.list());
    while (!open.isEmpty()) {
      Configuration from = open.remove();
      if (from.includes(answered)) {
        explaining.add(from.without(answered));
        values.add(from.state().value());
        continue;
      }
      BitSet followers = followersOf(from);
      for (int next = followers.nextSetBit(0); next >= 0; next = followers.nextSetBit(next + 1)) {
        int same = sameBefore[next];
        if (same == NONE || !inFlight.get(same) || from.includes(same)) {
          for (KeyState state : statesFor(from, next, nowNanos)) {
            Configuration to = carriedOut(from, next, state);
            if (to != null && seen.add(to)) {
              open.add(to);
            }
          }
        }
      }
    }
    return explaining;
  }

  /** The calls that may be carried out next. */
  private BitSet followersOf(Configuration from) {
    BitSet followers = (BitSet) inFlight.clone();
    followers.andNot(from.answered());
    followers.andNot(from.unanswered());
    if (from.wasUnanswered()) {
      followers.andNot(overwriting); // nothing would depend on the last call
    }
    return followers;
  }

  /** The key as the next call may find it: as it was left, or expired since. */
  private List<KeyState> statesFor(Configuration from, int next, long nowNanos) {
    KeyState left = from.state();
    return left.expiries().isEmpty()
        ? List.of(left)
        : left.during(new Window(latestStart(from, next), nowNanos));
  }

  /** The next call is carried out after it began, and after all earlier ones began. */
  private long latestStart(Configuration from, int next) {
    return IntStream.concat(from.answered().stream(), from.unanswered().stream())
        .mapToLong(call -> calls.get(call).time().fromNanos())
        .reduce(Math.max(passedNanos, calls.get(next).time().fromNanos()), Math::max);
  }

  /** The configuration after a call; null if its reply was another, or if it serves no purpose. */
  private @Nullable Configuration carriedOut(Configuration from, int next, KeyState state) {
    if (++steps > maxSteps) {
      throw new UndecidedException(
          "undecided after %d steps; %d of %d calls have no reply"
              .formatted(
                  maxSteps,
                  calls.stream().filter(call -> !call.isAnswered()).count(),
                  calls.size()));
    }
    Call call = calls.get(next);
    Window now = call.time().widened(toleranceNanos);
    Command.Result result = call.command().apply(state, now, call.reply());
    boolean isExplained =
        call.isAnswered() ? result.reply().equals(call.reply()) : !result.after().equals(state);
    if (!isExplained) {
      return null;
    }
    return from.after(next, call.isAnswered(), result.after());
  }
}
