package dev.rondo.server.command.table;

import java.util.Locale;

/**
 * The flags of a command. The first group are Redis's, as {@code COMMAND INFO} shows them (Redis
 * command page COMMAND); the second group are internal to Rondo.
 */
public enum CommandFlag {
  WRITE,
  READONLY,
  DENYOOM,
  ADMIN,
  PUBSUB,
  NOSCRIPT,
  BLOCKING,
  LOADING,
  STALE,
  SKIP_MONITOR,
  SKIP_SLOWLOG,
  ASKING,
  FAST,
  NO_AUTH,
  /** May send something to replicas although it changes no data; COMMAND INFO hides it. */
  MAY_REPLICATE(false),
  NO_MANDATORY_KEYS,
  NO_ASYNC_LOADING,
  NO_MULTI,
  MOVABLEKEYS,
  ALLOW_BUSY,

  /**
   * Runs at once inside MULTI instead of being queued: MULTI, EXEC, DISCARD, WATCH, QUIT, RESET.
   */
  CONTROLS_TRANSACTION(false),
  /** Identifies EXEC: if it is refused, the transaction is discarded. */
  ENDS_TRANSACTION(false),
  /** Works on more than the keys it names, so that EXEC has to lock all keys while it runs. */
  WHOLE_KEYSPACE(false),
  /**
   * Counts all keys. A transaction runs as for {@link #WHOLE_KEYSPACE}, but may keep to one slot.
   */
  COUNTS_KEYS(false),

  /**
   * Describes the connections of a node, so it runs there even in a forwarded EXEC: CLIENT LIST.
   */
  ABOUT_CONNECTIONS(false),
  /** May be sent by a client that has subscriptions and speaks RESP2. */
  FOR_SUBSCRIBERS(false),
  /**
   * On the client port it concerns all live nodes, which its handler asks with {@code AllNodes}:
   * CLIENT KILL, SCRIPT LOAD. In a cluster's EXEC it runs after the commit.
   */
  EVERYWHERE(false),
  /**
   * In a cluster it runs on the node that was asked, whatever its keys: MIGRATE, which waits for
   * another server; ENTRY.
   */
  NEVER_FORWARDED(false),
  /**
   * Works on a whole collection in steps, so a node that forwards it waits longer: RENAME, DUMP.
   */
  MAY_TAKE_LONG(false),
  /** A preceding CLIENT CACHING still applies to the command after this one: CLIENT, MULTI. */
  KEEPS_CACHING_FLAG(false),
  /** In a cluster it is refused, as Redis Cluster refuses it: SWAPDB. */
  ONE_NODE_ONLY(false),
  /** A question of the doctor. Other nodes may send it, and the statistics omit it. */
  FOR_DOCTOR(false),
  /**
   * Takes something from its first key to another: in a cluster it runs on that key's coordinator.
   */
  MOVES(false);

  private final boolean shown;

  CommandFlag() {
    this(true);
  }

  CommandFlag(boolean shown) {
    this.shown = shown;
  }

  /** Whether COMMAND INFO shows it. */
  public boolean isShown() {
    return shown;
  }

  /** The name COMMAND INFO shows. */
  public String redisName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
