package dev.rondo.client;

import org.jspecify.annotations.Nullable;

/**
 * A consistency level, at which a block of commands can run.
 *
 * {@snippet :
 * String state = Consistency.SERIAL.call(() -> redis.get("order:1"));
 * }
 *
 * <p>The level applies to each command that the calling thread sends within the block, through a
 * client of this library. It is sent with the command, as {@code AT level command}, and is no state
 * of the connection. So no other user of the connection gets it, and no reconnect loses it. A
 * transaction runs at the level of its MULTI.
 */
public final class Consistency {
  /** One replica. */
  public static final Consistency ONE = new Consistency("ONE");

  /** A majority of the replicas; Rondo's default. */
  public static final Consistency QUORUM = new Consistency("QUORUM");

  /** As {@link #QUORUM}, and a read is final: it tells the outcome of a write that timed out. */
  public static final Consistency SERIAL = new Consistency("SERIAL");

  /** All replicas. */
  public static final Consistency ALL = new Consistency("ALL");

  /** One replica in the node's own data centre. */
  public static final Consistency LOCAL_ONE = new Consistency("LOCAL_ONE");

  /** A majority in the node's own data centre. */
  public static final Consistency LOCAL_QUORUM = new Consistency("LOCAL_QUORUM");

  /** As {@link #SERIAL}, within the node's own data centre. */
  public static final Consistency LOCAL_SERIAL = new Consistency("LOCAL_SERIAL");

  /** A majority in each data centre. */
  public static final Consistency EACH_QUORUM = new Consistency("EACH_QUORUM");

  private static final ScopedValue<Consistency> CHOSEN = ScopedValue.newInstance();

  private final String name;

  private Consistency(String name) {
    this.name = name;
  }

  /** Returns the level that requires a number of replicas. */
  public static Consistency ofReplicas(int replicas) {
    if (replicas < 1) {
      throw new IllegalArgumentException("a level needs at least one replica");
    }
    return new Consistency(Integer.toString(replicas));
  }

  /** Runs a block at this level, and returns its result. The innermost block decides. */
  public <T extends @Nullable Object, X extends Throwable> T call(
      ScopedValue.CallableOp<T, X> block) throws X {
    return ScopedValue.where(CHOSEN, this).call(block);
  }

  /** Runs a block at this level. The innermost block decides. */
  public void run(Runnable block) {
    ScopedValue.where(CHOSEN, this).run(block);
  }

  /** Returns the level of the block that this thread is in. */
  static @Nullable Consistency chosen() {
    return CHOSEN.isBound() ? CHOSEN.get() : null;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Consistency level && name.equals(level.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  /** Returns the level as Rondo's commands name it. */
  @Override
  public String toString() {
    return name;
  }
}
