package dev.rondo.server.config.consistency;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import org.jspecify.annotations.Nullable;

/**
 * Optional read and write levels. An unset level comes from the source that is next in precedence.
 *
 * @param read the level of reads; null for no choice
 * @param write the level of writes; null for no choice
 */
public record ConsistencyChoice(@Nullable Level read, @Nullable Level write) {
  /** Sets no level. */
  public static final ConsistencyChoice NONE = new ConsistencyChoice(null, null);

  /** Reading from one replica corresponds to a stale read in Redis. */
  public static final ConsistencyChoice STALE_READS = new ConsistencyChoice(Level.Named.ONE, null);

  public ConsistencyChoice withRead(@Nullable Level level) {
    return new ConsistencyChoice(level, write);
  }

  public ConsistencyChoice withWrite(@Nullable Level level) {
    return new ConsistencyChoice(read, level);
  }

  /** Whether both levels are set. */
  public boolean isComplete() {
    return read != null && write != null;
  }

  /** This choice, with unset levels taken from another. */
  public ConsistencyChoice orElse(ConsistencyChoice farther) {
    if (isComplete() || farther.equals(NONE)) {
      return this;
    }
    return equals(NONE)
        ? farther
        : new ConsistencyChoice(
            read == null ? farther.read : read, write == null ? farther.write : write);
  }

  /** The effective consistency: this choice, with unset levels taken from the given defaults. */
  public Consistency orElse(Consistency farthest) {
    if (read == null && write == null) {
      return farthest;
    }
    return new Consistency(
        read == null ? farthest.read() : read, write == null ? farthest.write() : write);
  }
}
