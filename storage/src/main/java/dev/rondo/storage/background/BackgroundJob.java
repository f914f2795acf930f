package dev.rondo.storage.background;

import java.util.Locale;

/**
 * A kind of background work. The order is the priority: redundancy, disk space, moves and repair,
 * and then the rest. Writing the log and the table is no job, because clients wait for it.
 */
public enum BackgroundJob {
  HINTS(true),

  /** Fetching what a restarted node, a new leaseholder or a region has missed. */
  CATCH_UP(true),

  /** Removing expired keys. */
  SWEEPING(true),

  /** Freeing the space of replaced values. */
  COLLECTION(true),

  /** Removing tombstones, flushed databases, and the rows of slots that have moved away. */
  PURGE(true),

  /** A plan suspends anti-entropy, so it must end soon on a busy cluster, too. */
  MOVES(false, 3, Integer.MAX_VALUE),
  REPAIR(false),
  BACKUP(false),

  /** Learning dictionaries, and compressing stored values anew. */
  COMPRESSION(false),

  /**
   * Loading the cache after a start, and saving the list of its keys. Loaded rows lengthen the
   * pauses of the garbage collector, which single probes do not show.
   */
  WARMING(false, 1, 2),
  /** Counting keys for the console. Nothing depends on it, so it is limited like warming. */
  CENSUS(false, 1, 2);

  /** Whether clients add to its backlog, so that a fixed minimum might never end it. */
  final boolean fallsBehind;

  /** The job's minimum, in units of {@link JobAccount#MINIMUM_SHARE}. */
  final int least;

  /** The most that it gets beside clients, in the same units. */
  final int most;

  BackgroundJob(boolean fallsBehind) {
    this(fallsBehind, 1, Integer.MAX_VALUE);
  }

  BackgroundJob(boolean fallsBehind, int least, int most) {
    this.least = least;
    this.most = most;
    this.fallsBehind = fallsBehind;
  }

  /** The name that operators see. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
