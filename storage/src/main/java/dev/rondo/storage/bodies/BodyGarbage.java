package dev.rondo.storage.bodies;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.key.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The garbage of each file of the body log, in memory only. Its <i>counts</i> are estimates, which
 * decide only when and where to collect. Its {@link GarbageMarks} save the collector the reads of
 * heads. They come from committed changes alone, so no rollback and no census can make one false.
 * Thread-safe.
 */
public final class BodyGarbage {
  /** Enough for about 100 million records. The garbage of further files is only counted. */
  private static final long MAX_MARKS_BYTES = 64 << 20;

  private static final class OfFile {
    final long start;
    long bytes;
    @Nullable GarbageMarks marks;

    OfFile(long start) {
      this.start = start;
    }
  }

  /** The length of each file, by its start. */
  private final NavigableMap<Long, Long> lengths;

  @GuardedBy("this")
  private final Map<Long, OfFile> files = new HashMap<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long marksBytes;

  /** A moving average of the lengths of released records. */
  @GuardedBy("this")
  private double usualBytes;

  private volatile boolean isComplete;

  BodyGarbage(NavigableMap<Long, Long> lengths) {
    this.lengths = lengths;
    this.isComplete = lengths.isEmpty();
  }

  /** The commit log has a change by which a row has lost a logged body. */
  public synchronized void mark(Key physical, Body body) {
    OfFile file = fileOf(body);
    if (file == null) {
      return;
    }
    add(file, body.recordBytes());
    usualBytes += (body.recordBytes() - usualBytes) / (usualBytes == 0 ? 1 : 64);
    if (file.marks == null && marksBytes < MAX_MARKS_BYTES) {
      file.marks = new GarbageMarks(file.start, (long) usualBytes);
      marksBytes += file.marks.heapBytes();
    }
    GarbageMarks marks = file.marks;
    if (marks != null) {
      marksBytes -= marks.heapBytes();
      marks.add(physical, body);
      marksBytes += marks.heapBytes();
    }
  }

  /** Counts a logged body whose row was deleted without a record in the commit log. */
  public synchronized void count(Body body) {
    OfFile file = fileOf(body);
    if (file != null) {
      add(file, body.recordBytes());
    }
  }

  /** Adds to the count of a file; the amount may be negative. */
  public synchronized void correct(BodyLog.Segment file, long amountBytes) {
    if (lengths.containsKey(file.start())) {
      add(files.computeIfAbsent(file.start(), OfFile::new), amountBytes);
    }
  }

  @GuardedBy("this")
  private @Nullable OfFile fileOf(Body body) {
    Map.Entry<Long, Long> file = lengths.floorEntry(body.id());
    return file == null || body.id() >= file.getKey() + file.getValue()
        ? null
        : files.computeIfAbsent(file.getKey(), OfFile::new);
  }

  @GuardedBy("this")
  private void add(OfFile file, long amountBytes) {
    file.bytes += amountBytes;
    bytes += amountBytes;
  }

  /** A file was deleted. */
  synchronized void forget(long start) {
    OfFile file = files.remove(start);
    if (file != null) {
      bytes -= file.bytes;
      marksBytes -= file.marks == null ? 0 : file.marks.heapBytes();
    }
  }

  /** The count of all files. */
  public synchronized long bytes() {
    return bytes;
  }

  /** The count of one file. */
  public synchronized long bytesOf(BodyLog.Segment file) {
    OfFile known = files.get(file.start());
    return known == null ? 0 : known.bytes;
  }

  /** A copy of the marks of one file. */
  public synchronized GarbageMarks marksOf(BodyLog.Segment file) {
    OfFile known = files.get(file.start());
    return known == null || known.marks == null ? GarbageMarks.none() : known.marks.copy();
  }

  /**
   * False after a start, a FLUSHALL or a failed commit, until a census has corrected the counts.
   */
  public boolean isComplete() {
    return isComplete;
  }

  public void setComplete(boolean complete) {
    isComplete = complete;
  }
}
