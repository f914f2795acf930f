package dev.rondo.storage.bodies;

import dev.rondo.storage.entry.Body;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.LongStream;

/** Where the latest bodies that clients wrote are; it keeps none of their bytes. Thread-safe. */
public final class RecentBodies {
  public static final int CAPACITY = 1024;

  /** A new body with its physical key. */
  public record Write(Key key, Body body) {}

  private final AtomicReferenceArray<Write> ring = new AtomicReferenceArray<>(CAPACITY);
  private final AtomicLong count = new AtomicLong();

  public void add(Key physical, Body body) {
    ring.setRelease((int) (count.getAndIncrement() % CAPACITY), new Write(physical, body));
  }

  /** How many were added since the start. */
  public long count() {
    return count.get();
  }

  /** The writes since a {@link #count}, as far as they are kept; the latest first. */
  public List<Write> since(long earlierCount) {
    long end = count.get();
    return LongStream.rangeClosed(1, Math.min(CAPACITY, end - earlierCount))
        .mapToObj(back -> ring.get((int) ((end - back) % CAPACITY)))
        .filter(Objects::nonNull)
        .toList();
  }
}
