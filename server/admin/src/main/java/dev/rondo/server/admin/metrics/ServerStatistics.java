package dev.rondo.server.admin.metrics;

import dev.rondo.server.config.NetworkSettings;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A node's counters. Event loops write them; any thread may call any method but {@link
 * #sampleRates}, which only one thread may call.
 */
public final class ServerStatistics {
  private static final class Counter {
    private final LongAdder total = new LongAdder();
    private volatile long base;

    void add(long amount) {
      total.add(amount);
    }

    void increment() {
      total.increment();
    }

    /** Since start. */
    long total() {
      return total.sum();
    }

    /** Since the last reset. */
    long sinceReset() {
      return total() - base;
    }

    void reset() {
      base = total();
    }
  }

  private record Peak(long bytes, long millis) {}

  private final LongSupplier nanoClock;
  private final Counter connected = new Counter();
  private final Counter rejected = new Counter();
  private final Counter commands = new Counter();
  private final Counter errors = new Counter();
  private final Counter inputBytes = new Counter();
  private final Counter outputBytes = new Counter();
  private final List<Counter> reads = forEachEventLoop();
  private final List<Counter> writes = forEachEventLoop();
  private final Counter hits = new Counter();
  private final Counter misses = new Counter();
  private final Counter evicted = new Counter();
  private final Counter evictedScripts = new Counter();
  private final Counter evictedClients = new Counter();
  private final Counter overQueryLimit = new Counter();
  private final Counter overOutputLimit = new Counter();
  private final Counter expiredFields = new Counter();
  private volatile long expiredKeysBeforeReset;
  private volatile Peak peakMemory = new Peak(0, 0);
  private final RateSampler commandRate;
  private final RateSampler inputRate;
  private final RateSampler outputRate;

  public ServerStatistics(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    long now = nanoClock.getAsLong();
    this.commandRate = new RateSampler(now);
    this.inputRate = new RateSampler(now);
    this.outputRate = new RateSampler(now);
  }

  private static List<Counter> forEachEventLoop() {
    return Stream.generate(Counter::new).limit(NetworkSettings.MAX_IO_THREADS).toList();
  }

  /** A client was accepted. */
  public void connected() {
    connected.increment();
  }

  /** A client was rejected. */
  public void rejected() {
    rejected.increment();
  }

  /** A command ran. */
  public void commandProcessed() {
    commands.increment();
  }

  /** The socket reads of all event loops since the start. */
  public long allReads() {
    return reads.stream().mapToLong(Counter::total).sum();
  }

  /** An error was answered. */
  public void errorReplied() {
    errors.increment();
  }

  /** Records one socket read and its size. */
  public void received(int eventLoop, long bytes) {
    reads.get(eventLoop).increment();
    inputBytes.add(bytes);
  }

  /** Records one socket write and its size. */
  public void sent(int eventLoop, long bytes) {
    writes.get(eventLoop).increment();
    outputBytes.add(bytes);
  }

  /** The socket reads of an event loop. */
  public long reads(int eventLoop) {
    return reads.get(eventLoop).sinceReset();
  }

  /** The socket writes of an event loop. */
  public long writes(int eventLoop) {
    return writes.get(eventLoop).sinceReset();
  }

  /** Expired fields of a hash were removed. */
  public void fieldsExpired(int count) {
    expiredFields.add(count);
  }

  /** A reading command found a key, or did not. */
  public void lookedUp(boolean found) {
    (found ? hits : misses).increment();
  }

  /** A key was evicted. */
  public void evicted() {
    evicted.increment();
  }

  /** A script of EVAL was dropped from the cache. */
  public void scriptEvicted() {
    evictedScripts.increment();
  }

  /** A client was disconnected because too much waited for all clients. */
  public void clientEvicted() {
    evictedClients.increment();
  }

  /** A client was disconnected for a request that was too long. */
  public void queryLimitExceeded() {
    overQueryLimit.increment();
  }

  /** A client was disconnected because too many messages waited for it. */
  public void outputLimitExceeded() {
    overOutputLimit.increment();
  }

  /** Takes a sample for the peak of memory, see {@link NodeStats#usedMemoryBytes}. */
  public synchronized void sampleMemory(long usedBytes, long nowMillis) {
    if (usedBytes > peakMemory.bytes()) {
      peakMemory = new Peak(usedBytes, nowMillis);
    }
  }

  /** Takes the samples for the rates; one thread calls this every 100 ms. */
  public void sampleRates() {
    long now = nanoClock.getAsLong();
    commandRate.sample(commands.total(), now);
    inputRate.sample(inputBytes.total(), now);
    outputRate.sample(outputBytes.total(), now);
  }

  /** The current statistics. */
  public ServerStats stats() {
    Peak peak = peakMemory;
    return new ServerStats(
        connected.sinceReset(),
        rejected.sinceReset(),
        commands.sinceReset(),
        errors.sinceReset(),
        inputBytes.sinceReset(),
        outputBytes.sinceReset(),
        reads.stream().mapToLong(Counter::sinceReset).sum(),
        writes.stream().mapToLong(Counter::sinceReset).sum(),
        hits.sinceReset(),
        misses.sinceReset(),
        evicted.sinceReset(),
        commandRate.perSecond(),
        inputRate.perSecond(),
        outputRate.perSecond(),
        peak.bytes(),
        evictedScripts.sinceReset(),
        overQueryLimit.sinceReset(),
        overOutputLimit.sinceReset(),
        peak.millis(),
        expiredFields.sinceReset(),
        expiredKeysBeforeReset,
        evictedClients.sinceReset());
  }

  /**
   * Counts from zero again, as CONFIG RESETSTAT does; the peak of memory stays.
   *
   * @param expiredKeys what the store has counted since its start
   */
  public void reset(long expiredKeys) {
    expiredKeysBeforeReset = expiredKeys;
    List.of(commandRate, inputRate, outputRate).forEach(RateSampler::reset);
    for (Counter counter :
        new Counter[] {
          connected,
          rejected,
          commands,
          errors,
          inputBytes,
          outputBytes,
          expiredFields,
          hits,
          misses,
          evicted,
          evictedScripts,
          evictedClients,
          overQueryLimit,
          overOutputLimit
        }) {
      counter.reset();
    }
    reads.forEach(Counter::reset);
    writes.forEach(Counter::reset);
  }
}
