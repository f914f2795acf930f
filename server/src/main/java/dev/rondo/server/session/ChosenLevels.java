package dev.rondo.server.session;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.server.consistency.ConsistencyChoice;

/** The levels of consistency that a client has chosen for its connection. */
public final class ChosenLevels {
  /** Reading from one replica corresponds to a stale read in Redis. */
  private static final ConsistencyChoice ONE_READER = new ConsistencyChoice(Level.Named.ONE, null);

  private ConsistencyChoice ownConsistency = ConsistencyChoice.NONE;
  private ConsistencyChoice consistency = ConsistencyChoice.NONE;
  private boolean readOnly;

  ChosenLevels() {}

  /** The connection's consistency: that of CONSISTENCY, or else that of READONLY. */
  public ConsistencyChoice consistency() {
    return consistency;
  }

  /** The levels set by CONSISTENCY. */
  public ConsistencyChoice ownConsistency() {
    return ownConsistency;
  }

  /** To be called for CONSISTENCY. */
  public void ownConsistency(ConsistencyChoice choice) {
    ownConsistency = choice;
    consistency = readOnly ? choice.orElse(ONE_READER) : choice;
  }

  /** Whether the last of READONLY and READWRITE was READONLY. */
  public boolean readOnly() {
    return readOnly;
  }

  /** To be called for READONLY and READWRITE. */
  public void readOnly(boolean value) {
    readOnly = value;
    ownConsistency(ownConsistency);
  }

  void reset() {
    readOnly = false;
    ownConsistency(ConsistencyChoice.NONE);
  }
}
