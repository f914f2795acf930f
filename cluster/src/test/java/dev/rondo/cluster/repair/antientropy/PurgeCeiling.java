package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.engine.OnLoss;
import dev.rondo.storage.engine.StoreCeilings;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.version.HybridClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures the purge of tombstones, for {@code scripts/dev/benchmark ceilings}. The argument is the
 * store that {@code StoreCeilings} has left, and the output has the same form.
 */
public final class PurgeCeiling {
  private static final long BLOCK_BYTES = 8 << 10;

  private PurgeCeiling() {}

  public static void main(String[] args) throws IOException {
    InstantSource clock = InstantSource.system();
    StoreSettings settings =
        new StoreSettings(
            Path.of(args[0]), 16, StoreSettings.Fsync.EVERYSEC, 700L << 20, 96L << 20, 0, 4);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    Scheduler scheduler =
        (millis, task) -> {
          Future<?> due = timer.schedule(task, millis, TimeUnit.MILLISECONDS);
          return () -> due.cancel(false);
        };
    try (DiskStore store =
        DiskStore.open(settings, clock, new SplittableRandom(1), ExpiryRules.NONE, OnLoss.REFUSE)) {
      store.pauseExpiry(true);
      HybridClock time = new HybridClock(clock);
      Replica replica =
          new Replica(store, clock, time, Deletions.KEEP_TOMBSTONE, ClockPruning.DEFAULT);
      Purge purge = new Purge(store, 1, replica.undoWindow(), scheduler, clock::millis, 0, _ -> {});
      long tombstones = tombstones(store);
      BitSet slots = new BitSet();
      slots.set(0, Slots.COUNT);

      long blocks = tableBytes(Path.of(args[0])) / BLOCK_BYTES;
      long began = System.nanoTime();
      long before = cpuNanosOfStore();
      purge.settled(slots, time.next());
      // The benchmark runner limits the time, and has no test libraries on its class path.
      while (purge.purged() < tombstones) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }
      long cpuNanos = cpuNanosOfStore() - before;
      // it scans the table, whose blocks are counted as read one by one, without readahead
      long clockNanos = System.nanoTime() - began + blocks * StoreCeilings.DISK_READ_NANOS;
      StoreCeilings.printJob(
          "purge, 0.2 ms per read",
          new StoreCeilings.Job(tombstones, clockNanos, cpuNanos),
          "ends");
    } finally {
      timer.shutdown();
    }
  }

  private static long tableBytes(Path store) throws IOException {
    try (Stream<Path> files = Files.list(store.resolve("db"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private static long tombstones(DiskStore store) {
    CompletableFuture<List<SlotLeaves>> leaves = new CompletableFuture<>();
    store.leaves(
        0, Slots.COUNT - 1, Completions.of(leaves::complete, leaves::completeExceptionally));
    return leaves.join().stream().mapToLong(SlotLeaves::tombstones).sum();
  }

  /** The purge takes one step after another, on any of these threads. */
  private static long cpuNanosOfStore() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("rondo-commit|rondo-store-(?!timer).*"))
        .mapToLong(
            thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
        .sum();
  }
}
