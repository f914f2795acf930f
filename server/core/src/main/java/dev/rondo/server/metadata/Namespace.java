package dev.rondo.server.metadata;

/** The parts of the metadata, each with its own keys. The ordinal is stored, so append new ones. */
public enum Namespace {
  NAMES(500),
  SETTINGS(500),
  STATES(500),
  EVENTS(500),
  COMMANDS(500),
  USERS(10_000),
  FUNCTIONS(10_000),

  /** Fingerprints of the passwords and rules that users have had. */
  CREDENTIAL_HISTORY(20_000),

  /** For each node, fingerprints of the users in its configuration. */
  CONFIGURED_USERS(500),

  /** Settings that last until all nodes have stopped; not written to the disk. */
  TRANSIENT_SETTINGS(500),

  /** Each node's latest change of each user. They are dropped with the user's tombstone. */
  USER_VERSIONS(Integer.MAX_VALUE);

  /** In {@link #FUNCTIONS}, the key whose item removes all older ones. No library has this name. */
  public static final String FLUSH_KEY = "";

  private final int limit;

  Namespace(int limit) {
    this.limit = limit;
  }

  /** The maximum number of items that {@linkplain #mayDrop may be dropped}; the oldest go first. */
  public int limit() {
    return limit;
  }

  /** Users and functions are never dropped, only their tombstones. */
  boolean mayDrop(String key, Item item) {
    return switch (this) {
      case USERS -> item.text() == null;
      case FUNCTIONS -> item.text() == null && !key.equals(FLUSH_KEY);
      default -> true;
    };
  }
}
