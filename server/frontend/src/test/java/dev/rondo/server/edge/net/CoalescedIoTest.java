package dev.rondo.server.edge.net;

import static dev.rondo.storage.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When an event loop polls. Its clock stands still, and its interval is longer than any test. */
final class CoalescedIoTest {
  private static final long INTERVAL_NANOS = Duration.ofHours(1).toNanos();

  private record Context(boolean canBlock, long timerNanos) implements IoHandlerContext {
    @Override
    public long delayNanos(long currentTimeNanos) {
      return timerNanos;
    }

    @Override
    public long deadlineNanos() {
      return -1;
    }
  }

  private static final Context IDLE = new Context(true, Long.MAX_VALUE);

  /** Reports one event for each poll. */
  private static final class Sockets implements IoHandler {
    @Override
    public int run(IoHandlerContext context) {
      return 1;
    }

    @Override
    public IoRegistration register(IoHandle handle) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void wakeup() {}

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
      return false;
    }
  }

  private long nowNanos;
  private final Coalescing coalescing = new Coalescing(() -> INTERVAL_NANOS, 0);
  private final CoalescedIo io = new CoalescedIo(new Sockets(), coalescing, () -> nowNanos);

  @BeforeEach
  void beginToCoalesce() {
    coalescing.count();
    nowNanos = Coalescing.WINDOW_NANOS - 1;
    assertThat(io.run(IDLE)).isOne();
    nowNanos++;
  }

  @Test
  void tasksAndTimersRunWithoutAPoll() {
    assertThat(io.run(new Context(false, Long.MAX_VALUE))).isZero();
    assertThat(io.run(new Context(true, 0))).isZero();
  }

  @Test
  void taskOfAnotherThreadEndsTheWait() throws Exception {
    FutureTask<Integer> events = new FutureTask<>(() -> io.run(IDLE));
    Thread loop = new Thread(events);
    loop.setDaemon(true);
    loop.start();
    await().until(() -> loop.getState() == Thread.State.TIMED_WAITING);

    io.wakeup();

    assertThat(events.get(1, TimeUnit.MINUTES)).isZero();
  }

  @Test
  void pollsAtOnceWhenTheLoadHasEnded() {
    nowNanos += Coalescing.WINDOW_NANOS;
    assertThat(io.run(new Context(false, 0))).isZero();
    nowNanos += Coalescing.WINDOW_NANOS;

    assertThat(io.run(IDLE)).isOne();
  }
}
