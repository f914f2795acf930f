package dev.rondo.cluster.network.netty;

import dev.rondo.cluster.network.transport.ConnectionClass;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps the active connections on as few event loops as the load needs. A lightly loaded loop wakes
 * up for each request, and sends a message and writes a log record for it alone. On fewer loops,
 * requests share those costs.
 *
 * <p>As soon as one loop is busy, all are used. After a calm period, only the first ones stay in
 * use. Each connection follows such a change by itself, through its {@link LoopAffinity}. The links
 * to other nodes need not move, because a loop without work does not use its own.
 *
 * <p>Thread-safe, but only one thread may call {@link #sample}.
 */
public final class LoopBalancer {
  /** How often {@link #sample} must be called. */
  public static final long SAMPLE_MILLIS = 100;

  /** How many samples in a row must find no loop busy before fewer loops are used. */
  static final int CALM_SAMPLES = 20;

  /** The remaining loops must stay this far below the limit, because their loads are not equal. */
  private static final double MARGIN = 0.85;

  /** The kinds of connections, each of which is spread evenly. */
  public enum Kind {
    CLIENT,

    /** Another node's link for {@link ConnectionClass#DATA}, which is as busy as many clients. */
    PEER
  }

  private final List<EventLoop> loops = new ArrayList<>();
  private final AtomicInteger clients = new AtomicInteger();
  private final AtomicInteger peers = new AtomicInteger();

  private volatile int inUse;
  private int calmSamples;
  private double calmLoad;

  /** All loops are in use at first, because clients may be waiting for a node that starts. */
  public LoopBalancer(EventLoopGroup group) {
    group.forEach(loop -> loops.add((EventLoop) loop));
    this.inUse = loops.size();
  }

  /** How many event loops there are. */
  int size() {
    return loops.size();
  }

  /** How many event loops serve the active connections. */
  int inUse() {
    return inUse;
  }

  /** The next of the first {@code count} loops, in round-robin order. */
  EventLoop next(Kind kind, int count) {
    AtomicInteger turn = kind == Kind.CLIENT ? clients : peers;
    return loops.get(Math.floorMod(turn.getAndIncrement(), count));
  }

  /**
   * Adjusts the number of loops in use.
   *
   * @param loads the share of a CPU that each loop has used since the last sample
   * @param limit the share from which a loop is busy; with 0, all loops are always used
   */
  public void sample(double[] loads, double limit) {
    boolean isBusy = false;
    for (double load : loads) {
      isBusy |= load >= limit;
      calmLoad += load;
    }
    if (isBusy) {
      inUse = loops.size();
    } else if (++calmSamples == CALM_SAMPLES) {
      int needed = 1 + (int) (calmLoad / CALM_SAMPLES / (MARGIN * limit));
      inUse = Math.min(inUse, needed);
    } else {
      return;
    }
    calmSamples = 0;
    calmLoad = 0;
  }
}
