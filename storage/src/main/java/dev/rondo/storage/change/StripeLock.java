package dev.rondo.storage.change;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;

/**
 * A reentrant lock with a version. {@code ReentrantLock} stores a reference to its owner, which
 * costs a barrier of the collector for each use; this one stores the thread's number.
 */
final class StripeLock extends AbstractQueuedSynchronizer {

  private static final long serialVersionUID = 1L;

  /** No thread has this number. */
  private static final long NO_THREAD = 0;

  private static final AtomicLongFieldUpdater<StripeLock> VERSION =
      AtomicLongFieldUpdater.newUpdater(StripeLock.class, "version");

  /** Another thread may see a stale value, but never its own number. */
  private long owner = NO_THREAD;

  private int holds;

  private volatile long version;

  void lock() {
    acquire(1);
  }

  long version() {
    return version;
  }

  /** Reads both ends of this object, which may be in two lines of the CPU cache. */
  long touch() {
    return getState() + version;
  }

  /** Only for the holder. A row's latch publishes the version with the change. */
  void advanceVersion() {
    VERSION.lazySet(this, version + 1);
  }

  /** Waits until the present holder, if any, has unlocked. */
  void awaitUnlock() {
    if (getState() != 0) {
      lock();
      unlock();
    }
  }

  boolean tryLock() {
    return tryAcquire(1);
  }

  void unlock() {
    var unused = release(1);
  }

  @Override
  protected boolean tryAcquire(int one) {
    long thread = Thread.currentThread().getId();
    if (owner != thread && !compareAndSetState(0, 1)) {
      return false;
    }
    owner = thread;
    holds++;
    return true;
  }

  @Override
  protected boolean tryRelease(int one) {
    if (owner != Thread.currentThread().getId()) {
      throw new IllegalMonitorStateException();
    }
    if (--holds > 0) {
      return false;
    }
    owner = NO_THREAD;
    setState(0);
    return true;
  }
}
