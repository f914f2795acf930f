package dev.rondo.server.keyspace.blocking;

import dev.rondo.cluster.async.Scheduler;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One client in a blocking command; changed only by {@link BlockedClients}, under its lock. */
final class BlockedClient {
  /** The state of the client. */
  enum State {
    /** The client's first attempt waits until earlier clients are served. */
    NEW,
    /** An attempt is in progress. */
    TRYING,
    /** The client's last attempt found nothing. */
    WAITING,
    /** The client has its reply, or has disconnected. */
    DONE
  }

  /** How a wait ends without success. */
  enum End {
    TIMEOUT,
    UNBLOCKED,
    GONE
  }

  /** The queues of a key, and a position in one of them. */
  private static final long TARGET_BYTES = 640;

  final BlockingCall call;
  final List<WaitTarget> waitTargets;
  final List<ClientQueue> queues = new ArrayList<>();
  final long startNanos;
  final long sizeBytes;
  State state = State.NEW;

  /** Whether the present attempt was caused by a change. */
  boolean woken;

  /** Whether the present attempt was caused by a timer. */
  boolean repeating;

  /** Whether another change came during the attempt. */
  boolean again;

  /** Whether an attempt has found nothing. */
  boolean blocked;

  /** How the wait ends if the present attempt finds nothing. */
  @Nullable End end;

  /** The timeout, measured from the start; {@link Long#MAX_VALUE} for never. */
  long timeoutNanos = Long.MAX_VALUE;

  Scheduler.@Nullable Timer timer;

  BlockedClient(BlockingCall call, long startNanos) {
    this.call = call;
    this.startNanos = startNanos;
    this.waitTargets = call.keys().stream().map(key -> new WaitTarget(key, call.type())).toList();
    this.sizeBytes =
        call.keys().stream().mapToLong(key -> TARGET_BYTES + 2L * key.bytes().length).sum();
  }

  long leftNanos(long nowNanos) {
    return timeoutNanos == Long.MAX_VALUE ? Long.MAX_VALUE : timeoutNanos - (nowNanos - startNanos);
  }
}
