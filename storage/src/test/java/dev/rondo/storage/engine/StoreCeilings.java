package dev.rondo.storage.engine;

import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.commit.BatchSink;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.counts.SlotCounts;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.table.Family;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures each serial stage of a store by its CPU time, for {@code scripts/dev/benchmark
 * ceilings}. Needs Linux. Prints a line for each stage: its name, microseconds per operation, the
 * ceiling per second, and the kind of operation.
 *
 * <p>Arguments: an empty directory, the number of rows, and the number of read threads. It leaves a
 * store in {@code store} of which about half of the rows are tombstones. With a fourth argument, it
 * measures the collector alone.
 */
public final class StoreCeilings {
  private static final int VALUE_BYTES = 2000;
  private static final int WRITES_PER_COMMIT = 16;
  private static final int MONITORED_ROWS = 100_000;
  private static final int READS = 20_000;
  private static final int READS_IN_FLIGHT = 512;
  private static final long TTL_MILLIS = 1_800_000;
  private static final int COLLECTED_ROWS = 800_000;
  private static final int COLLECTOR_ROUNDS = 3;

  /** Of the example's 200,000 writes per second, 28,000 create a session. */
  private static final int WRITES_PER_NEW_ROW = 7;

  /** The CPUs of the example's nodes. */
  private static final int CPUS = 8;

  public static final long DISK_READ_NANOS = 200_000;

  /** About the shares of a node with 2 GB. */
  static final long ROW_MEMORY_BYTES = 700L << 20;

  private static final long BLOCK_CACHE_BYTES = 96L << 20;

  private final byte[][] values = new byte[1024][VALUE_BYTES];
  private final SplittableRandom random = new SplittableRandom(1);
  private final LongAdder logNanos = new LongAdder();
  private final Path directory;
  private final int rows;
  private final int readThreads;

  private StoreCeilings(Path directory, int rows, int readThreads) {
    this.directory = directory;
    this.rows = rows;
    this.readThreads = readThreads;
    Stream.of(values).forEach(random::nextBytes);
  }

  public static void main(String[] args) {
    StoreCeilings stages =
        new StoreCeilings(Path.of(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]));
    if (args.length > 3) {
      stages.withStore("collected", stages::collector);
    } else {
      stages.run();
    }
  }

  private void run() {
    monitors(); // first, because it also lets Java compile the path of a write
    withColdStore(this::writers);
    withColdStore(store -> reads(store, 200));
    withColdStore(store -> reads(store, 1000));
    withColdStore(this::sweeper);
  }

  private void withColdStore(Consumer<TestStore> stage) {
    withStore("store", stage);
  }

  private void withStore(String name, Consumer<TestStore> stage) {
    try (TestStore store = open(name, _ -> {})) {
      synchronized (store.store.parts().collector) { // no round begins by itself
        stage.accept(store);
        store.store.parts().evacuator.cancel();
      }
    }
  }

  /** A store as in a cluster: it keeps tombstones and Merkle leaves. */
  private TestStore open(String name, Consumer<OpenBatch.Taken> written) {
    StoreSettings settings =
        new StoreSettings(
            directory.resolve(name),
            16,
            Fsync.EVERYSEC,
            ROW_MEMORY_BYTES,
            BLOCK_CACHE_BYTES,
            0,
            readThreads);
    ExpiryRules rules = new ExpiryRules((_, _) -> false, (_, _) -> {});
    TestStore store = TestStore.open(settings, rules, sink -> timed(sink, written), _ -> {});
    var _ = store.leaves(0, Slots.COUNT - 1);
    return store;
  }

  private BatchSink timed(BatchSink sink, Consumer<OpenBatch.Taken> written) {
    return new BatchSink() {
      @Override
      public void write(OpenBatch.Taken batch) {
        logNanos.add(cpuNanosOf(() -> sink.write(batch)));
        written.accept(batch);
      }

      @Override
      public void probe() {
        sink.probe();
      }

      @Override
      public void sync() {
        sink.sync();
      }
    };
  }

  static Key key(int row) {
    return TestStore.key("session:" + (1_000_000_000_000L + row));
  }

  private static long expiry(int row) {
    return TestStore.START_MILLIS + TTL_MILLIS + row / 10;
  }

  private Mutation<Boolean> set(TestStore store, int row) {
    return store.setting(values[row % values.length], expiry(row));
  }

  private static void write(TestStore store, int count, IntFunction<Mutation<Boolean>> change) {
    write(store, count, row -> row, change);
  }

  private static void write(
      TestStore store, int count, IntUnaryOperator rowOf, IntFunction<Mutation<Boolean>> change) {
    for (int i = 0; i < count; i++) {
      int row = rowOf.applyAsInt(i);
      store.mutate(key(row), change.apply(row));
      if (i % WRITES_PER_COMMIT == 0) {
        store.commit();
      }
    }
    store.commit();
  }

  /** Repeats the changes of some SETs on each shared part alone, so without contention. */
  private void monitors() {
    List<RowChange> changes = new ArrayList<>();
    Consumer<OpenBatch.Taken> keep =
        batch ->
            batch.operations().stream()
                .filter(RowChange.class::isInstance)
                .forEach(change -> changes.add((RowChange) change));
    try (TestStore source = open("source", keep)) {
      write(source, MONITORED_ROWS, row -> set(source, row));
    }
    try (TestStore target = open("target", _ -> {})) {
      StoreParts parts = target.store.parts();
      OpenBatch open = new OpenBatch(new RowCounts(), new SlotCounts(), parts.leaves);
      monitor("lock of the open batch, with the Merkle leaves", changes, open::append);
      List<BodyRecord> bodies =
          Stream.of(values).map(value -> BodyRecord.of(key(0), value)).toList();
      long nanos = 0;
      for (int from = 0; from < MONITORED_ROWS; from += WRITES_PER_COMMIT) {
        int first = from % bodies.size();
        List<BodyRecord> batch = bodies.subList(first, first + WRITES_PER_COMMIT);
        nanos += cpuNanosOf(() -> batch.forEach(parts.bodies::append));
        parts.bodies.discard();
      }
      print("lock of the body log's tail", nanos, MONITORED_ROWS, 1, "writes");
      monitor("locks of the rows in memory, all together", changes, parts.memory.changes()::apply);
    }
  }

  private static void monitor(String stage, List<RowChange> changes, Consumer<RowChange> step) {
    print(stage, cpuNanosOf(() -> changes.forEach(step)), changes.size(), 1, "writes");
  }

  private void writers(TestStore store) {
    logNanos.reset();
    long newRows = tableNanos(store, row -> row, row -> set(store, row));
    print("log writer, SET", logNanos.sumThenReset(), rows, 1, "writes");
    long touchedRows = tableNanos(store, row -> row, row -> store.touching(expiry(row) + 1000));
    print("log writer, EXPIRE", logNanos.sumThenReset(), rows, 1, "writes");
    long mixedRows =
        tableNanos(store, i -> i % WRITES_PER_NEW_ROW == 0 ? rows + i : i, row -> set(store, row));
    // writes stall unless the table writer is twice as fast as they are; see TableLimits
    print("table writer, new sessions", newRows, rows, 0.5, "ends");
    print("table writer, SET, 14% of them new sessions", mixedRows, rows, 0.5, "writes");
    print("table writer, touched sessions", touchedRows, rows, 0.5, "writes");
  }

  /** The table writer waits for RocksDB's flush, so that counts too. */
  private long tableNanos(
      TestStore store, IntUnaryOperator rowOf, IntFunction<Mutation<Boolean>> change) {
    String threads = "rondo-table|rocksdb:high.*";
    long before = cpuNanosOfThreads(threads);
    write(store, rows, rowOf, change);
    return cpuNanosOf(store::writeTable) + cpuNanosOfThreads(threads) - before;
  }

  /** Each GET waits for the disk once, and holds its thread for that time and its CPU time. */
  private void reads(TestStore store, long diskMicros) {
    LongAdder delayed = new LongAdder();
    store.table().afterRead =
        family -> {
          if (family == Family.BODIES) {
            LockSupport.parkNanos(diskMicros * 1000);
            delayed.increment();
          }
        };
    String threads = "rondo-store-\\d+";
    long before = cpuNanosOfThreads(threads);
    long began = System.nanoTime();
    Queue<CompletableFuture<@Nullable Entry>> inFlight = new ArrayDeque<>();
    for (int i = 0; i < READS; i++) {
      CompletableFuture<@Nullable Entry> answer = new CompletableFuture<>();
      store.store.read(key(random.nextInt(rows)), true, TestStore.completing(answer));
      inFlight.add(answer);
      if (inFlight.size() == READS_IN_FLIGHT) {
        inFlight.remove().join();
      }
    }
    inFlight.forEach(CompletableFuture::join);
    String stage = "%d read threads, %s ms per read".formatted(readThreads, diskMicros / 1e3);
    System.err.printf(
        "# %s: %.0f per second by the clock%n",
        stage, delayed.sum() * 1e9 / (System.nanoTime() - began));
    long nanos = cpuNanosOfThreads(threads) - before + delayed.sum() * diskMicros * 1000;
    print(stage, nanos, delayed.sum(), readThreads, "disk-reads");
  }

  private void sweeper(TestStore store) {
    store.store.pauseExpiry(true);
    sweep(store, rows / 4, "heads in the page cache");
    delayHeads(store);
    sweep(store, rows / 2, "0.2 ms per read");
  }

  private static void sweep(TestStore store, int lastRow, String condition) {
    store.clock.set(expiry(lastRow));
    long before = store.store.statistics().expiredRows();
    Job job =
        Job.of(() -> {
          store.sweep();
          return store.store.statistics().expiredRows() - before;
        });
    printJob("expiry sweeper, " + condition, job, "ends");
  }

  /** An operation is a replaced session whose space is freed. */
  private void collector(TestStore store) {
    Overwrites load = new Overwrites(store, Math.min(rows, COLLECTED_ROWS), VALUE_BYTES);
    load.reachSteadyState();
    Job all = new Job(0, 0, 0);
    for (int round = 0; round <= COLLECTOR_ROUNDS; round++) {
      load.prepareColdRound();
      delayHeads(store);
      store.table().afterRead = family -> delayIf(family == Family.BODIES);
      Job job = Job.of(() -> Math.round(load.collect() / load.bytesPerSession()));
      all = round == 0 ? all : all.plus(job); // in the first, Java compiles the parallel reads
      store.table().afterRowRead = _ -> {};
    }
    printJob("collector, 0.2 ms per read", all, "writes");
  }

  /** Each head comes from the disk, unless it was read a moment ago. */
  private static void delayHeads(TestStore store) {
    AtomicIntegerArray recent = new AtomicIntegerArray(1 << 14);
    store.table().afterRowRead =
        key -> {
          int hash = Arrays.hashCode(key);
          delayIf(recent.getAndSet(hash & (recent.length() - 1), hash) != hash);
        };
  }

  private static void delayIf(boolean needsDisk) {
    if (needsDisk) {
      LockSupport.parkNanos(DISK_READ_NANOS);
    }
  }

  /**
   * Background work without a budget.
   *
   * @param result how much it has done
   * @param cpuNanos also of the threads that read for it
   */
  public record Job(long result, long clockNanos, long cpuNanos) {
    static Job of(LongSupplier work) {
      String helpers = "rondo-store-fet.*|rondo-commit";
      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      long cpuBefore = cpuNanosOfThreads(helpers) + threads.getCurrentThreadCpuTime();
      long began = System.nanoTime();
      long result = work.getAsLong();
      long clockNanos = System.nanoTime() - began;
      long cpuAfter = threads.getCurrentThreadCpuTime() + cpuNanosOfThreads(helpers);
      return new Job(result, clockNanos, cpuAfter - cpuBefore);
    }

    Job plus(Job other) {
      return new Job(
          result + other.result, clockNanos + other.clockNanos, cpuNanos + other.cpuNanos);
    }
  }

  /**
   * The budget's credit accrues while a job works or waits for the disk. So an operation takes its
   * time by the clock, or the time in which the guaranteed share pays for it if that is longer.
   */
  public static void printJob(String stage, Job job, String kind) {
    long paidNanos = (long) (job.cpuNanos() / (JobAccount.BACKLOG_SHARE * CPUS));
    System.err.printf(
        Locale.ROOT,
        "# %s: %.1f us by the clock, %.1f us of CPU time%n",
        stage,
        job.clockNanos() / 1e3 / job.result(),
        job.cpuNanos() / 1e3 / job.result());
    print(stage, Math.max(job.clockNanos(), paidNanos), job.result(), 1, kind);
  }

  private static void print(String stage, long nanos, long operations, double lanes, String kind) {
    double micros = nanos / 1e3 / operations;
    System.out.printf(Locale.ROOT, "%s|%f|%f|%s%n", stage, micros, lanes * 1e6 / micros, kind);
  }

  private static long cpuNanosOf(Runnable work) {
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    work.run();
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
  }

  /** Asks the kernel, because Java does not know RocksDB's threads. */
  private static long cpuNanosOfThreads(String names) {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      long nanos = 0;
      for (Path thread : threads.toList()) {
        nanos += cpuNanosIfNamed(thread, names);
      }
      return nanos;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long cpuNanosIfNamed(Path thread, String names) throws IOException {
    try {
      return Files.readString(thread.resolve("comm")).strip().matches(names)
          ? Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0])
          : 0;
    } catch (NoSuchFileException ended) {
      return 0;
    }
  }
}
