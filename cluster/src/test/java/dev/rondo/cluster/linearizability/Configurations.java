package dev.rondo.cluster.linearizability;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A set of configurations without those that another one makes superfluous: if two differ only in
 * the unanswered calls that they have used, the one that has used fewer can do all that the other
 * can.
 */
final class Configurations {
  /**
   * What may have happened so far.
   *
   * @param state of the key
   * @param answered the calls that were carried out, of those whose replies are still to come
   * @param unanswered the calls without a reply that were carried out
   * @param wasUnanswered whether the last call was one of them
   */
  record Configuration(KeyState state, BitSet answered, BitSet unanswered, boolean wasUnanswered) {
    /** Before all calls. */
    static Configuration of(KeyState state) {
      return new Configuration(state, new BitSet(), new BitSet(), false);
    }

    boolean includes(int call) {
      return answered.get(call) || unanswered.get(call);
    }

    /** This configuration after one more call. */
    Configuration after(int call, boolean isAnswered, KeyState newState) {
      return isAnswered
          ? new Configuration(newState, with(answered, call), unanswered, false)
          : new Configuration(newState, answered, with(unanswered, call), true);
    }

    /** This configuration without a call whose reply has come: it is in all of them. */
    Configuration without(int call) {
      BitSet others = (BitSet) answered.clone();
      others.clear(call);
      return new Configuration(state, others, unanswered, false);
    }

    private static BitSet with(BitSet calls, int call) {
      BitSet more = (BitSet) calls.clone();
      more.set(call);
      return more;
    }
  }

  private record Essence(KeyState state, BitSet answered) {}

  private final Map<Essence, List<Configuration>> byEssence = new HashMap<>();

  /** Adds a configuration; false if one that is here makes it superfluous. */
  boolean add(Configuration added) {
    List<Configuration> similar =
        byEssence.computeIfAbsent(
            new Essence(added.state(), added.answered()), _ -> new ArrayList<>(1));
    for (Configuration present : similar) {
      if (isSubset(present.unanswered(), added.unanswered())) {
        return false;
      }
    }
    similar.removeIf(present -> isSubset(added.unanswered(), present.unanswered()));
    similar.add(added);
    return true;
  }

  /** The same without the knowledge of whether an unanswered call was used. */
  Configurations forgetting(int call) {
    Configurations fewer = new Configurations();
    for (Configuration each : list()) {
      BitSet used = (BitSet) each.unanswered().clone();
      used.clear(call);
      fewer.add(new Configuration(each.state(), each.answered(), used, each.wasUnanswered()));
    }
    return fewer;
  }

  private static boolean isSubset(BitSet some, BitSet all) {
    BitSet others = (BitSet) some.clone();
    others.andNot(all);
    return others.isEmpty();
  }

  boolean isEmpty() {
    return byEssence.isEmpty();
  }

  List<Configuration> list() {
    List<Configuration> list = new ArrayList<>();
    byEssence.values().forEach(list::addAll);
    return list;
  }
}
