package dev.rondo.cluster.request.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardRenewal;
import dev.rondo.cluster.network.transport.ForwardMessages.ForwardRenewalReply;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The fences of the batches that this node receives. Thread-safe. */
public final class Fences {
  /**
   * A step of the wall clock of this size may mean that the machine was suspended, which stops the
   * monotonic clock.
   */
  private static final long SUSPENDED_NANOS = 50_000_000;

  /**
   * How long after a suspension new batches get no first grant. Old batches may look new until
   * their connections have drained or broken.
   */
  private static final long DISTRUST_MILLIS = 10_000;

  /** A time until which a fence is open, unless the machine is suspended. */
  private record Grant(long untilMillis, long machineOffsetNanos) {}

  private final ClusterState state;
  private final Requests requests;
  private final Timers timers;
  private final LongUnaryOperator machineOffset;

  /** The fences of the batches that were not answered at once. */
  private final Queue<BatchFence> unanswered = new ConcurrentLinkedQueue<>();

  /** Whether a write has met an expired fence since the last tick. */
  private final AtomicBoolean isLate = new AtomicBoolean();

  private volatile long lastOffsetNanos;
  private volatile long trustedFromMillis = Long.MIN_VALUE;

  /**
   * @param machineOffset the difference between the wall clock and a time of the monotonic clock,
   *     in nanoseconds
   */
  public Fences(
      ClusterState state, Requests requests, Timers timers, LongUnaryOperator machineOffset) {
    this.state = state;
    this.requests = requests;
    this.timers = timers;
    this.machineOffset = machineOffset;
    this.lastOffsetNanos = offsetNanos();
  }

  /**
   * The fence of a batch that has just arrived. A relayed batch comes without a grant, because this
   * node cannot measure how long it has waited at the relay, which may have been suspended.
   */
  public Fence of(NodeId sender, ForwardMessages.ForwardBatch batch, boolean isRelayed) {
    long offsetNanos = offsetNanos();
    if (Math.abs(offsetNanos - lastOffsetNanos) >= SUSPENDED_NANOS) {
      trustedFromMillis = timers.monotonicMillis() + DISTRUST_MILLIS;
      lastOffsetNanos = offsetNanos;
    }
    long untilMillis =
        isRelayed || batch.sentMillis() < trustedFromMillis
            ? Long.MIN_VALUE
            : batch.sentMillis() + FenceGrants.FIRST_MILLIS;
    return new BatchFence(sender, batch.id(), new Grant(untilMillis, offsetNanos));
  }

  /** Includes a fence in {@link #tick} until its batch is answered. */
  public void watch(Fence fence, BooleanSupplier isAnswered) {
    if (fence instanceof BatchFence own && !isAnswered.getAsBoolean()) {
      own.isAnswered = isAnswered;
      unanswered.add(own);
    }
  }

  /**
   * Renews all expired fences once a write has met one; called every 10 to 50 ms. A client's writes
   * run in their order. If each write renewed its fence only in its turn, a backlog would advance
   * by one batch per round trip, and never end.
   */
  public void tick() {
    unanswered.removeIf(fence -> fence.isClosed || fence.isAnswered.getAsBoolean());
    if (isLate.getAndSet(false)) {
      unanswered.stream().filter(fence -> !fence.isOpen()).forEach(fence -> fence.renew(List.of()));
    }
  }

  private long offsetNanos() {
    return machineOffset.applyAsLong(timers.nowNanos());
  }

  private final class BatchFence implements Fence {
    private final NodeId sender;
    private final long batchId;
    private volatile Grant grant;
    private volatile boolean isClosed;
    private BooleanSupplier isAnswered = () -> true;

    /** The completions that wait for the renewal in flight; null if none is in flight. */
    @GuardedBy("this")
    private @Nullable List<Completion<Done>> waiting;

    BatchFence(NodeId sender, long batchId, Grant grant) {
      this.sender = sender;
      this.batchId = batchId;
      this.grant = grant;
    }

    private boolean isOpen() {
      Grant last = grant;
      return timers.monotonicMillis() < last.untilMillis()
          && Math.abs(offsetNanos() - last.machineOffsetNanos()) < SUSPENDED_NANOS;
    }

    @Override
    public void check() {
      if (isOpen()) {
        return;
      }
      if (isClosed) {
        throw new ClosedException();
      }
      isLate.set(true);
      renew(List.of());
      throw new LeaseEndedException("the node that forwarded the command did not answer");
    }

    @Override
    public void await(Completion<Done> done) {
      if (isOpen()) {
        done.success(Done.DONE);
      } else if (isClosed) {
        done.failure(new ClosedException());
      } else {
        renew(List.of(done));
      }
    }

    private void renew(List<Completion<Done>> waiters) {
      synchronized (this) {
        if (waiting != null) {
          waiting.addAll(waiters);
          return;
        }
        waiting = new ArrayList<>(waiters);
      }
      long askedMillis = timers.monotonicMillis();
      long offsetNanos = offsetNanos();
      Completion<ForwardRenewalReply> answered =
          Completions.of(
              reply -> {
                grant = new Grant(askedMillis + reply.grantedMillis(), offsetNanos);
                isClosed = reply.grantedMillis() == 0;
                takeWaiting().forEach(this::await);
              },
              cause -> takeWaiting().forEach(done -> done.failure(cause)));
      requests.send(
          sender,
          state.addressOf(sender),
          ConnectionClass.DATA,
          timers.deadlineIn(FenceGrants.RENEWAL_MILLIS),
          id -> new ForwardRenewal(id, batchId),
          new ReplyCallback<>(ForwardRenewalReply.class, answered));
    }

    private synchronized List<Completion<Done>> takeWaiting() {
      List<Completion<Done>> taken = Objects.requireNonNull(waiting);
      waiting = null;
      return taken;
    }
  }
}
