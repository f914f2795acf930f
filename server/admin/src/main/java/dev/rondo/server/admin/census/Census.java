package dev.rondo.server.admin.census;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.server.admin.capacity.BigKeys;
import dev.rondo.server.admin.doctor.Inquiry;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.storage.store.Store;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts this node's {@link Share} of the keys when somebody asks, and reuses the result for some
 * time. A flush or another share ends it at once. Thread-safe.
 */
public final class Census {
  private static final long MIN_REUSE_MILLIS = 5_000;
  private static final long MAX_REUSE_MILLIS = 3_600_000;

  /** How long a result is reused, as a multiple of the time that its count took. */
  private static final int REUSE_FACTOR = 20;

  /** A small store is counted within this time, so its first answer is complete. */
  private static final int WAIT_MILLIS = Inquiry.PATIENCE_MILLIS / 2;

  private final Store store;
  private final BigKeys bigKeys;
  private final Supplier<Layout> layout;
  private final InstantSource clock;

  @GuardedBy("this")
  private @Nullable CensusPass latest;

  /** A complete pass, which answers while the latest one is in progress. */
  @GuardedBy("this")
  private @Nullable CensusPass previous;

  public Census(Store store, BigKeys bigKeys, Supplier<Layout> layout, InstantSource clock) {
    this.store = store;
    this.bigKeys = bigKeys;
    this.layout = layout;
    this.clock = clock;
  }

  /** The result when the count is complete, or what it has found after a moment. */
  public CompletableFuture<Prefixes> result() {
    return refresh()
        .end()
        .copy()
        .completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApply(_ -> present());
  }

  /** Counts if that is due, and returns the percentage of the share that the result covers. */
  public long searchedPercent() {
    var _ = refresh();
    Prefixes result = present();
    return result.slots() == result.ownSlots() ? 100 : 100 * result.slots() / result.ownSlots();
  }

  private synchronized CensusPass refresh() {
    Share share = Share.of(layout.get());
    CensusPass pass = latest;
    if (pass != null && pass.isValidFor(share)) {
      if (!pass.isComplete()
          || Math.abs(clock.millis() - pass.endedMillis())
              < Math.clamp(REUSE_FACTOR * pass.tookMillis(), MIN_REUSE_MILLIS, MAX_REUSE_MILLIS)) {
        return pass;
      }
      previous = pass;
    } else {
      previous = null;
    }
    CensusPass next = new CensusPass(store, bigKeys.search(), share, clock);
    latest = next;
    next.start();
    return next;
  }

  private synchronized Prefixes present() {
    CensusPass pass = Objects.requireNonNull(latest);
    return (pass.isComplete() || previous == null ? pass : previous).result();
  }
}
