package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.Invariants;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the changes of this node's terms, one line for each batch of slots, and checks that no term
 * of a slot is lower than the one before. One thread at a time updates it.
 */
final class TermLog {
  private static final Logger LOG = LoggerFactory.getLogger(TermLog.class);

  /** The most ranges of slots in a log line, because a node with many tokens has hundreds. */
  private static final int MAX_RANGES = 8;

  private final String self;
  private final long[] lastTerms = new long[Slots.COUNT];
  private volatile Terms logged = Terms.NONE;
  private volatile long loggedNanos;

  /**
   * @param self the node, and the scope unless that is the whole cluster
   */
  TermLog(String self) {
    this.self = self;
  }

  /** Logs and checks any difference between these terms and the last logged ones. */
  @SuppressWarnings("ReferenceEquality") // terms are replaced only when they change
  void update(Terms terms, long nowNanos) {
    if (terms == logged) {
      return;
    }
    logged.forEachNotIn(
        terms,
        (term, slots) -> LOG.info("node {} ends term {} for {}", self, term, describe(slots)));
    terms.forEachNotIn(logged, this::begun);
    loggedNanos = nowNanos;
    logged = terms;
  }

  /**
   * Returns when the current terms were logged, or {@code nowNanos} if they have not been yet. May
   * be called on any thread.
   */
  @SuppressWarnings("ReferenceEquality")
  long sinceNanos(Terms present, long nowNanos) {
    return present == logged ? loggedNanos : nowNanos;
  }

  private void begun(long term, BitSet slots) {
    LOG.info("node {} is the leaseholder in term {} for {}", self, term, describe(slots));
    slots.stream()
        .filter(slot -> lastTerms[slot] > term)
        .findFirst()
        .ifPresent(slot ->
            Invariants.violated(
                "the term of slot %d falls from %d to %d", slot, lastTerms[slot], term));
    slots.stream().forEach(slot -> lastTerms[slot] = term);
  }

  static String describe(BitSet slots) {
    StringBuilder text = new StringBuilder().append(slots.cardinality()).append(" slots:");
    int first = slots.nextSetBit(0);
    for (int ranges = 0; first >= 0 && ranges < MAX_RANGES; ranges++) {
      int end = slots.nextClearBit(first);
      text.append(' ').append(first).append('-').append(end - 1);
      first = slots.nextSetBit(end);
    }
    return first < 0 ? text.toString() : text + " ...";
  }
}
