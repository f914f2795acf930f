package dev.rondo.cluster;

import java.util.Comparator;
import java.util.Locale;

/**
 * How many replicas have to answer a request (Dynamo paper, section 4.5: R and W). The names are
 * Cassandra's.
 */
public sealed interface Level {
  /** The named levels. */
  enum Named implements Level {
    ONE,
    TWO,
    THREE,
    QUORUM,
    ALL,
    LOCAL_ONE,
    LOCAL_QUORUM,
    EACH_QUORUM,
    /**
     * Needs a majority and the lease of the slot. Fallback nodes never count for it, whatever the
     * settings.
     */
    SERIAL,
    /** The guarantees of {@link #SERIAL} among the replicas of one region. */
    LOCAL_SERIAL;

    @Override
    public int required(int replicas) {
      return switch (this) {
        case ONE, LOCAL_ONE -> 1;
        case TWO -> 2;
        case THREE -> 3;
        case QUORUM, LOCAL_QUORUM, EACH_QUORUM, SERIAL, LOCAL_SERIAL -> replicas / 2 + 1;
        case ALL -> replicas;
      };
    }

    @Override
    public boolean isLocal() {
      return this == LOCAL_ONE || this == LOCAL_QUORUM || this == LOCAL_SERIAL;
    }

    /** Orders levels that need equally many replicas in a cluster of one data centre. */
    private int reach() {
      return switch (this) {
        case ONE, TWO, THREE -> 0;
        case LOCAL_ONE, LOCAL_QUORUM -> 1;
        case LOCAL_SERIAL -> 2;
        case QUORUM -> 3;
        case EACH_QUORUM -> 4;
        case SERIAL -> 5;
        case ALL -> 6;
      };
    }
  }

  /** A plain number of replicas, as in {@code R=1}. */
  record Count(int number) implements Level {
    /** The highest number that is accepted. */
    public static final int MAX = 99;

    public Count {
      if (number < 1 || number > MAX) {
        throw new IllegalArgumentException("replica count out of range: " + number);
      }
    }

    @Override
    public int required(int replicas) {
      return number;
    }

    @Override
    public String toString() {
      return Integer.toString(number);
    }
  }

  /**
   * Returns how many answers this level needs for a key with {@code replicas} replicas. The result
   * may exceed that number.
   */
  int required(int replicas);

  /** Whether this level concerns only the replicas in the asking node's data centre. */
  default boolean isLocal() {
    return false;
  }

  /** Whether this level needs a majority in each region, and so sees their LOCAL writes. */
  default boolean spansRegions() {
    return this == Named.EACH_QUORUM || this == Named.ALL;
  }

  /** Whether only the leaseholder may answer, so that a read is final. */
  default boolean isSerial() {
    return this == Named.SERIAL || this == Named.LOCAL_SERIAL;
  }

  /** Whether this level needs more than half of {@code replicas} replicas. */
  default boolean isMajorityOf(int replicas) {
    return 2 * required(replicas) > replicas;
  }

  /** This level, or a majority of its replicas if it needs fewer. */
  default Level orMajority(int replicas) {
    Level majority = isLocal() ? Named.LOCAL_QUORUM : Named.QUORUM;
    return byStrictness(replicas).compare(this, majority) < 0 ? majority : this;
  }

  /**
   * Orders levels by strictness, for keys with {@code replicas} replicas in each data centre. A
   * stricter level also guarantees what a weaker one does, as far as the two are comparable.
   */
  static Comparator<Level> byStrictness(int replicas) {
    return Comparator.<Level>comparingInt(level -> level.required(replicas))
        .thenComparing(level -> level instanceof Named named ? named.reach() : 0);
  }

  /**
   * Parses a name in any case, or a number.
   *
   * @throws IllegalArgumentException when the text is neither
   */
  static Level parse(String text) {
    if (!text.isEmpty() && text.length() <= 2 && text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return new Count(Integer.parseInt(text));
    }
    return Named.valueOf(text.toUpperCase(Locale.ROOT));
  }
}
