package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Injects temporary faults into a cluster, chosen by the seed. */
final class Faults {
  /** The faults of a storm. */
  static final List<Fault> ALL = List.copyOf(EnumSet.range(Fault.CRASH, Fault.CLOCK_JUMP));

  /** All but what loses committed writes. */
  static final List<Fault> THAT_KEEP_DISKS =
      ALL.stream().filter(harm -> harm != Fault.LOSE_POWER).toList();

  private static final long MAX_GAP_MILLIS = 1200;

  /** No fault lasts longer. */
  static final Duration MAX_LENGTH = Duration.ofSeconds(4);

  private final SimCluster cluster;
  private final Simulation simulation;
  private final RandomGenerator random;
  private final List<Fault> kinds;
  private final long endNanos;
  private final boolean oneAtATime;

  /** The number of this storm in its cluster, and how many faults it has chosen. */
  private final int storm;

  private int faults;

  /** When the last harm ends. */
  private long harmedUntilNanos;

  private Faults(SimCluster cluster, List<Fault> kinds, Duration duration, boolean oneAtATime) {
    this.oneAtATime = oneAtATime;
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.random = simulation.newRandom();
    this.kinds = kinds;
    this.storm = cluster.storms++;
    this.endNanos = simulation.nowNanos() + duration.toNanos();
  }

  static void start(SimCluster cluster, List<Fault> kinds, Duration duration) {
    new Faults(cluster, kinds, duration, false).next();
  }

  /**
   * Harms one node at a time, or the connection of two, or all connections a little: each slot
   * always has a majority of replicas that run and reach each other.
   */
  static void startOneAtATime(SimCluster cluster, List<Fault> kinds, Duration duration) {
    new Faults(cluster, kinds, duration, true).next();
  }

  private void next() {
    long stillHarmedNanos = oneAtATime ? Math.max(0, harmedUntilNanos - simulation.nowNanos()) : 0;
    later(
        random.nextLong(MAX_GAP_MILLIS) + TimeUnit.NANOSECONDS.toMillis(stillHarmedNanos),
        () -> {
          if (simulation.nowNanos() < endNanos) {
            harm(kinds.get(random.nextInt(kinds.size())));
            next();
          }
        });
  }

  private void later(long millis, Runnable what) {
    var _ = simulation.after(TimeUnit.MILLISECONDS.toNanos(millis), "fault", what);
  }

  /** Some short, some long. */
  private long length() {
    long millis =
        random.nextBoolean() ? random.nextLong(500) : random.nextLong(MAX_LENGTH.toMillis());
    harmedUntilNanos = simulation.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis + 1);
    return millis;
  }

  private void harm(Fault harm) {
    List<SimMember> shuffled = new ArrayList<>();
    List<SimMember> left = new ArrayList<>(cluster.present());
    while (!left.isEmpty()) {
      shuffled.add(left.remove(random.nextInt(left.size())));
    }
    SimMember one = shuffled.get(0);
    SimMember other = shuffled.get(1);
    simulation.trace("harm " + harm + " " + one + " " + other, 0);
    int size =
        harm != Fault.PARTITION ? 2 : oneAtATime ? 1 : 1 + random.nextInt(shuffled.size() - 1);
    boolean isOfOne = harm != Fault.PARTITION && !harm.isOfLink();
    List<SimMember> harmed = shuffled.subList(0, isOfOne ? 1 : size);
    String id = "f" + storm + "." + faults++;
    if (!simulation.schedule().plays(id, harm.describe(harmed))) {
      var _ = length(); // so that the later faults stay the same
      return;
    }
    harm.inject(
        cluster,
        shuffled.subList(0, size),
        random,
        end -> {
          if (oneAtATime || !harm.isOfClock()) {
            later(length(), end);
          }
        });
  }
}
