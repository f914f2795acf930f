package dev.rondo.server.tools.restore;

import dev.rondo.cluster.request.transaction.SavedTransactions;
import dev.rondo.server.admin.backup.OwnedSlots;
import dev.rondo.storage.engine.CheckpointReader;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.RangeDifference;
import dev.rondo.storage.entry.RangeLimits;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.VectorClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Iterates over the keys of several nodes' checkpoints together, in ring order. Each key's versions
 * are merged as replicas merge them, without data that was flushed, and without rows of slots that
 * their node did not own. Committed transactions are applied to the keys that still had their write
 * intents. Expired entries and tombstones are included.
 *
 * <p>Not thread-safe. A returned entry stays usable until this is closed.
 */
public final class SavedKeys implements AutoCloseable {
  private final List<CheckpointReader> readers = new ArrayList<>();
  private final List<CheckpointReader> atRow = new ArrayList<>();
  private final Map<CheckpointReader, BitSet> owned = new HashMap<>();
  private final SavedTransactions transactions = new SavedTransactions(this::find);
  private Iterator<Map.Entry<Key, Entry>> here = List.<Map.Entry<Key, Entry>>of().iterator();

  private long count;
  private long flushedElsewhere;

  private SavedKeys() {}

  /**
   * Opens the checkpoints in some directories.
   *
   * @param logDirectory an existing directory for RocksDB's own log
   * @throws dev.rondo.storage.StoreException when one cannot be read
   */
  public static SavedKeys open(List<Path> directories, Path logDirectory) {
    SavedKeys keys = new SavedKeys();
    try {
      for (Path directory : directories) {
        CheckpointReader reader = CheckpointReader.open(directory, logDirectory);
        keys.readers.add(reader);
        keys.owned.put(reader, OwnedSlots.of(directory));
        if (reader.next()) {
          keys.atRow.add(reader);
        }
      }
      return keys;
    } catch (RuntimeException e) {
      keys.close();
      throw e;
    }
  }

  /** The next key and what it held; empty at the end. */
  public Optional<Map.Entry<Key, Entry>> next() {
    while (!here.hasNext()) {
      if (atRow.isEmpty()) {
        return Optional.empty();
      }
      here = mergeNextPosition().entrySet().iterator();
    }
    count++;
    return Optional.of(here.next());
  }

  /** Merges all keys at the lowest ring position among the readers. */
  private Map<Key, Entry> mergeNextPosition() {
    long position = atRow.stream().mapToLong(SavedKeys::position).min().orElseThrow();
    Map<Key, Entry> merged = new LinkedHashMap<>();
    for (CheckpointReader reader : List.copyOf(atRow)) {
      boolean more = true;
      while (more && position(reader) == position) {
        if (isOwned(reader, reader.key()) && !isFlushed(reader, reader.key(), reader.entry())) {
          merged.merge(reader.key(), reader.entry(), SavedKeys::merge);
        }
        more = reader.next();
      }
      if (!more) {
        atRow.remove(reader);
      }
    }
    merged.replaceAll(transactions::finished);
    return merged;
  }

  private Optional<Entry> find(Key key) {
    return readers.stream()
        .filter(reader -> isOwned(reader, key))
        .flatMap(reader -> Stream.ofNullable(reader.find(key)))
        .reduce(SavedKeys::merge);
  }

  /** How many keys of single nodes could not be read so far, and were skipped. */
  public int unreadable() {
    return readers.stream().mapToInt(CheckpointReader::unreadable).sum();
  }

  private boolean isOwned(CheckpointReader reader, Key key) {
    return Objects.requireNonNull(owned.get(reader)).get(key.slot());
  }

  private static long position(CheckpointReader reader) {
    return ScanChunk.cursorAt(reader.key().slot(), reader.key().hash());
  }

  /** An acknowledged flush has reached all members, so a minority cannot hide the others' rows. */
  private boolean isFlushed(CheckpointReader source, Key key, Entry entry) {
    Predicate<CheckpointReader> hides =
        reader -> entry.version().isFlushedBy(reader.flushedUpTo(key.database()));
    long votes = readers.stream().filter(hides).count();
    if (votes == 0 || hides.test(source)) {
      return votes > 0;
    }
    boolean isFlushed = 2 * votes >= readers.size();
    flushedElsewhere += isFlushed ? 1 : 0;
    return isFlushed;
  }

  /** How many rows were left out so far because other parts had flushed them. */
  public long flushedElsewhere() {
    return flushedElsewhere;
  }

  /** How many keys were returned so far. */
  long count() {
    return count;
  }

  /**
   * How many slots have fewer than half of their replicas here, and so may lack a write of a
   * quorum.
   */
  long slotsWithoutQuorum(int replicas) {
    return IntStream.range(0, Slots.COUNT)
        .filter(
            slot -> 2 * owned.values().stream().filter(slots -> slots.get(slot)).count() < replicas)
        .count();
  }

  private static Entry merge(Entry one, Entry other) {
    boolean concurrent = one.version().compare(other.version()) == VectorClock.Order.CONCURRENT;
    if (!concurrent || !RangeDifference.isNeeded(one, other)) {
      return one.merge(other);
    }
    return one.elements().weightBytes() >= other.elements().weightBytes()
        ? mergeInRanges(one, other)
        : mergeInRanges(other, one);
  }

  /** Only the pages of the larger copy that change are held in memory. */
  private static Entry mergeInRanges(Entry larger, Entry smaller) {
    RangeDifference difference = new RangeDifference(larger, smaller, RangeLimits.DEFAULT);
    while (!difference.isComplete()) {
      difference.compareLocally();
      difference.flush(UnaryOperator.identity());
    }
    return difference.result();
  }

  @Override
  public void close() {
    readers.forEach(CheckpointReader::close);
  }
}
