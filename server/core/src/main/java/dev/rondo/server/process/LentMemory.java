package dev.rondo.server.process;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the heap is lent to rows. Full collections that follow each other show that
 * others need it, so each further one halves the loan. A single one does not: a bulk load leaves
 * garbage faster than the collector expects. It grows back within some minutes. For one thread at a
 * time.
 *
 * <p>The lent slabs are held by soft references. Many parts take much memory now and then:
 * requests, replies, SORT, imports. None has to ask for it. The cost: a request that needs more
 * than the free heap causes a full collection, and may empty that part of the cache. The memory of
 * Lua and of network buffers is outside the heap, and is not lent.
 */
public final class LentMemory {
  private static final Logger LOG = LoggerFactory.getLogger(LentMemory.class);

  /** The ticks in which the loan grows from nothing to all. */
  private static final int RECOVERY_TICKS = 3000;

  /** Collections that are fewer ticks apart than this follow each other. */
  private static final int SERIES_TICKS = 600;

  /** The collectors that count only collections of the whole heap while all threads wait. */
  private static final Set<String> FULL_COLLECTORS =
      Set.of("G1 Old Generation", "MarkSweepCompact", "PS MarkSweep");

  private final long maxBytes;
  private final LongSupplier fullCollections;
  private final LongConsumer lend;
  private long seenCollections;
  private long quietTicks = SERIES_TICKS;
  private long bytes;

  public LentMemory(long maxBytes, LongSupplier fullCollections, LongConsumer lend) {
    this.maxBytes = maxBytes;
    this.fullCollections = fullCollections;
    this.lend = lend;
    this.seenCollections = fullCollections.getAsLong();
    this.bytes = maxBytes;
  }

  /** Counts the full collections of this process. */
  public static LongSupplier fullCollections() {
    List<GarbageCollectorMXBean> collectors =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
            .toList();
    return () -> collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
  }

  /** Called ten times a second. */
  public void tick() {
    long collections = fullCollections.getAsLong();
    long more = collections - seenCollections;
    boolean isSeries = more > 1 || (more == 1 && quietTicks < SERIES_TICKS);
    quietTicks = more > 0 ? 0 : quietTicks + 1;
    if (isSeries && bytes > 0) {
      bytes /= 2;
      if (bytes >> 20 > 0) {
        LOG.info("the heap was full, so rows get {} MB less of it for a while", bytes >> 20);
      }
    } else {
      bytes = Math.min(maxBytes, bytes + maxBytes / RECOVERY_TICKS + 1);
    }
    seenCollections = collections;
    lend.accept(bytes);
  }
}
