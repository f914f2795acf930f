package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Names in vector clocks for writes that this node makes without the key's lock, such as the push
 * of an LMOVE on a node that is no replica.
 *
 * <p>A version counts as having seen all earlier writes of its actor, and replaces them. So a
 * transaction may only use an actor whose last write of the key ended before the transaction began
 * to read. Overlapping writes get different actors, and both stay. Thread-safe.
 */
final class DetachedActors {
  /** For one key, because each actor makes its vector clock longer. */
  static final int MAX_ACTORS = 256;

  private static final int STRIPES = 1024;
  private static final long IN_USE = Long.MAX_VALUE;

  private final long seed;

  /** By stripe of keys: when each actor was last returned, as a value of {@link #returns}. */
  private final Map<Integer, List<Long>> returned = new HashMap<>();

  private final AtomicLong returns = new AtomicLong();

  /**
   * @param seed differs from node to node, and stays after a restart
   */
  DetachedActors(long seed) {
    this.seed = seed;
  }

  /** To be called before a transaction reads its keys. */
  Loan begin() {
    return new Loan();
  }

  /** The actors of one transaction, until its writes have ended. */
  final class Loan implements AutoCloseable {
    private final long began = returns.get();
    private final Map<Integer, Integer> byStripe = new HashMap<>();

    /**
     * The actor for a key.
     *
     * @throws ClusterException OVERLOADED if none is free
     */
    long actorOf(Key key) {
      int number =
          byStripe.computeIfAbsent(
              Math.floorMod(key.hashCode(), STRIPES), stripe -> take(stripe, began));
      return SplitMix.mix(seed + number) | 1;
    }

    @Override
    public void close() {
      byStripe.forEach(DetachedActors.this::giveBack);
    }
  }

  private synchronized int take(int stripe, long began) {
    List<Long> actors = returned.computeIfAbsent(stripe, unused -> new ArrayList<>());
    for (int number = 0; number < actors.size(); number++) {
      if (actors.get(number) <= began) {
        actors.set(number, IN_USE);
        return number;
      }
    }
    if (actors.size() == MAX_ACTORS) {
      throw new ClusterException(
          ClusterException.Kind.OVERLOADED, "too many commands over several slots change one key");
    }
    actors.add(IN_USE);
    return actors.size() - 1;
  }

  private synchronized void giveBack(int stripe, int number) {
    Objects.requireNonNull(returned.get(stripe)).set(number, returns.incrementAndGet());
  }
}
