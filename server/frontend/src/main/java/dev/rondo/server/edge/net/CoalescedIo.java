package dev.rondo.server.edge.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the sockets of an event loop no more often than its {@link Coalescing} allows. Tasks and
 * timers do not wait for the next poll.
 */
final class CoalescedIo implements IoHandler {
  private final IoHandler io;
  private final Coalescing coalescing;
  private final LongSupplier nanoClock;
  private long polledNanos;

  /** The event loop's thread while it waits for the next poll. */
  private volatile @Nullable Thread parked;

  CoalescedIo(IoHandler io, Coalescing coalescing, LongSupplier nanoClock) {
    this.io = io;
    this.coalescing = coalescing;
    this.nanoClock = nanoClock;
  }

  @Override
  public int run(IoHandlerContext context) {
    long nowNanos = nanoClock.getAsLong();
    long intervalNanos = coalescing.intervalNanos(nowNanos);
    long dueNanos = polledNanos + intervalNanos;
    if (intervalNanos > 0 && dueNanos - nowNanos > 0) {
      park(context, dueNanos - nowNanos);
      nowNanos = nanoClock.getAsLong();
      if (dueNanos - nowNanos > 0) {
        return 0;
      }
    }
    polledNanos = nowNanos;
    return io.run(context);
  }

  /**
   * Sleeps until the next poll or task. The thread is published before the tasks are checked, so
   * that no wake-up is lost.
   */
  private void park(IoHandlerContext context, long nanos) {
    parked = Thread.currentThread();
    if (context.canBlock()) {
      // Netty's timers have an origin of their own; delayNanos converts to it
      LockSupport.parkNanos(Math.min(nanos, context.delayNanos(nanoClock.getAsLong())));
    }
    parked = null;
  }

  @Override
  public void wakeup() {
    Thread thread = parked;
    if (thread != null) {
      LockSupport.unpark(thread);
    }
    io.wakeup();
  }

  @Override
  public void initialize() {
    io.initialize();
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return io.register(handle);
  }

  @Override
  public void prepareToDestroy() {
    io.prepareToDestroy();
  }

  @Override
  public void destroy() {
    io.destroy();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return io.isCompatible(handleType);
  }
}
