package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Injects temporary faults into a cluster, chosen by the seed. */
final class Faults {
  /** The kinds of faults. */
  enum Fault {
    CRASH,
    VANISH,
    LOSE_POWER,
    PAUSE,
    SUSPEND,
    CUT_ONE_LINK,
    CUT_ONE_WAY,
    PARTITION,
    BREAK_CONNECTION,
    BAD_NETWORK,
    CLOCK_RATE,
    CLOCK_JUMP
  }

  /** All but what loses committed writes. */
  static final List<Fault> THAT_KEEP_DISKS =
      List.of(Fault.values()).stream().filter(harm -> harm != Fault.LOSE_POWER).toList();

  private static final long MAX_GAP_MILLIS = 1200;

  /** No fault lasts longer. */
  static final Duration MAX_LENGTH = Duration.ofSeconds(4);

  private final SimCluster cluster;
  private final Simulation simulation;
  private final RandomGenerator random;
  private final List<Fault> kinds;
  private final long endNanos;
  private final boolean oneAtATime;

  /** When the last harm ends. */
  private long harmedUntilNanos;

  private Faults(SimCluster cluster, List<Fault> kinds, Duration duration, boolean oneAtATime) {
    this.oneAtATime = oneAtATime;
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.random = simulation.newRandom();
    this.kinds = kinds;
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
    var unused = simulation.after(TimeUnit.MILLISECONDS.toNanos(millis), "fault", what);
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
    switch (harm) {
      case CRASH -> away(one, one::crash);
      case VANISH -> away(one, one::vanish);
      case LOSE_POWER -> away(one, one::losePower);
      case PAUSE -> pause(one, one::pause);
      case SUSPEND -> pause(one, one::suspend);
      case CUT_ONE_LINK -> cut(() -> cluster.network.cut(one.machine, other.machine));
      case CUT_ONE_WAY -> cut(() -> cluster.network.cutOneWay(one.machine, other.machine));
      case PARTITION -> {
        int size = oneAtATime ? 1 : 1 + random.nextInt(shuffled.size() - 1);
        cut(
            () ->
                cluster.network.isolate(
                    shuffled.subList(0, size).stream().map(member -> member.machine).toList()));
      }
      case BREAK_CONNECTION -> cluster.network.breakConnections(one.machine, other.machine);
      case BAD_NETWORK -> {
        cluster.network.setQuality(
            new LinkQuality(
                Duration.ofNanos(100_000),
                Duration.ofMillis(1 + random.nextInt(100)),
                random.nextDouble() * 0.1,
                0));
        later(length(), () -> cluster.network.setQuality(LinkQuality.PERFECT));
      }
      case CLOCK_RATE -> {
        one.machine.setClockRate(0.95 + random.nextDouble() * 0.1);
        if (oneAtATime) {
          later(length(), () -> one.machine.setClockRate(1));
        }
      }
      case CLOCK_JUMP -> {
        Duration jump = Duration.ofMillis(random.nextLong(-10_000, 10_000));
        one.machine.jumpWallClock(jump);
        if (oneAtATime) {
          later(length(), () -> one.machine.jumpWallClock(jump.negated()));
        }
      }
    }
  }

  private void away(SimMember member, Runnable end) {
    if (member.machine.isRunning()) {
      end.run();
      later(
          length(),
          () -> {
            if (!member.machine.isRunning() && !cluster.left.contains(member)) {
              member.start();
            }
          });
    }
  }

  private void pause(SimMember member, Runnable begin) {
    if (member.machine.isRunning() && !member.machine.isPaused()) {
      begin.run();
      later(
          length(),
          () -> {
            if (member.machine.isPaused()) {
              member.resume();
            }
          });
    }
  }

  private void cut(Runnable begin) {
    begin.run();
    later(length(), cluster.network::heal);
  }
}
