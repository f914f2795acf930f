package dev.rondo.cluster.network.peer;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.storage.Completion;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The outcome of a request whose sender needs only the reply. Without a reply of its type, the
 * failure is of kind UNAVAILABLE.
 *
 * @param whenSlow see {@link Requests.Outcome#slow}
 * @param isNeeded see {@link Requests.Outcome#retriesUntilDeadline}
 */
public record ReplyCallback<R extends Message.Reply>(
    Class<R> type, Completion<R> done, BooleanSupplier isNeeded, Runnable whenSlow)
    implements Requests.Outcome {

  /** Creates the callback of a request that fails at once if it cannot be sent. */
  public ReplyCallback(Class<R> type, Completion<R> done) {
    this(type, done, () -> false, () -> {});
  }

  /**
   * Creates the callback of a request that is not resent, with an action for the reply and another
   * for any failure.
   */
  public ReplyCallback(Class<R> type, Consumer<R> replied, Runnable failed) {
    this(type, Completions.of(replied, _ -> failed.run()));
  }

  /** Throws a failure of kind UNAVAILABLE unless a replica has answered OK. */
  public static void requireOk(Message.Status status) {
    if (status != Message.Status.OK) {
      throw ClusterException.unavailable("another replica answered " + status);
    }
  }

  @Override
  public void replied(Message.Reply reply) {
    if (type.isInstance(reply)) {
      done.success(type.cast(reply));
    } else {
      done.failure(ClusterException.unavailable("another node sent an unexpected reply"));
    }
  }

  @Override
  public void failed(Requests.Failure failure) {
    done.failure(ClusterException.unavailable("another replica did not answer: " + failure));
  }

  @Override
  public boolean retriesUntilDeadline() {
    return isNeeded.getAsBoolean();
  }

  @Override
  public void slow() {
    whenSlow.run();
  }
}
