package dev.rondo.cluster.model;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.replica.Versions;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.storage.entry.ConflictingElements;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.UnloadedElements;
import dev.rondo.storage.version.HybridInstant;
import dev.rondo.storage.version.LeaseActors;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.Objects;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A row that the product's own code writes. The last byte of a value is its bit in {@link Values}.
 */
final class EntryRow implements Row {
  static final long LEASE = LeaseActors.ofCluster(1);

  /** No row, under the product's merge. */
  static final Row ABSENT = absent(Entry::merge);

  private static final ClockPruning AT_ONCE = new ClockPruning(1, 0);
  private static final long FAR_MILLIS = 1000;

  private final @Nullable Entry entry;
  private final BinaryOperator<Entry> merge;
  private final long values;

  private EntryRow(@Nullable Entry entry, BinaryOperator<Entry> merge) {
    this.entry = entry;
    this.merge = merge;
    this.values = entry == null ? 0 : valuesOf(entry.elements());
  }

  static Row absent(BinaryOperator<Entry> merge) {
    return new EntryRow(null, merge);
  }

  @Override
  public Row write(Writer writer, Command command, int number) {
    long node = writer.letter;
    long actor = writer.isLeased() ? LEASE : node;
    ClockPruning pruning = writer == Writer.WEAK_PRUNING ? AT_ONCE : ClockPruning.DEFAULT;
    Entry written = Versions.after(entry, change(command, number), actor, pruning, number);
    return written == null ? this : new EntryRow(written, merge);
  }

  private static Change<Boolean> change(Command command, int number) {
    return switch (command) {
      case SET -> Change.putString(true, value(Values.STRING, number));
      case HSET_ALL -> Change.putCollection(true, DataType.HASH, edits(command, number));
      case HSET_A, HSET_B, HDEL_A -> Change.edit(true, DataType.HASH, edits(command, number));
      case DEL -> Change.delete(true);
      case EXPIRE -> Change.expire(true, FAR_MILLIS + number);
      case WRITE_BACK -> Change.keep(true);
    };
  }

  private static ElementEdits edits(Command command, int number) {
    ElementEdits edits = new ElementEdits();
    for (long field : Values.PLACES.subList(1, Values.PLACES.size())) {
      if ((command.fills & field) != 0) {
        edits.put(value(field, 0), HashFields.encode(value(field, number)));
      } else if ((command.empties & field) != 0) {
        edits.remove(value(field, 0));
      }
    }
    return edits;
  }

  private static byte[] value(long place, int number) {
    return new byte[] {(byte) Long.numberOfTrailingZeros(place & Values.ofWrite(number))};
  }

  private static long valuesOf(Elements elements) {
    long values = 0;
    switch (elements) {
      case ConflictingElements both ->
          values = valuesOf(both.of(DataType.STRING)) | valuesOf(both.of(DataType.HASH));
      case MapElements fields -> {
        for (int i = 0; i < fields.size(); i++) {
          values |= valuesOf(fields.element(i));
        }
      }
      case SingleElement element -> {
        for (int i = 0; i < element.siblings(); i++) {
          byte[] value = element.value(i);
          values |= 1L << value[value.length - 1];
        }
      }
      case UnloadedElements _ -> {}
    }
    return values;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // most merges return a side, whose values are known
  public Row merge(Row other) {
    Entry theirs = ((EntryRow) other).entry;
    if (entry == null || theirs == null) {
      return entry == null ? other : this;
    }
    Entry merged = merge.apply(entry, theirs);
    return merged == entry ? this : merged == theirs ? other : new EntryRow(merged, merge);
  }

  @Override
  public @Nullable Row mergeDelta(Row before, Row after) {
    Entry from = ((EntryRow) before).entry;
    Entry to = Objects.requireNonNull(((EntryRow) after).entry);
    if (entry == null || from == null || version().covers(to.version())) {
      return null;
    }
    EntryDelta delta = EntryDelta.between(from, to);
    return delta != null && delta.fits(entry) ? new EntryRow(delta.mergeInto(entry), merge) : null;
  }

  @Override
  public long values() {
    return values;
  }

  @Override
  public RowVersion version() {
    return Entry.versionOf(entry);
  }

  @Override
  public int floor() {
    return (int) HybridInstant.of(version().clock().floor()).millisWithLead();
  }

  /** The number of the write that has set or removed the expiry; the expiry follows from it. */
  private long expiry() {
    return entry == null ? 0 : HybridInstant.of(entry.expiryHybridTime()).millisWithLead();
  }

  private long expireAtMillis() {
    return entry == null ? Entry.NO_EXPIRY : entry.expireAtMillis();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof EntryRow row
        && values == row.values
        && version().equals(row.version())
        && expiry() == row.expiry()
        && expireAtMillis() == row.expireAtMillis();
  }

  @Override
  public int hashCode() {
    return 31 * version().hashCode() + Long.hashCode(values);
  }

  /** For example "[s1] at {A2 L3} expiry 2". Notes are left out, and ~ marks a variant. */
  @Override
  public String toString() {
    StringBuilder clock = new StringBuilder();
    VectorClock writes = version().clock();
    for (int i = 0; i < writes.size(); i++) {
      clock
          .append(' ')
          .append(nameOf(writes.actor(i)))
          .append(HybridInstant.of(writes.counter(i)).millisWithLead());
    }
    clock.append(version().isVariant() ? " ~" : "");
    return Values.describe(values) + " at {" + clock.toString().strip() + "} expiry " + expiry();
  }

  private static String nameOf(long actor) {
    if (actor == LEASE) {
      return "L";
    } else if (actor == 0) {
      return "floor";
    }
    return actor >= 'A' && actor <= 'Z' ? Character.toString((int) actor) : "merge";
  }
}
