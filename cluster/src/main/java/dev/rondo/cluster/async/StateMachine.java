package dev.rondo.cluster.async;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that makes decisions and leaves their execution to a driver. Each event is a
 * method of the subclass that changes the state and records actions. The driver calls the event and
 * {@link #takeActions} under its lock, and runs the actions without it. Not thread-safe.
 *
 * @param <A> has a method for each action
 */
public abstract class StateMachine<A> {
  private @Nullable Consumer<A> due;

  protected final void act(Consumer<A> action) {
    due = due == null ? action : due.andThen(action);
  }

  /** The actions since the last call, in their order. */
  public final Consumer<A> takeActions() {
    Consumer<A> taken = due;
    due = null;
    return taken == null ? _ -> {} : taken;
  }
}
