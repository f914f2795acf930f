package dev.rondo.cluster.async;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import java.util.Collection;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Completes with a result once a number of parts have completed. The receiver of the result sees
 * everything that the parts did before.
 */
public final class AllOf<T extends @Nullable Object> implements Completion<Done> {
  private final T result;
  private final Completion<T> done;

  @GuardedBy("this")
  private int missing;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  /**
   * @param parts the number of parts; without any it completes at once
   */
  public AllOf(int parts, T result, Completion<T> done) {
    this.result = result;
    this.done = done;
    this.missing = parts;
    if (parts == 0) {
      done.success(result);
    }
  }

  /**
   * Starts a part for each item at once. If parts fail, {@code done} receives the first failure
   * after all parts have ended.
   */
  public static <I> void each(
      Collection<I> items, BiConsumer<I, Completion<Done>> part, Completion<Done> done) {
    AllOf<Done> all = new AllOf<>(items.size(), Done.DONE, done);
    items.forEach(item -> part.accept(item, all));
  }

  @Override
  public void success(Done part) {
    ended(null);
  }

  @Override
  public void enters(Stage stage) {
    done.enters(stage);
  }

  @Override
  public void failure(Throwable cause) {
    ended(cause);
  }

  private void ended(@Nullable Throwable cause) {
    Throwable first;
    synchronized (this) {
      failure = failure == null ? cause : failure;
      first = failure;
      if (--missing > 0) {
        return;
      }
    }
    if (first == null) {
      done.success(result);
    } else {
      done.failure(first);
    }
  }
}
