package dev.rondo.cluster.keyspace;

import java.util.List;

/**
 * A change of a key as clients see it (Redis documentation, "Redis keyspace notifications"). There
 * is one constant for each event; events are compared by identity.
 */
public final class KeyEvent {
  /** The classes of events that clients can choose. */
  public enum Kind {
    /** Events of commands for all types. */
    GENERIC,
    STRING,
    LIST,
    SET,
    HASH,
    SORTED_SET,
    STREAM,
    /** A key has expired. */
    EXPIRED,
    /** A key was evicted. */
    EVICTED,
    /** A new key was created. */
    NEW,
    /** A client asked for a key that does not exist. */
    MISS
  }

  /** The key was deleted, or its last element was removed. */
  public static final KeyEvent DELETED = new KeyEvent(Kind.GENERIC, "del");

  /** The key has expired. */
  public static final KeyEvent EXPIRED = new KeyEvent(Kind.EXPIRED, "expired");

  /** The key was evicted because the data exceeded a limit. */
  public static final KeyEvent EVICTED = new KeyEvent(Kind.EVICTED, "evicted");

  /** Fields of the hash have expired (Redis 7.4). */
  public static final KeyEvent FIELDS_EXPIRED = new KeyEvent(Kind.HASH, "hexpired");

  /** The key did not exist before. */
  public static final KeyEvent NEW = new KeyEvent(Kind.NEW, "new");

  /** A client asked for the key, and it does not exist. */
  public static final KeyEvent MISSED = new KeyEvent(Kind.MISS, "keymiss");

  private final Kind kind;
  private final String name;
  private final List<KeyEvent> alone = List.of(this);

  /**
   * @param name as clients see it: lower case letters and {@code _}
   */
  public KeyEvent(Kind kind, String name) {
    this.kind = kind;
    this.name = name;
  }

  public Kind kind() {
    return kind;
  }

  public String name() {
    return name;
  }

  /** A list of this event. */
  public List<KeyEvent> alone() {
    return alone;
  }

  @Override
  public String toString() {
    return name;
  }
}
