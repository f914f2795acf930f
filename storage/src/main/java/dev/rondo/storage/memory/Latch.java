package dev.rondo.storage.memory;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.locks.LockSupport;

/**
 * A lock for very short work, in the object that it guards. Not reentrant, and not fair.
 *
 * <p>Once threads have competed for a monitor, the JVM keeps it apart from its object, where no
 * {@link Prefetcher} reaches it.
 */
abstract class Latch {
  private static final AtomicIntegerFieldUpdater<Latch> HOLDERS =
      AtomicIntegerFieldUpdater.newUpdater(Latch.class, "holders");

  /** How often to spin: a few microseconds. A holder that takes longer was probably descheduled. */
  private static final int SPINS = 200;

  private static final long PAUSE_NANOS = 20_000;

  private volatile int holders;

  final void lock() {
    if (!HOLDERS.compareAndSet(this, 0, 1)) {
      await();
    }
  }

  private void await() {
    for (long tries = 0; holders != 0 || !HOLDERS.compareAndSet(this, 0, 1); tries++) {
      if (tries < SPINS) {
        Thread.onSpinWait();
      } else {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  final void unlock() {
    HOLDERS.lazySet(this, 0);
  }
}
