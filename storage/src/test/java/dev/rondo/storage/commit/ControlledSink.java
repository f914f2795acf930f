package dev.rondo.storage.commit;

import dev.rondo.storage.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A sink that records its calls, and fails or blocks on demand. */
public final class ControlledSink implements BatchSink {
  /** What it was asked to write, and by which thread. */
  record Written(int operations, String thread) {}

  public final List<Written> written = Collections.synchronizedList(new ArrayList<>());
  public final AtomicInteger syncs = new AtomicInteger();
  public volatile boolean failing;
  public volatile boolean failingSync;

  /** As {@link #failing}, but the log can still be forced. */
  public volatile boolean failingWrite;

  /** Whether a write has come to the gate. */
  volatile boolean held;

  private volatile @Nullable CountDownLatch gate;
  private @Nullable BatchSink inner;

  /** Puts this before another sink; without one, what is written goes nowhere. */
  public BatchSink around(BatchSink real) {
    inner = real;
    return this;
  }

  /** From now on, writes wait until the latch answered is opened. */
  public CountDownLatch hold() {
    CountDownLatch latch = new CountDownLatch(1);
    gate = latch;
    return latch;
  }

  @Override
  public void write(OpenBatch.Taken batch) {
    CountDownLatch latch = gate;
    if (latch != null) {
      awaitOpen(latch);
    }
    if (failing || failingWrite) {
      throw StoreException.io("write failed", new IOException("no such luck"));
    }
    written.add(new Written(batch.operations().size(), Thread.currentThread().getName()));
    if (inner != null) {
      inner.write(batch);
    }
  }

  private void awaitOpen(CountDownLatch latch) {
    try {
      held = true;
      if (!latch.await(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the test never opened the gate");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void probe() {
    if (failing) {
      throw StoreException.io("write failed", new IOException("no such luck"));
    }
    if (inner != null) {
      inner.probe();
    }
  }

  @Override
  public void sync() {
    if (failing || failingSync) {
      throw StoreException.io("sync failed", new IOException("no such luck"));
    }
    syncs.incrementAndGet();
    if (inner != null) {
      inner.sync();
    }
  }
}
