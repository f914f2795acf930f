package dev.rondo.cluster;

/**
 * The levels of one request.
 *
 * @param read how many replicas a read needs: R of the Dynamo paper
 * @param write how many replicas a write needs: W of the Dynamo paper
 */
public record Consistency(Level read, Level write) {
  /** Reads and writes need one replica. This is the only level on a single node. */
  public static final Consistency ONE = new Consistency(Level.Named.ONE, Level.Named.ONE);

  /** Reads and writes need a majority, so a read sees every write that was acknowledged before. */
  public static final Consistency QUORUM = new Consistency(Level.Named.QUORUM, Level.Named.QUORUM);

  public Consistency withRead(Level level) {
    return new Consistency(level, write);
  }
}
