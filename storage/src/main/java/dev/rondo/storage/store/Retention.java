package dev.rondo.storage.store;

import dev.rondo.storage.StoreException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The flushed databases whose rows a store retains, so that their flushes can be undone. Immutable.
 * {@code storage/FORMAT.md} specifies the bytes.
 *
 * @param flushed the oldest first
 * @param coverage at most one for each database
 */
public record Retention(List<Flushed> flushed, List<Coverage> coverage) {
  public static final Retention NONE = new Retention(List.of(), List.of());

  private static final int FLUSHED_BYTES = Long.BYTES + 2;
  private static final int COVERAGE_BYTES = 2 * Long.BYTES + 1;

  /**
   * The rows that a flush has removed from a database.
   *
   * @param time the hybrid time of the flush, which also identifies it
   * @param id the physical database that has the rows
   */
  public record Flushed(long time, int database, int id) {}

  /**
   * Says that all rows that flushes have removed from a database at the hybrid time {@code since}
   * or later are retained. This distinguishes a flush that found no rows from one whose rows were
   * discarded.
   *
   * @param epoch the ring's epoch at all these flushes; 0 on a single node
   */
  public record Coverage(int database, long since, long epoch) {}

  public boolean isEmpty() {
    return flushed.isEmpty() && coverage.isEmpty();
  }

  /** The physical databases that are retained. */
  public BitSet ids() {
    BitSet ids = new BitSet();
    flushed.forEach(each -> ids.set(each.id()));
    return ids;
  }

  /** Whether flushed rows of a logical database are retained. */
  public boolean has(int database) {
    for (int i = 0; i < flushed.size(); i++) {
      if (flushed.get(i).database() == database) {
        return true;
      }
    }
    return false;
  }

  /** Whether all flushes of a database since a time are retained, and had this ring. */
  public boolean covers(int database, long since, long epoch) {
    Coverage covered = coverageOf(database);
    return covered != null && covered.since() <= since && covered.epoch() == epoch;
  }

  private @Nullable Coverage coverageOf(int database) {
    return coverage.stream().filter(each -> each.database() == database).findAny().orElse(null);
  }

  /** Returns the retention after a flush whose rows, if it has any, are retained. */
  public Retention covering(int database, long time, long epoch) {
    return covers(database, time, epoch)
        ? this
        : new Retention(
            flushed, and(uncovering(database).coverage, new Coverage(database, time, epoch)));
  }

  /** Returns the retention after a flush whose rows are not retained. */
  public Retention uncovering(int database) {
    return new Retention(
        flushed, coverage.stream().filter(each -> each.database() != database).toList());
  }

  /**
   * Returns the retention after a flush that a later one has overtaken, with no write between them.
   * The rows belong to the earlier flush, as on the nodes that applied both in order.
   */
  public Retention overtaken(int database, long time) {
    Flushed next =
        flushed.stream()
            .filter(each -> each.database() == database && each.time() >= time)
            .findFirst()
            .orElse(null);
    return new Retention(
        flushed.stream()
            .map(each -> each.equals(next) ? new Flushed(time, database, each.id()) : each)
            .toList(),
        coverage.stream()
            .map(each ->
                each.database() == database
                    ? new Coverage(database, Math.min(each.since(), time), each.epoch())
                    : each)
            .toList());
  }

  public Retention with(Flushed rows) {
    return new Retention(and(flushed, rows), coverage);
  }

  private static <T> List<T> and(List<T> items, T last) {
    return Stream.concat(items.stream(), Stream.of(last)).toList();
  }

  /**
   * Returns the retention without some flushed rows. Their databases' coverage begins after them.
   */
  public Retention without(Predicate<Flushed> isDiscarded) {
    List<Coverage> later = new ArrayList<>();
    for (Coverage covered : coverage) {
      long since =
          flushed.stream()
              .filter(each -> each.database() == covered.database() && isDiscarded.test(each))
              .mapToLong(each -> each.time() + 1)
              .reduce(covered.since(), Math::max);
      later.add(new Coverage(covered.database(), since, covered.epoch()));
    }
    return new Retention(flushed.stream().filter(isDiscarded.negate()).toList(), later);
  }

  /**
   * Returns the retention after SWAPDB. Flushed rows follow their database, which has the writes
   * that came after the flush.
   */
  public Retention swap(int one, int other) {
    IntUnaryOperator swapped =
        database -> database == one ? other : database == other ? one : database;
    return new Retention(
        flushed.stream()
            .map(each -> new Flushed(each.time(), swapped.applyAsInt(each.database()), each.id()))
            .toList(),
        coverage.stream()
            .map(each ->
                new Coverage(swapped.applyAsInt(each.database()), each.since(), each.epoch()))
            .toList());
  }

  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(2 + flushed.size() * FLUSHED_BYTES + coverage.size() * COVERAGE_BYTES);
    out.put((byte) flushed.size());
    flushed.forEach(
        each -> out.putLong(each.time()).put((byte) each.database()).put((byte) each.id()));
    out.put((byte) coverage.size());
    coverage.forEach(
        each -> out.put((byte) each.database()).putLong(each.since()).putLong(each.epoch()));
    return out.array();
  }

  /**
   * Reads a retention, and leaves the buffer after it.
   *
   * @throws StoreException CORRUPT
   */
  public static Retention decode(ByteBuffer in) {
    List<Flushed> flushed = new ArrayList<>();
    List<Coverage> coverage = new ArrayList<>();
    try {
      for (int left = in.get() & 0xFF; left > 0; left--) {
        flushed.add(new Flushed(in.getLong(), in.get() & 0xFF, in.get() & 0xFF));
      }
      for (int left = in.get() & 0xFF; left > 0; left--) {
        coverage.add(new Coverage(in.get() & 0xFF, in.getLong(), in.getLong()));
      }
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("truncated list of flushed databases");
    }
    return new Retention(flushed, coverage);
  }
}
