package dev.rondo.cluster.simulation;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.Transport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A process on a machine with clocks of its own. It is started with a factory for its {@link
 * Inbox}; a crash forgets that object and all its timers, and it can be started again.
 */
public final class SimNode {
  private static final long FIRST_WALL_MILLIS = 1_700_000_000_000L;
  public static final int LOOPS = 2;

  private final Simulation simulation;
  private final SimNetwork network;
  private final NodeId id;
  final String timerLabel;
  private final NodeAddress address;
  private final ArrayDeque<Runnable> whilePaused = new ArrayDeque<>();
  private @Nullable Inbox inbox;
  private boolean paused;
  private int life;
  private int loop;
  private double clockRate = 1.0;
  private long clockBaseNanos;
  private long clockBaseAtNanos;
  private long wallOffsetMillis;

  /** When the machine was suspended; negative while it is not. */
  private long suspendedAtNanos = -1;

  SimNode(Simulation simulation, SimNetwork network, NodeId id, NodeAddress address) {
    this.simulation = simulation;
    this.network = network;
    this.id = id;
    this.timerLabel = "timer " + id;
    this.address = address;
  }

  public NodeId id() {
    return id;
  }

  public NodeAddress address() {
    return address;
  }

  /** Starts the process; what was started before must have crashed. */
  public void start(Function<SimNode, Inbox> process) {
    if (inbox != null) {
      throw new IllegalStateException("node " + id + " runs");
    }
    network.breakConnectionsOf(this); // those of a life that vanished: this run does not know them
    life++;
    simulation.traceFault("start " + id, life);
    inbox = process.apply(this);
  }

  /** Ends the process at once. Its peers' connections break, and they notice. */
  public void crash() {
    vanish();
    network.breakConnectionsOf(this);
  }

  /** Ends the process without closing its connections: the machine lost its power, or its cable. */
  public void vanish() {
    simulation.traceFault("end " + id, life);
    wake();
    inbox = null;
    paused = false;
    life++;
    whilePaused.clear();
  }

  /** Stops the process as SIGSTOP does: what comes in waits. */
  public void pause() {
    simulation.traceFault("pause " + id, life);
    paused = true;
  }

  /** Pauses the whole machine: its monotonic clock stands still, too, but not its wall clock. */
  public void suspend() {
    pause();
    suspendedAtNanos = simulation.nowNanos();
  }

  private void wake() {
    if (suspendedAtNanos >= 0) {
      long sleptNanos = simulation.nowNanos() - suspendedAtNanos;
      suspendedAtNanos = -1;
      clockBaseNanos -= (long) (sleptNanos * clockRate);
      jumpWallClock(Duration.ofNanos(sleptNanos));
    }
  }

  /** Lets it continue, first with what has waited. */
  public void resume() {
    simulation.traceFault("resume " + id, life);
    wake();
    paused = false;
    while (!paused && !whilePaused.isEmpty()) {
      whilePaused.remove().run();
    }
  }

  public boolean isRunning() {
    return inbox != null;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Lets the node's clocks run faster (above 1) or slower from now on. */
  public void setClockRate(double rate) {
    clockBaseNanos = nanoTime();
    clockBaseAtNanos = simulation.nowNanos();
    clockRate = rate;
  }

  /** Moves the wall clock on, or back. */
  public void jumpWallClock(Duration by) {
    wallOffsetMillis += by.toMillis();
  }

  /** Timers that end with this life of the process. */
  public Scheduler scheduler() {
    return new SimScheduler(simulation, this);
  }

  /** See {@link SimNetwork#lostMessages}. */
  public long lostMessages() {
    return network.lostMessages();
  }

  public Transport transport() {
    return network.transportOf(this);
  }

  public LongSupplier nanoClock() {
    return this::nanoTime;
  }

  public InstantSource wallClock() {
    return () ->
        Instant.ofEpochMilli(FIRST_WALL_MILLIS + nanoTime() / 1_000_000 + wallOffsetMillis);
  }

  public RandomGenerator newRandom() {
    return simulation.newRandom();
  }

  private long nanoTime() {
    return clockBaseNanos + (long) ((simulation.nowNanos() - clockBaseAtNanos) * clockRate);
  }

  double clockRate() {
    return clockRate;
  }

  int life() {
    return life;
  }

  /** Runs something inside the process: now, after its pause, or not at all when it has ended. */
  void run(int inLife, Runnable action) {
    if (inLife != life || inbox == null) {
      return;
    }
    if (paused) {
      whilePaused.add(() -> run(inLife, action));
    } else {
      action.run();
    }
  }

  /** Runs something on one of the process's event loops: now, after its pause, or never. */
  public void onLoop(int number, Runnable action) {
    run(
        life,
        () -> {
          int before = loop;
          loop = number % LOOPS;
          action.run();
          loop = before;
        });
  }

  /** The event loop that runs; timers use the first. */
  public int loop() {
    return loop;
  }

  /** Lets the process receive something, if there is one. */
  void withInbox(Consumer<Inbox> action) {
    run(
        life,
        () -> {
          Inbox present = inbox;
          if (present != null) {
            action.accept(present);
          }
        });
  }
}
