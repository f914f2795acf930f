package dev.rondo.server.edge.net;

import dev.rondo.cluster.network.netty.CommitGates;
import dev.rondo.cluster.network.netty.CorrectedEpoll;
import dev.rondo.cluster.network.netty.LoopBalancer;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.storage.store.Store;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The threads that serve clients and other nodes.
 *
 * <p>By default there is one fewer than the CPUs. The table, the collectors and the system need a
 * CPU, too. With two loops on two cores, one waits for a time slice so often that the 99th
 * percentile of the latency is two to three times as high. The cost: on two cores, a second loop
 * serves up to 50% more pipelined requests.
 */
public final class EventLoops implements AutoCloseable {
  private static final int MAX_QUIET_SECONDS = 5;

  private final EventLoopGroup group;
  private final EventLoopGroup gossip;
  private final CommitGates gates;
  private final LoopBalancer balancer;
  private final Map<Executor, Coalescing> coalescings = new HashMap<>();

  /** Used only on the gossip loop. */
  private long noticedFailures;

  /**
   * @param count the number of event loops for clients and for data of other nodes; there is one
   *     more for gossip, which must not wait for them
   * @param store is committed at the end of their iterations
   * @param pollIntervalNanos of a busy loop, see {@link Coalescing}; 0 for none
   * @param busyLoad the share of a CPU from which a loop is busy, see {@link LoopBalancer}
   */
  public EventLoops(
      int count,
      Store store,
      LongSupplier pollIntervalNanos,
      DoubleSupplier busyLoad,
      LongSupplier nanoClock) {
    IoHandlerFactory io =
        Epoll.isAvailable() ? CorrectedEpoll.newFactory() : NioIoHandler.newFactory();
    IoHandlerFactory coalesced =
        loop -> {
          Coalescing coalescing = new Coalescing(pollIntervalNanos, nanoClock.getAsLong());
          coalescings.put(loop, coalescing);
          return new CoalescedIo(io.newHandler(loop), coalescing, nanoClock);
        };
    this.group =
        new MultiThreadIoEventLoopGroup(
            count, new DefaultThreadFactory(EventLoopNames.FOR_REQUESTS), coalesced);
    this.gossip =
        new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(EventLoopNames.FOR_GOSSIP), io);
    this.gates = new CommitGates(group, gossip.next(), store::commit);
    this.balancer = new LoopBalancer(group);
    if (count > 1) {
      LoopLoads loads = new LoopLoads(group, nanoClock);
      var _ =
          gossip.scheduleWithFixedDelay(
              () -> {
                balancer.sample(loads.sinceLastCall(), busyLoad.getAsDouble());
                noticeFailures(store.failedCommits());
              },
              LoopBalancer.SAMPLE_MILLIS,
              LoopBalancer.SAMPLE_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  /**
   * The store reports a failed commit once to each thread. A loop that is not in use would get that
   * report with its next clients, perhaps hours later, and would drop their replies.
   */
  private void noticeFailures(long failedCommits) {
    if (failedCommits != noticedFailures) {
      noticedFailures = failedCommits;
      gates.commitOnAllLoops();
    }
  }

  /**
   * Returns a new meter of the share of a CPU that each loop for requests has used since its last
   * call.
   */
  public Supplier<double[]> newLoadMeter(LongSupplier nanoClock) {
    return new LoopLoads(group, nanoClock)::sinceLastCall;
  }

  LoopBalancer balancer() {
    return balancer;
  }

  EventLoopGroup group() {
    return group;
  }

  Coalescing coalescing(EventLoop loop) {
    return Objects.requireNonNull(coalescings.get(loop));
  }

  CommitGates gates() {
    return gates;
  }

  /** The event loops, through the interface that the cluster's logic uses. */
  public Iterations iterations() {
    return gates;
  }

  /** The event loop for gossip. */
  EventLoop gossip() {
    return gossip.next();
  }

  /** Ends the threads; their connections must be closed before. */
  @Override
  public void close() {
    var _ = gossip.shutdownGracefully(0, MAX_QUIET_SECONDS, TimeUnit.SECONDS);
    group.shutdownGracefully(0, MAX_QUIET_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
    gossip.terminationFuture().syncUninterruptibly();
  }

  /** The event loops for clients and for data of other nodes. */
  public List<Executor> forRequests() {
    List<Executor> loops = new ArrayList<>();
    group.forEach(loops::add);
    return loops;
  }

  /** All event loops, including that for gossip. */
  public List<Executor> executors() {
    List<Executor> all = new ArrayList<>(forRequests());
    all.add(gossip());
    return all;
  }
}
