package dev.rondo.server.consistency;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import org.jspecify.annotations.Nullable;

/**
 * A choice of consistency levels; without one, the next source decides.
 *
 * @param read the level of reads; null for no choice
 * @param write the level of writes; null for no choice
 */
public record ConsistencyChoice(@Nullable Level read, @Nullable Level write) {
  /** Says nothing. */
  public static final ConsistencyChoice NONE = new ConsistencyChoice(null, null);

  /** Says everything. */
  public static ConsistencyChoice of(Consistency consistency) {
    return new ConsistencyChoice(consistency.read(), consistency.write());
  }

  public ConsistencyChoice withRead(@Nullable Level level) {
    return new ConsistencyChoice(level, write);
  }

  public ConsistencyChoice withWrite(@Nullable Level level) {
    return new ConsistencyChoice(read, level);
  }

  /** Whether nothing is left to others. */
  public boolean isComplete() {
    return read != null && write != null;
  }

  /** This choice, and what another says where this one is silent. */
  public ConsistencyChoice orElse(ConsistencyChoice farther) {
    if (isComplete() || farther.equals(NONE)) {
      return this;
    }
    return equals(NONE)
        ? farther
        : new ConsistencyChoice(
            read == null ? farther.read : read, write == null ? farther.write : write);
  }

  /** What a request gets that has this choice in front of a complete one. */
  public Consistency orElse(Consistency farthest) {
    if (read == null && write == null) {
      return farthest;
    }
    return new Consistency(
        read == null ? farthest.read() : read, write == null ? farthest.write() : write);
  }
}
