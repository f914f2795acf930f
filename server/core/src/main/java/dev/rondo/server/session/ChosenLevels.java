package dev.rondo.server.session;

import dev.rondo.server.config.consistency.ConsistencyChoice;

/** The levels of consistency that a client has chosen for its connection. */
public final class ChosenLevels {
  private ConsistencyChoice ownConsistency = ConsistencyChoice.NONE;
  private ConsistencyChoice ofTransaction = ConsistencyChoice.NONE;
  private boolean readOnly;

  ChosenLevels() {}

  /** The levels set by CONSISTENCY. */
  public ConsistencyChoice ownConsistency() {
    return ownConsistency;
  }

  /** To be called for CONSISTENCY. */
  public void ownConsistency(ConsistencyChoice choice) {
    ownConsistency = choice;
  }

  /** The levels that AT gave to the open MULTI. */
  public ConsistencyChoice ofTransaction() {
    return ofTransaction;
  }

  /** To be called before a MULTI begins. */
  public void ofTransaction(ConsistencyChoice choice) {
    ofTransaction = choice;
  }

  /** Whether the last of READONLY and READWRITE was READONLY. */
  public boolean readOnly() {
    return readOnly;
  }

  /** To be called for READONLY and READWRITE. */
  public void readOnly(boolean value) {
    readOnly = value;
  }

  void reset() {
    readOnly = false;
    ownConsistency = ConsistencyChoice.NONE;
  }
}
