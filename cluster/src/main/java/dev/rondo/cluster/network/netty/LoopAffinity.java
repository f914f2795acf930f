package dev.rondo.cluster.network.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop that serves an accepted connection. It runs the connection's tasks in order, and
 * moves its channel to the loop that the {@link LoopBalancer} assigns. Tasks wait during a move, so
 * only one thread at a time works for the connection.
 *
 * <p>{@link #execute} and {@link #inEventLoop} may be called on any thread, the rest only on the
 * connection's loop.
 */
public final class LoopAffinity implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(LoopAffinity.class);

  /**
   * A move costs about as much as a request. So a connection must be used this often before its
   * first move, and between two attempts.
   */
  public static final int USES_PER_MOVE = 16;

  private final Channel channel;
  private final LoopBalancer balancer;
  private final LoopBalancer.Kind kind;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Runnable runOldest = this::runOldest;

  /** Null during a move. */
  private volatile @Nullable EventLoop loop;

  private EventLoop assigned;

  /** How many loops were in use at that assignment. New connections are accepted by all. */
  private int assignedAmong;

  private int uses;
  private boolean isMoving;

  /**
   * @param loop the channel's event loop
   */
  public LoopAffinity(
      Channel channel, EventLoop loop, LoopBalancer balancer, LoopBalancer.Kind kind) {
    this.channel = channel;
    this.loop = loop;
    this.assigned = loop;
    this.balancer = balancer;
    this.assignedAmong = balancer.size();
    this.kind = kind;
  }

  /** The loop that serves the connection; not during a move. */
  EventLoop loop() {
    return Objects.requireNonNull(loop);
  }

  /** Whether the calling thread serves the connection. */
  public boolean inEventLoop() {
    EventLoop serving = loop;
    return serving != null && serving.inEventLoop();
  }

  /** Runs a task on the connection's loop, after the earlier ones and never at once. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    EventLoop serving = loop;
    if (serving != null) {
      schedule(serving);
    }
  }

  private void schedule(EventLoop serving) {
    try {
      serving.execute(runOldest);
    } catch (RejectedExecutionException _) {
      LOG.debug("the event loops ended before the connection with {}", channel.remoteAddress());
      tasks.clear();
    }
  }

  /** Does nothing on a loop that the connection has left: its arrival schedules all tasks again. */
  private void runOldest() {
    Runnable task = inEventLoop() ? tasks.poll() : null;
    if (task != null) {
      task.run();
    }
  }

  /** Counts a use of the connection, and returns whether it is time to {@link #move}. */
  public boolean isDueToMove() {
    if (uses < USES_PER_MOVE) {
      uses++;
      return false;
    }
    int inUse = balancer.inUse();
    if (inUse != assignedAmong) {
      assignedAmong = inUse;
      assigned = balancer.next(kind, inUse);
    }
    if (assigned.equals(loop) || isMoving || !channel.isActive()) {
      return false;
    }
    uses = 0;
    return true;
  }

  /**
   * Moves the channel to its assigned loop, if it can.
   *
   * @param isSettled whether the old loop has finished its work for the connection; if not, the
   *     connection stays
   * @param ended runs on the loop that serves the connection afterwards, before any other work for
   *     it. It must check whether the channel is closed, because Netty does not report that during
   *     a move
   */
  public void move(BooleanSupplier isSettled, Runnable ended) {
    isMoving = true;
    EventLoop old = channel.eventLoop();
    channel
        .deregister()
        .addListener(_ -> {
          // Netty deregisters in a later task, so requests may have arrived meanwhile.
          if (isSettled.getAsBoolean() && hasSentAll()) {
            loop = null;
            old.execute(
                () -> register(assigned, ended)); // behind Netty's own tasks for the channel
          } else {
            register(old, ended); // at once, because an unregistered channel cannot write
          }
        });
  }

  private boolean hasSentAll() {
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    return unsent != null && unsent.isEmpty();
  }

  private void register(EventLoop target, Runnable ended) {
    if (channel.isOpen()) {
      var _ =
          target.register(
              new DefaultChannelPromise(channel, target).addListener(_ -> arrive(ended)));
    } else {
      arrive(ended);
    }
  }

  private void arrive(Runnable ended) {
    EventLoop serving = channel.eventLoop();
    isMoving = false;
    loop = serving;
    ended.run();
    if (channel.isOpen()) {
      channel.flush(); // a new registration does not wait for the socket to take the rest
    } else {
      channel.pipeline().fireChannelUnregistered(); // releases the handlers
    }
    for (int i = tasks.size(); i > 0; i--) {
      schedule(serving);
    }
  }
}
