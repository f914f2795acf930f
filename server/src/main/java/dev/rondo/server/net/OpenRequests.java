package dev.rondo.server.net;

import dev.rondo.server.command.table.Command;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the work that pipelines have started on this node and that is not answered yet.
 *
 * <p>A request's deadline begins when it starts, and it waits behind all others that have started.
 * So an overloaded node leaves further requests in their sockets, where no deadline runs. Each
 * client may have a few open requests in any case: a bulk load cannot starve it, and its own
 * replies wake it. Thread-safe.
 */
public final class OpenRequests {
  /** A client's first open requests do not count. */
  static final int FREE_REQUESTS = 4;

  /** A request takes about as long as so many bytes of its arguments. */
  static final long REQUEST_BYTES = 1 << 10;

  /** A tenth of a second of work for a cluster, and enough to keep it busy. */
  static final long BYTES_PER_LOOP = 2 << 20;

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();

  public OpenRequests(int eventLoops) {
    this.maxBytes = eventLoops * BYTES_PER_LOOP;
  }

  /** Whether a client with so many open requests may start another. */
  boolean hasRoom(int openOfClient) {
    return openOfClient < FREE_REQUESTS || bytes.get() < maxBytes;
  }

  /** How much another request of a client with so many open ones counts, in bytes. */
  static long weigh(Command command, int openOfClient) {
    return openOfClient < FREE_REQUESTS ? 0 : REQUEST_BYTES + command.sizeBytes();
  }

  void changed(long byBytes) {
    bytes.addAndGet(byBytes);
  }
}
