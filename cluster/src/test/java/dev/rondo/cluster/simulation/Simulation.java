package dev.rondo.cluster.simulation;

import dev.rondo.cluster.Invariants;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A discrete-event simulation with virtual time and seeded randomness. Events run one after the
 * other in the order of their virtual time, those of the same moment in an order the seed decides.
 * Not thread-safe.
 */
public final class Simulation {
  private static final long MAX_EVENTS = 20_000_000;
  private static final int LOOK_EVERY_MILLIS = 10;
  private static final int EVENTS_SHOWN = 40;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** Something that will happen. */
  public static final class Event {
    private final long atNanos;
    private final int tieOrder;
    private final long number;
    private final String label;
    private final Runnable action;
    private boolean cancelled;

    private Event(long atNanos, int tieOrder, long number, String label, Runnable action) {
      this.atNanos = atNanos;
      this.tieOrder = tieOrder;
      this.number = number;
      this.label = label;
      this.action = action;
    }

    /** Cancels it, unless it has happened. */
    public void cancel() {
      cancelled = true;
    }
  }

  private record Traced(long atNanos, String what) {}

  private record Invariant(String name, BooleanSupplier holds) {}

  private static final Comparator<Event> ORDER =
      (one, other) -> {
        // by hand, because this runs several times for each event
        if (one.atNanos != other.atNanos) {
          return Long.compare(one.atNanos, other.atNanos);
        }
        return one.tieOrder != other.tieOrder
            ? Integer.compare(one.tieOrder, other.tieOrder)
            : Long.compare(one.number, other.number);
      };

  private final long seed;
  private final Schedule schedule;
  private final SplittableRandom random;
  private final SplittableRandom ties;
  private final PriorityQueue<Event> queue = new PriorityQueue<>(ORDER);
  private final List<Invariant> invariants = new ArrayList<>();
  private final ArrayDeque<Traced> lastEvents = new ArrayDeque<>();
  private final List<String> violations = new ArrayList<>();
  private long nowNanos;
  private long scheduled;
  private long happened;
  private long traceHash = 0xcbf29ce484222325L;

  public Simulation(long seed) {
    this(seed, null);
  }

  /**
   * @param onlySteps the ids of the steps to play; null for all
   */
  Simulation(long seed, @Nullable Set<String> onlySteps) {
    this.schedule = new Schedule(seed, onlySteps);
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.ties = random.split();
    Invariants.observe(violations::add);
  }

  public long seed() {
    return seed;
  }

  /** Chooses and records what this run plays. */
  public Schedule schedule() {
    return schedule;
  }

  /** A new source of randomness that depends on the seed and on how many were asked for before. */
  public RandomGenerator newRandom() {
    return random.split();
  }

  /**
   * A source of randomness that depends only on the seed and a name. What it decides stays the same
   * when other code changes.
   */
  public RandomGenerator randomFor(String name) {
    return new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode()).split();
  }

  /** Virtual nanoseconds since the beginning. */
  public long nowNanos() {
    return nowNanos;
  }

  /** Schedules an event. */
  public Event after(long delayNanos, String label, Runnable action) {
    if (delayNanos < 0) {
      throw new IllegalArgumentException("the past is over: " + label);
    }
    Event event = new Event(nowNanos + delayNanos, ties.nextInt(), scheduled++, label, action);
    queue.add(event);
    return event;
  }

  /** Adds an invariant that is checked after every event. */
  public void always(String name, BooleanSupplier holds) {
    invariants.add(new Invariant(name, holds));
  }

  /** Puts something into the trace, so that runs that differ in it have different hashes. */
  public void trace(String what, long detail) {
    traceHash = (traceHash ^ what.hashCode()) * FNV_PRIME;
    traceHash = (traceHash ^ detail) * FNV_PRIME;
    traceHash = (traceHash ^ nowNanos) * FNV_PRIME;
    lastEvents.add(new Traced(nowNanos, what));
    if (lastEvents.size() > EVENTS_SHOWN) {
      lastEvents.removeFirst();
    }
  }

  /** As {@link #trace}, for a fault or its end. */
  void traceFault(String what, long detail) {
    trace(what, detail);
    if (nowNanos > 0) { // not the first start of the nodes
      schedule.fault(what, nowNanos);
    }
  }

  /** The hash over all that has happened so far. */
  public long traceHash() {
    return traceHash;
  }

  /** Events that have happened. */
  public long happened() {
    return happened;
  }

  /** The last few events, one a line. */
  public String lastEvents() {
    StringBuilder lines = new StringBuilder();
    for (Traced traced : lastEvents) {
      lines.append("%12.3f ms  %s%n".formatted(traced.atNanos() / 1e6, traced.what()));
    }
    return lines.toString();
  }

  /** Lets time pass. */
  public void runFor(Duration duration) {
    long endNanos = nowNanos + duration.toNanos();
    Invariants.observe(violations::add); // another simulation may have used this thread
    checkViolations();
    while (step(endNanos)) {
      checkInvariants();
    }
    nowNanos = endNanos;
  }

  /**
   * Lets time pass until something is the case; looks every {@value #LOOK_EVERY_MILLIS} ms.
   *
   * @throws AssertionError when it is not within the limit
   */
  public void runUntil(String what, Duration limit, BooleanSupplier condition) {
    runUntil(what, limit, Duration.ofMillis(LOOK_EVERY_MILLIS), condition);
  }

  /** The same, with another pause between two looks. */
  public void runUntil(String what, Duration limit, Duration pause, BooleanSupplier condition) {
    long endNanos = nowNanos + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (nowNanos >= endNanos) {
        throw new AssertionError("not within " + limit.toMillis() + " ms: " + what);
      }
      runFor(pause);
    }
  }

  private boolean step(long endNanos) {
    Event next = queue.peek();
    while (next != null && next.cancelled) {
      queue.poll();
      next = queue.peek();
    }
    if (next == null || next.atNanos > endNanos) {
      return false;
    }
    if (++happened > MAX_EVENTS) {
      throw new AssertionError("more than " + MAX_EVENTS + " events: the simulation does not end");
    }
    queue.poll();
    nowNanos = next.atNanos;
    trace(next.label, next.number);
    next.action.run();
    return true;
  }

  private void checkViolations() {
    if (!violations.isEmpty()) {
      throw new AssertionError("a protocol invariant is violated: " + violations);
    }
  }

  private void checkInvariants() {
    checkViolations();
    for (Invariant invariant : invariants) {
      if (!invariant.holds().getAsBoolean()) {
        throw new AssertionError("does not hold: " + invariant.name());
      }
    }
  }
}
