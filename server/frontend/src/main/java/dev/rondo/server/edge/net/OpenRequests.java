package dev.rondo.server.edge.net;

import dev.rondo.server.command.table.Command;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Bounds the work that pipelines have in flight on this node.
 *
 * <p>A request's deadline begins when it starts, and it waits behind all others that have started.
 * So an overloaded node leaves further requests in their sockets, where no deadline runs. The bound
 * follows the throughput, because a cluster that has just started is many times slower. Each client
 * may have a few requests in flight in any case: a bulk load cannot starve it, and its own replies
 * wake it.
 *
 * <p>A forwarded write passes the event loops up to six times, so it misses its deadline long
 * before the average request does. The bound therefore also falls, without a minimum, while an
 * iteration of a loop takes longer than a tick.
 *
 * <p>A <i>light</i> client causes less than half the work of the busiest one. Its requests wait
 * behind all requests in flight, here and on other nodes. So while there are light clients, or
 * requests have a limited wait, the bound falls as soon as the loops are late by milliseconds.
 * Thread-safe.
 */
public final class OpenRequests {
  /** The number of a client's requests in flight that do not count against the bound. */
  static final int FREE_REQUESTS = 4;

  /** The number of uncounted requests of a light client, whose web request may use a pipeline. */
  static final int FREE_LIGHT_REQUESTS = 16;

  /**
   * The requests per tick that show light clients. Health checks and monitoring alone make fewer.
   */
  private static final int MIN_LIGHT_REQUESTS = 3;

  /** An event loop counts as late beyond this time, because it then delays light clients. */
  static final long LATE_NANOS = 2_000_000;

  /**
   * A loop is also late beyond this fraction (1/n) of {@code max-request-wait}, because a request
   * that has started should end within about that time, too.
   */
  private static final int ITERATIONS_PER_WAIT = 8;

  /** The fixed weight of a request: it costs about as much as this many bytes of arguments. */
  static final long REQUEST_BYTES = 1 << 10;

  /** The lowest bound while the event loops keep up: even a slow cluster answers this in time. */
  static final long MIN_BYTES = 256 << 10;

  /** The highest bound per event loop: enough to keep a fast cluster busy. */
  static final long BYTES_PER_LOOP = 2 << 20;

  /** The bound is the work that the cluster answers in this number of ticks. */
  static final int TICKS_OF_WORK = 3;

  /** How much a bound below the minimum grows in each tick. */
  static final long STEP_BYTES = 16 << 10;

  /**
   * A client may have in flight this multiple of what is still free under the bound, so busy
   * clients get equal shares (Choudhury and Hahne's dynamic threshold). Otherwise each would keep
   * what it had taken first.
   */
  static final int SHARE_FACTOR = 8;

  /** The recent work of one client. Used only on its event loop. */
  static final class ClientWork {
    private long tick;
    private long bytes;
    private boolean isLight;

    private int freeRequests() {
      return isLight ? FREE_LIGHT_REQUESTS : FREE_REQUESTS;
    }
  }

  private final List<? extends Executor> loops;
  private final LongSupplier nanoClock;
  private final LongSupplier maxWaitMillis;
  private final LongSupplier forwarded;
  private final AtomicInteger waitingProbes = new AtomicInteger();
  private final long maxBytes;
  private final AtomicLong openedBytes = new AtomicLong();
  private final AtomicLong endedBytes = new AtomicLong();
  private volatile long limitBytes = MIN_BYTES;
  private long endedAtTick;
  private long forwardedAtTick;
  private volatile long ticks;

  /** The work of the busiest client in the last tick. */
  private volatile long busiestBytes;

  // Values of the current tick. They are estimates: threads may overwrite each other's updates.
  private volatile long mostBytes;
  private volatile boolean hasRefused;
  private volatile boolean isLate;
  private final LongAdder lightRequests = new LongAdder();

  /**
   * @param maxWaitMillis see {@link RequestWaits}
   * @param forwarded counts the commands that other nodes forward to this one
   */
  public OpenRequests(
      List<? extends Executor> loops,
      LongSupplier nanoClock,
      LongSupplier maxWaitMillis,
      LongSupplier forwarded) {
    this.forwarded = forwarded;
    this.nanoClock = nanoClock;
    this.maxWaitMillis = maxWaitMillis;
    this.loops = loops;
    this.maxBytes = loops.size() * BYTES_PER_LOOP;
  }

  /** Adapts the bound; to be called ten times per second, by one thread. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // only this thread changes the ticks
  public void tick() {
    long ended = endedBytes.get();
    boolean hasLight = lightRequests.sumThenReset() + lightForwarded() >= MIN_LIGHT_REQUESTS;
    long maxWaitNanos = TimeUnit.MILLISECONDS.toNanos(maxWaitMillis.getAsLong());
    boolean keepsDelayShort = hasLight || maxWaitNanos > 0;
    limitBytes = nextLimit(ended - endedAtTick, keepsDelayShort && hasRefused);
    endedAtTick = ended;
    busiestBytes = mostBytes;
    mostBytes = 0;
    hasRefused = false;
    ticks++;
    if (waitingProbes.get() == 0 && (openedBytes.get() > ended || limitBytes < MIN_BYTES)) {
      probe(hasLight ? LATE_NANOS : Math.max(LATE_NANOS, maxWaitNanos / ITERATIONS_PER_WAIT));
    }
  }

  /**
   * The commands forwarded to this node in the last tick if they are light, and otherwise 0. The
   * clients of all other nodes count as one client.
   */
  private long lightForwarded() {
    long before = forwardedAtTick;
    forwardedAtTick = forwarded.getAsLong();
    long commands = forwardedAtTick - before;
    return 2 * commands * REQUEST_BYTES < mostBytes ? commands : 0;
  }

  private long nextLimit(long answeredBytes, boolean keepsDelayShort) {
    long bound = limitBytes;
    if (waitingProbes.get() > 0) {
      return bound / 4;
    } else if (keepsDelayShort) {
      return isLate
          ? bound * 2 / 3
          : Math.min(maxBytes, bound + Math.max(STEP_BYTES / 4, bound / 16));
    } else if (bound < MIN_BYTES) {
      return Math.min(MIN_BYTES, bound + STEP_BYTES);
    }
    long wanted = Math.max(TICKS_OF_WORK * answeredBytes, bound / 2);
    return Math.max(MIN_BYTES, Math.min(maxBytes, wanted));
  }

  private void probe(long lateNanos) {
    long sentNanos = nanoClock.getAsLong();
    isLate = false;
    waitingProbes.set(loops.size());
    for (Executor loop : loops) {
      loop.execute(() -> {
        if (nanoClock.getAsLong() - sentNanos > lateNanos) {
          isLate = true;
        }
        waitingProbes.decrementAndGet();
      });
    }
  }

  /**
   * Whether a client with {@code openOfClient} requests in flight, which weigh {@code
   * bytesOfClient}, may start another.
   */
  boolean hasRoom(ClientWork client, int openOfClient, long bytesOfClient) {
    boolean hasRoom =
        openOfClient < client.freeRequests()
            || bytesOfClient < SHARE_FACTOR * (limitBytes - (openedBytes.get() - endedBytes.get()));
    if (!hasRoom && !hasRefused) {
      hasRefused = true;
    }
    return hasRoom;
  }

  /**
   * Records a new request of a client with {@code openOfClient} requests in flight, and returns how
   * many bytes it counts against the bound.
   */
  long weigh(ClientWork client, Command command, int openOfClient) {
    long bytes = REQUEST_BYTES + command.sizeBytes();
    long now = ticks;
    if (client.tick != now) {
      client.isLight = (client.tick == now - 1 ? 2 * client.bytes : 0) < busiestBytes;
      client.tick = now;
      client.bytes = 0;
    }
    client.bytes += bytes;
    if (client.isLight) {
      lightRequests.increment();
    }
    if (client.bytes > mostBytes) {
      mostBytes = client.bytes;
    }
    return openOfClient < client.freeRequests() ? 0 : bytes;
  }

  /**
   * Adds the weight of requests that have started; a negative number is for ones that have ended.
   */
  void changed(long byBytes) {
    (byBytes > 0 ? openedBytes : endedBytes).addAndGet(Math.abs(byBytes));
  }
}
