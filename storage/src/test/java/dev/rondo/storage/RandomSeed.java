package dev.rondo.storage;

import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The seed of a randomized test: {@code -Drondo.seed} if given. Otherwise it is fixed in an
 * ordinary build, so that results are reproducible, and fresh with -Pslow, to explore new inputs. A
 * process has one fresh seed, so a test that needs several counts up from it.
 *
 * <p>A test keeps a literal seed if its assertions may fail with others, or for mere filler data.
 */
public final class RandomSeed {

  public static final String PROPERTY = "rondo.seed";

  /** Leaves room to count up below {@link Long#MAX_VALUE}. */
  private static final long FRESH = ThreadLocalRandom.current().nextLong(1L << 62);

  /** The given or fresh seed, once a test has taken it. */
  private static volatile @Nullable Long taken;

  private RandomSeed() {}

  public static long get() {
    return get(1);
  }

  /** For a test that chooses the seed of an ordinary build. */
  public static long get(long fixed) {
    return get(fixed, false);
  }

  /**
   * For a test that has a soak mode.
   *
   * @param fixed the seed of an ordinary build
   * @param isSoak whether the seed is fresh even without -Pslow
   */
  public static long get(long fixed, boolean isSoak) {
    if (!Effort.IS_FULL && !isSoak && Long.getLong(PROPERTY) == null) {
      return fixed;
    }
    long seed = Long.getLong(PROPERTY, FRESH);
    taken = seed;
    return seed;
  }

  /** Adds a given or fresh seed to each failure. JUnit finds this class as a service. */
  public static final class Report implements AfterEachCallback {
    @Override
    public void afterEach(ExtensionContext context) {
      Long seed = taken;
      if (seed != null) {
        String options = (Effort.IS_FULL ? "-Pslow " : "") + "-D" + PROPERTY + "=" + seed;
        Throwable note = new Throwable("RandomSeed repeats its seed with " + options);
        note.setStackTrace(new StackTraceElement[0]);
        context.getExecutionException().ifPresent(failure -> failure.addSuppressed(note));
      }
    }
  }
}
