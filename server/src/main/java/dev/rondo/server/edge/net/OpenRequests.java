package dev.rondo.server.edge.net;

import dev.rondo.server.command.table.Command;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the work that pipelines have started on this node and that is not answered yet.
 *
 * <p>A request's deadline begins when it starts, and it waits behind all others that have started.
 * So an overloaded node leaves further requests in their sockets, where no deadline runs. The bound
 * follows the rate of the answers, because a cluster that has just started is many times slower.
 * Each client may have a few open requests in any case: a bulk load cannot starve it, and its own
 * replies wake it.
 *
 * <p>A forwarded write passes the event loops up to six times, so it misses its deadline long
 * before the average request does. The bound therefore also falls, without a minimum, while an
 * iteration of a loop takes longer than a tick. Thread-safe.
 */
public final class OpenRequests {
  /** A client's first open requests do not count. */
  static final int FREE_REQUESTS = 4;

  /** A request takes about as long as so many bytes of its arguments. */
  static final long REQUEST_BYTES = 1 << 10;

  /** What even a slow cluster answers in time, unless its event loops are late. */
  static final long MIN_BYTES = 256 << 10;

  /** Enough to keep a fast cluster busy. */
  static final long BYTES_PER_LOOP = 2 << 20;

  /** As much may be open as was answered in so many ticks. */
  static final int TICKS_OF_WORK = 3;

  /** A bound below the minimum grows by so much in each tick. */
  static final long STEP_BYTES = 16 << 10;

  /**
   * A client may have so many times what is still free, so busy clients get equal shares (Choudhury
   * and Hahne's dynamic threshold). Otherwise each would keep what it had taken first.
   */
  static final int SHARE_FACTOR = 8;

  private final List<? extends Executor> loops;
  private final AtomicInteger waitingProbes = new AtomicInteger();
  private final long maxBytes;
  private final AtomicLong openedBytes = new AtomicLong();
  private final AtomicLong endedBytes = new AtomicLong();
  private volatile long limitBytes = MIN_BYTES;
  private long endedAtTick;

  public OpenRequests(List<? extends Executor> loops) {
    this.loops = loops;
    this.maxBytes = loops.size() * BYTES_PER_LOOP;
  }

  /** Adapts the bound; to be called ten times a second, by one thread. */
  public void tick() {
    long bound = limitBytes;
    long ended = endedBytes.get();
    long wanted = Math.max(TICKS_OF_WORK * (ended - endedAtTick), bound / 2);
    endedAtTick = ended;
    if (waitingProbes.get() > 0) {
      limitBytes = bound / 4;
      return;
    }
    limitBytes =
        bound < MIN_BYTES
            ? Math.min(MIN_BYTES, bound + STEP_BYTES)
            : Math.max(MIN_BYTES, Math.min(maxBytes, wanted));
    if (openedBytes.get() > ended || bound < MIN_BYTES) {
      waitingProbes.set(loops.size());
      loops.forEach(loop -> loop.execute(waitingProbes::decrementAndGet));
    }
  }

  /** Whether a client may start another request beside so many, which count so many bytes. */
  boolean hasRoom(int openOfClient, long bytesOfClient) {
    return openOfClient < FREE_REQUESTS
        || bytesOfClient < SHARE_FACTOR * (limitBytes - (openedBytes.get() - endedBytes.get()));
  }

  /** How much another request of a client with so many open ones counts, in bytes. */
  static long weigh(Command command, int openOfClient) {
    return openOfClient < FREE_REQUESTS ? 0 : REQUEST_BYTES + command.sizeBytes();
  }

  /** Requests have started, or with a negative number ended. */
  void changed(long byBytes) {
    (byBytes > 0 ? openedBytes : endedBytes).addAndGet(Math.abs(byBytes));
  }
}
