package dev.rondo.cluster;

import com.google.errorprone.annotations.FormatMethod;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that a rule of the protocol does not hold, which is a bug. The checks are always on. The
 * caller logs it here and takes the safe way out, so that one key cannot stop a node.
 */
public final class Invariants {
  private static final Logger LOG = LoggerFactory.getLogger(Invariants.class);

  /** The observer of each thread, because simulations run in parallel, each on one thread. */
  private static final ThreadLocal<@Nullable Consumer<String>> OBSERVER = new ThreadLocal<>();

  private Invariants() {}

  /**
   * Logs a violation as an error, and passes it to this thread's observer.
   *
   * @param what a format string, as for {@link String#format}
   */
  @FormatMethod
  public static void violated(String what, Object... details) {
    String text = what.formatted(details);
    LOG.error("a protocol invariant is violated, which is a bug: {}", text);
    Consumer<String> observer = OBSERVER.get();
    if (observer != null) {
      observer.accept(text);
    }
  }

  /** Sets the receiver of the violations that this thread finds; null for none. */
  public static void observe(@Nullable Consumer<String> observer) {
    OBSERVER.set(observer);
  }
}
