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

  MOVES(false),
  REPAIR(false),
  BACKUP(false),

  /** Learning dictionaries, and compressing stored values anew. */
  COMPRESSION(false),

  /** Loading the cache after a start, and saving the list of its keys. */
  WARMING(false);

  /** Whether clients add to its backlog, so that a fixed minimum might never end it. */
  final boolean fallsBehind;

  BackgroundJob(boolean fallsBehind) {
    this.fallsBehind = fallsBehind;
  }

  /** The name that operators see. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
