package dev.rondo.storage.writebehind;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.background.JobAccount;
import dev.rondo.storage.background.JobSteps;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.bodies.BodyUsage;
import dev.rondo.storage.bodies.RecentBodies;
import dev.rondo.storage.compression.Dictionaries;
import dev.rondo.storage.rows.BodySampler;
import dev.rondo.storage.store.Compression;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a store learns a dictionary: when it has none, when the current one is too old, and
 * when new values compress differently from earlier ones. Thread-safe.
 */
public final class DictionaryLearner implements Compression {
  public static final long TICK_MILLIS = 500;

  /** With more, the rows of the older half are rewritten. */
  private static final int MANY_DICTIONARIES = 16;

  /** The number at which no further dictionary is learned. Each takes up to 300 KB of memory. */
  static final int MAX_DICTIONARIES = 48;

  private static final Logger LOG = LoggerFactory.getLogger(DictionaryLearner.class);

  /** The pause doubles with each attempt that finds no better dictionary, up to about a minute. */
  private static final int MAX_PAUSE_TICKS = 128;

  /** Ten minutes. Values may change in ways that their compressed size does not show. */
  private static final int RECHECK_TICKS = 1200;

  /** A change of the compressed size by this factor is no accident. */
  private static final double DRIFT = 1.25;

  private final BodyLog bodies;
  private final Dictionaries dictionaries;
  private final BodySampler sampler;
  private final BodyCollector collector;
  private final CompressionBacklog backlog;
  private final TableWriter writer;
  private final InstantSource clock;
  private final JobAccount account;
  private final BooleanSupplier isAllowed;
  private final int minSamples;

  /** 0 while compression is disabled. */
  private volatile long lifetimeMillis;

  /** The requests for a rewrite that the collector does not have yet. */
  private final AtomicInteger rewrites = new AtomicInteger();

  @GuardedBy("this")
  private long learnedMillis;

  @GuardedBy("this")
  private long writesAtAttempt;

  @GuardedBy("this")
  private long ticksSinceAttempt;

  @GuardedBy("this")
  private int pauseTicks = 1;

  /** Whether the last sample was so small that more writes would give a better dictionary. */
  @GuardedBy("this")
  private boolean wasSampleSmall;

  /**
   * Whether a backlog needs a dictionary, even if nothing is written: the process is new, or the
   * dictionary was retired before the backlog had ended.
   */
  @GuardedBy("this")
  private boolean backlogNeedsDictionary;

  /**
   * @param isAllowed whether the format and the free disk space allow another dictionary
   * @param minSamples the fewest values that a dictionary is learned from; at least 2
   */
  public DictionaryLearner(
      BodyLog bodies,
      BodySampler sampler,
      BodyCollector collector,
      CompressionBacklog backlog,
      TableWriter writer,
      InstantSource clock,
      JobAccount account,
      BooleanSupplier isAllowed,
      int minSamples) {
    this.account = account;
    this.bodies = bodies;
    this.dictionaries = bodies.dictionaries();
    this.sampler = sampler;
    this.collector = collector;
    this.writer = writer;
    this.clock = clock;
    this.isAllowed = isAllowed;
    this.minSamples = minSamples;
    this.backlog = backlog;
    this.backlogNeedsDictionary = !backlog.isNegligible();
  }

  @Override
  public void enable(Duration dictionaryLifetime) {
    lifetimeMillis = Math.max(1, dictionaryLifetime.toMillis());
  }

  @Override
  public void disable() {
    lifetimeMillis = 0;
    dictionaries.retire();
  }

  @Override
  public void rewrite() {
    dictionaries.retire();
    rewrites.incrementAndGet();
  }

  @Override
  public Stats stats() {
    boolean isRewriting = rewrites.get() > 0 || collector.isRewriting() || backlog.isDue();
    BodyUsage usage = bodies.usage();
    return new Stats(
        usage.ratio(),
        BodyUsage.reported(usage.savedBytes()),
        dictionaries.count(),
        dictionaries.currentId(),
        isRewriting);
  }

  /** To be called regularly, on a thread that may wait for the disk. */
  public synchronized void tick() {
    ticksSinceAttempt++;
    if (dictionaries.hasCurrent()) {
      backlogNeedsDictionary = !backlog.isNegligible();
    }
    int requests = rewrites.get();
    if (requests > 0) {
      beginRewrite(requests);
    } else if (dictionaries.hasCurrent()
        && Math.abs(clock.millis() - learnedMillis) >= lifetimeMillis) {
      replaceExpired();
    } else if (isDue()) {
      if (newWrites() < minSamples) {
        writer.writeAll(); // without recent writes, the sample comes from the table
      }
      var _ = learn(true);
    }
  }

  /** The old dictionaries have to go even if no successor can be learned. */
  @GuardedBy("this")
  private void beginRewrite(int requests) {
    writer.writeAll(); // waits for the writes that use a retired dictionary, and serves the sampler
    try {
      var _ = learn(false);
    } finally {
      collector.rewriteAll();
      rewrites.addAndGet(-requests);
    }
  }

  /** The successor is ready first, so that no value is stored plain in between. */
  @GuardedBy("this")
  private void replaceExpired() {
    boolean isReplaced = false;
    try {
      isReplaced = newWrites() > 0 && learn(false);
    } finally {
      if (!isReplaced) {
        dictionaries.retire();
      }
    }
  }

  @GuardedBy("this")
  private long newWrites() {
    return bodies.recent().count() - writesAtAttempt;
  }

  @GuardedBy("this")
  private boolean isDue() {
    if (newWrites() < minSamples && (!backlogNeedsDictionary || dictionaries.hasCurrent())) {
      return false;
    }
    if (dictionaries.hasCurrent() && !dictionaries.isCompressing()) {
      return false; // a better dictionary can wait for spare CPU time
    }
    boolean isWanted =
        !dictionaries.hasCurrent()
            || hasDrifted()
            || ticksSinceAttempt >= RECHECK_TICKS
            || (wasSampleSmall && newWrites() >= RecentBodies.CAPACITY);
    return isWanted && ticksSinceAttempt >= pauseTicks;
  }

  @GuardedBy("this")
  private boolean hasDrifted() {
    double stored = 0;
    double saved = 0;
    long deferredUpTo = backlog.end();
    for (RecentBodies.Write write : bodies.recent().since(writesAtAttempt)) {
      if (write.body().id() >= deferredUpTo
          && !sampler.isIncompressible(write.key(), write.body())) {
        stored += write.body().recordBytes() - BodyRecord.headerBytes(write.key());
        saved += write.body().savedBytes();
      }
    }
    double usualShare = dictionaries.expectedShare();
    double share = stored / (stored + saved);
    return share > usualShare * DRIFT || share < usualShare / DRIFT;
  }

  @GuardedBy("this")
  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  private boolean learn(boolean mustImprove) {
    if (lifetimeMillis == 0 || !isAllowed.getAsBoolean()) {
      return false;
    }
    ticksSinceAttempt = 0;
    pauseTicks = Math.min(MAX_PAUSE_TICKS, 2 * pauseTicks);
    backlogNeedsDictionary = false;
    backlog.update();
    JobSteps steps = account.steps();
    boolean isLearned =
        dictionaries.count() < MAX_DICTIONARIES && dictionaries.learn(this::sample, mustImprove);
    writesAtAttempt = bodies.recent().count();
    if (isLearned) {
      LOG.debug("new values use compression dictionary {}", dictionaries.currentId());
      learnedMillis = clock.millis();
      pauseTicks = 2;
      backlog.update();
    }
    if (isLearned || dictionaries.count() >= MAX_DICTIONARIES) {
      limitDictionaries();
    }
    steps.pause(); // the training cannot be divided
    return isLearned;
  }

  @GuardedBy("this")
  private Dictionaries.Sample sample() {
    Dictionaries.Sample sample = sampler.take(minSamples);
    wasSampleSmall =
        sample.bodies().size() < RecentBodies.CAPACITY / 2 && newWrites() < RecentBodies.CAPACITY;
    return sample;
  }

  private void limitDictionaries() {
    List<Integer> used = dictionaries.retired().stream().filter(bodies.usage()::uses).toList();
    if (used.size() >= MANY_DICTIONARIES) {
      List<Integer> older = used.subList(0, used.size() / 2);
      collector.rewrite(0, older.stream().mapToLong(bodies.usage()::endOf).max().orElseThrow());
    }
  }
}
