package dev.rondo.server.edge.net;

import dev.rondo.server.command.table.Command;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the work that pipelines have started on this node and that is not answered yet.
 *
 * <p>A request's deadline begins when it starts, and it waits behind all others that have started.
 * So an overloaded node leaves further requests in their sockets, where no deadline runs. The bound
 * follows the rate of the answers, because a cluster that has just started is many times slower.
 * Each client may have a few open requests in any case: a bulk load cannot starve it, and its own
 * replies wake it. Thread-safe.
 */
public final class OpenRequests {
  /** A client's first open requests do not count. */
  static final int FREE_REQUESTS = 4;

  /** A request takes about as long as so many bytes of its arguments. */
  static final long REQUEST_BYTES = 1 << 10;

  /** What even a slow cluster answers in time. */
  static final long MIN_BYTES = 256 << 10;

  /** Enough to keep a fast cluster busy. */
  static final long BYTES_PER_LOOP = 2 << 20;

  /** As much may be open as was answered in so many ticks. */
  static final int TICKS_OF_WORK = 3;

  private final long maxBytes;
  private final AtomicLong openedBytes = new AtomicLong();
  private final AtomicLong endedBytes = new AtomicLong();
  private volatile long limitBytes = MIN_BYTES;
  private long endedAtTick;

  public OpenRequests(int eventLoops) {
    this.maxBytes = eventLoops * BYTES_PER_LOOP;
  }

  /** Adapts the bound; to be called ten times a second, by one thread. */
  public void tick() {
    long ended = endedBytes.get();
    long wanted = Math.max(TICKS_OF_WORK * (ended - endedAtTick), limitBytes / 2);
    endedAtTick = ended;
    limitBytes = Math.max(MIN_BYTES, Math.min(maxBytes, wanted));
  }

  /** Whether a client with so many open requests may start another. */
  boolean hasRoom(int openOfClient) {
    return openOfClient < FREE_REQUESTS || openedBytes.get() - endedBytes.get() < limitBytes;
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
