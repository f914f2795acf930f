package dev.rondo.storage.engine;

import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.table.Family;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures the collector while sessions are replaced at random, for {@code scripts/dev/benchmark
 * collector}. Prints a line for each round, or for each interval.
 *
 * <p>Arguments: an empty directory, the number of sessions, their size, and either {@code rounds}
 * or {@code seconds} with their number.
 */
public final class CollectionCosts {
  private static final int INTERVALS = 6;
  private static final double MB = 1 << 20;

  private CollectionCosts() {}

  public static void main(String[] args) {
    Path directory = Path.of(args[0]);
    try (TestStore store =
        TestStore.open(
            TestStore.settings(directory, Fsync.EVERYSEC, StoreCeilings.ROW_MEMORY_BYTES),
            ExpiryRules.NONE)) {
      Overwrites load = new Overwrites(store, Integer.parseInt(args[1]), Integer.parseInt(args[2]));
      int count = Integer.parseInt(args[4]);
      if (args[3].equals("rounds")) {
        rounds(store, load, count);
      } else {
        intervals(load, TimeUnit.SECONDS.toNanos(count) / INTERVALS);
      }
    }
  }

  /** Prints the CPU time in milliseconds, the heads read and the MB moved, for each freed MB. */
  private static void rounds(TestStore store, Overwrites load, int rounds) {
    StoreParts parts = store.store.parts();
    synchronized (parts.collector) {
      load.reachSteadyState();
      for (int round = 0; round < rounds; round++) {
        load.prepareColdRound();
        LongAdder heads = store.table().countReads(Family.ROWS);
        long end = parts.bodies.end();
        StoreCeilings.Job job = StoreCeilings.Job.of(load::collect);
        double freed = job.result() / MB;
        print(
            job.cpuNanos() / 1e6 / freed,
            heads.sum() / freed,
            (parts.bodies.end() - end) / MB / freed);
      }
    }
  }

  /** The store collects by itself. Prints the writes so far, and the least and greatest files. */
  private static void intervals(Overwrites load, long intervalNanos) {
    long filled = load.writes();
    for (int interval = 0; interval < INTERVALS; interval++) {
      double least = Double.MAX_VALUE;
      double most = 0;
      for (long began = System.nanoTime(); System.nanoTime() - began < intervalNanos; ) {
        load.next();
        least = Math.min(least, load.diskFactor());
        most = Math.max(most, load.diskFactor());
      }
      print((double) (load.writes() - filled), least, most);
    }
  }

  private static void print(double first, double second, double third) {
    System.out.printf(Locale.ROOT, "%f|%f|%f%n", first, second, third);
  }
}
